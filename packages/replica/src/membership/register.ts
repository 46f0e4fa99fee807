import type { Configuration, ConfigurationId, ConfigurationEntry } from "@quorate/membership";
import { assert } from "@quorate/synod";
import type { Ballots } from "../acceptor/ballots.ts";
import { ticketMsMax } from "../acceptor/ticket-table.ts";
import type { Clock } from "../api/ports.ts";
import { decodeConfiguration, encodeConfiguration } from "../encoding/configuration-codec.ts";
import type { CurrentConfiguration } from "../configuration/current-configuration.ts";
import { configurationKey } from "../encoding/keys.ts";
import { type FailedVerdict, lacksQuorum } from "../peers/phase.ts";
import type { Phases } from "../peers/phases.ts";
import type { Ticket } from "../operations/ticket.ts";
import type { Tickets } from "../peers/tickets.ts";

export interface RegisterOptions {
  readonly currentConfiguration: Pick<CurrentConfiguration, "entryAt" | "registerQuorumContext">;
  readonly phases: Pick<Phases, "prepare" | "accept" | "read">;
  readonly ballots: Ballots;
  readonly clock: Pick<Clock, "now">;
  readonly tickets: Pick<Tickets, "take" | "isBlocked">;
}

/** The outcome of a round on the configuration register. */
export type RegisterResult =
  | { readonly kind: "chosen"; readonly link: ConfigurationEntry }
  | { readonly kind: "undecided"; readonly detail: string };

/**
 * Runs rounds on the configuration register, one at a time (R15), in the current epoch and with the register's own
 * quorum (R9, R10). The value changes only by compare-and-set on the configuration id.
 */
export class ConfigurationRegister {
  readonly #options: RegisterOptions;
  #last: Promise<unknown> = Promise.resolve();
  /** This node's priority, from a lost ballot until a round succeeds (R39). The callers decide when to retry. */
  #ticket: Ticket | undefined;

  constructor(options: RegisterOptions) {
    this.#options = options;
  }

  /** Determines the configuration chosen in `epoch`, with a round if necessary, without proposing a new one (R9). */
  consult(epoch: number): Promise<RegisterResult> {
    return this.#enqueue(() => this.#runRound(epoch, (found) => found));
  }

  /**
   * Replaces `from` with `to` if the register still holds `from`, and `isWanted` holds just before the accept phase.
   * Resolves with the chosen value.
   */
  decide(from: ConfigurationId, to: Configuration, isWanted: () => boolean = () => true): Promise<RegisterResult> {
    return this.#enqueue(() => this.#runRound(to.epoch - 1, (found) => (found.id === from && isWanted() ? to : found)));
  }

  /** Reads the register with a quorum read (R8), and falls back to a full round if that is inconclusive. */
  readChosen(): Promise<RegisterResult> {
    return this.#enqueue(async () => {
      const quorumContext = this.#options.currentConfiguration.registerQuorumContext();
      const readOptions = { deadline: Number.POSITIVE_INFINITY, cached: undefined };
      const verdict = await this.#options.phases.read(quorumContext, configurationKey, readOptions);
      if (verdict.kind === "value") {
        const configuration = decodeConfiguration(verdict.value);
        return { kind: "chosen", link: { configuration, ballot: verdict.accepted } };
      }
      if (verdict.kind === "absent") throw emptyRegisterError();
      if (verdict.kind === "late") return { kind: "undecided", detail: "no quorum answered" };
      return this.#runRound(quorumContext.context.epoch, (found) => found);
    });
  }

  #enqueue<Result>(task: () => Promise<Result>): Promise<Result> {
    const result = this.#last.then(task, task);
    this.#last = result;
    return result;
  }

  async #runRound(epoch: number, choose: (found: Configuration) => Configuration): Promise<RegisterResult> {
    const { tickets, clock } = this.#options;
    if (tickets.isBlocked(configurationKey)) this.#takeTicket();
    const ticket = this.#ticket;
    ticket?.reserve([configurationKey]);
    try {
      // Each older ticket is released after two rounds. If one remains, the stores refuse this round.
      const untilMs = clock.now() + ticketMsMax;
      while (ticket?.isBlocked === true && clock.now() < untilMs) await ticket.wait();
      let result = await this.#propose(epoch, choose);
      // The ticket may have defeated the round that had the higher ballot. If both nodes waited for their next
      // retry, that could repeat forever.
      if (result.kind === "undecided" && ticket?.isBlocked === false && ticket === this.#ticket)
        result = await this.#propose(epoch, choose);
      if (result.kind === "chosen") this.#ticket = undefined;
      return result;
    } finally {
      ticket?.release();
    }
  }

  #takeTicket(): void {
    const { tickets, currentConfiguration } = this.#options;
    this.#ticket ??= tickets.take(() => currentConfiguration.registerQuorumContext());
  }

  #undecided(vote: "promised" | "accepted", verdict: FailedVerdict): RegisterResult {
    if (lacksQuorum(verdict)) this.#ticket = undefined;
    else this.#takeTicket();
    return { kind: "undecided", detail: `no quorum ${vote} (${verdict.kind})` };
  }

  async #propose(epoch: number, choose: (found: Configuration) => Configuration): Promise<RegisterResult> {
    const { currentConfiguration, phases, ballots } = this.#options;
    const adopted = currentConfiguration.entryAt(epoch + 1);
    // This node has adopted the next epoch already: its configuration replaced the one of `epoch`, and is known to be
    // chosen (R3).
    if (adopted !== undefined) return { kind: "chosen", link: adopted };
    const quorumContext = currentConfiguration.registerQuorumContext();
    // If this node is in a later epoch, the successor is no longer in the retained history. The caller gets the current
    // configuration, and must not conclude from it that its own proposal lost (T4).
    const current = quorumContext.context.epoch;
    const later = current > epoch ? currentConfiguration.entryAt(current) : undefined;
    if (later !== undefined) return { kind: "chosen", link: later };
    if (current !== epoch) {
      return { kind: "undecided", detail: `expected epoch ${epoch}, but the current epoch is ${current}` };
    }
    const ballot = ballots.draw(epoch);
    const prepared = await phases.prepare(quorumContext, configurationKey, ballot);
    if (prepared.kind !== "won") return this.#undecided("promised", prepared);
    if (prepared.found.value === undefined) throw emptyRegisterError();
    const found = decodeConfiguration(prepared.found.value);
    // A store that adopted an epoch holds its configuration or a later one (R3).
    assert(
      found.epoch >= epoch,
      `the configuration register holds epoch ${found.epoch}, which is older than the current epoch ${epoch}`,
    );
    const configuration = choose(found);
    const value = encodeConfiguration(configuration);
    const accepted = await phases.accept(quorumContext, configurationKey, { ballot, value, next: undefined });
    if (accepted.kind !== "won") return this.#undecided("accepted", accepted);
    return { kind: "chosen", link: { configuration, ballot } };
  }
}

/** An empty register is an error, never a reason to form a cluster (R12). */
function emptyRegisterError(): Error {
  return new Error(
    "a majority of the members has no record of the cluster's membership: their data directories were lost or swapped",
  );
}
