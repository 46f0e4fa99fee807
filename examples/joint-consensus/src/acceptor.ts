import type { Configuration, ConfigurationEntry, ConfigurationHistory, Member } from "@quorate/membership";
import { extendConfigurationHistory } from "@quorate/membership";
import type { Accepted, AcceptorStep, Ballot, Conflict, Promised, Refused, Register, Slot } from "@quorate/synod";
import { accept, installChosen, isAbsent, prepare, zeroBallot } from "@quorate/synod";
import { encode } from "./json.ts";

/** The configuration is a Paxos register like any other, under a key that clients do not use. */
export const configurationKey = "#configuration";

/** The reply to a request of another epoch. It carries the history, so that a lagging sender can catch up. */
export interface WrongEpoch extends Refused {
  readonly history: ConfigurationHistory;
}

/** One member's votes and configurations. Its fields stand for a disk: a real acceptor syncs them before it replies. */
export class Acceptor {
  readonly member: Member;
  readonly #registers = new Map<string, Register>();
  #history: ConfigurationHistory = [];

  constructor(member: Member) {
    this.member = member;
  }

  /** The chosen configurations that this acceptor has adopted, oldest first. */
  get history(): ConfigurationHistory {
    return this.#history;
  }

  /** The configuration in which this acceptor votes, or undefined if it has not joined a cluster. */
  get configuration(): Configuration | undefined {
    return this.#history.at(-1)?.configuration;
  }

  /** Phase one of Paxos: promises to refuse lower ballots, and reports the value that it accepted last. */
  prepare(key: string, ballot: Ballot): Promised | Conflict | WrongEpoch {
    return this.#vote(key, ballot, (slot) => prepare(slot, ballot));
  }

  /** Phase two of Paxos: accepts the value, unless a higher ballot was promised. */
  accept(key: string, ballot: Ballot, value: Uint8Array): Accepted | Conflict | WrongEpoch {
    return this.#vote(key, ballot, (slot) => accept(slot, { ballot, value, next: undefined }));
  }

  /** Stores a chosen configuration in the configuration register, without switching to it. */
  install({ configuration, ballot }: ConfigurationEntry): void {
    const { register } = installChosen(this.#slotOf(configurationKey), { ballot, value: encode(configuration) });
    this.#registers.set(configurationKey, register);
  }

  /** Switches to the last configuration of a history that starts at epoch 1, if it is newer. Returns the current epoch. */
  adopt(history: ConfigurationHistory): number {
    const known = this.#history.length > 0 ? this.#history : history.slice(0, 1);
    const update = extendConfigurationHistory(known, history);
    if (update.kind === "forked" || update.kind === "unfit")
      throw new Error(`the configuration of epoch ${update.epoch} contradicts the history of ${this.member.node}`);
    this.#history = update.kind === "extended" ? update.chain : known;
    const last = this.#history.at(-1);
    // The next change finds the current configuration in the register.
    if (last !== undefined) this.install(last);
    return last?.configuration.epoch ?? 0;
  }

  /** Lists the data keys, but only in `epoch`: a store in an earlier one could still accept a write that the list misses. */
  listKeys(epoch: number): readonly string[] | undefined {
    if (this.configuration?.epoch !== epoch) return undefined;
    return [...this.#registers.keys()].filter((key) => key !== configurationKey && !isAbsent(this.#registers.get(key)));
  }

  #vote<Reply>(key: string, ballot: Ballot, step: (slot: Slot) => AcceptorStep<Reply>): Reply | WrongEpoch {
    // A proposer of another epoch counts majorities of the wrong members.
    if (ballot.epoch !== this.configuration?.epoch) return { kind: "refused", history: this.#history };
    const { register, reply } = step(this.#slotOf(key));
    if (register !== undefined) this.#registers.set(key, register);
    return reply;
  }

  #slotOf(key: string): Slot {
    // The floor matters only if registers are removed.
    return { register: this.#registers.get(key), floor: zeroBallot };
  }
}
