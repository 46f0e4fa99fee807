import type { Configuration, ConfigurationId, Link } from "@quorate/membership";
import { assert } from "@quorate/synod";
import type { Ballots } from "../acceptor/ballots.ts";
import { decodeConfiguration, encodeConfiguration } from "../content/configuration-codec.ts";
import type { ConfigurationInForce } from "./configuration-in-force.ts";
import { configurationKey } from "../content/keys.ts";
import type { Rounds } from "../rounds/rounds.ts";

/** The outcome of a round on the configuration register. */
export type RegisterResult =
  | { readonly kind: "chosen"; readonly link: Link }
  | { readonly kind: "undecided"; readonly detail: string };

/**
 * Runs rounds on the configuration register, one at a time (R15), in the current epoch and with the register's own
 * quorum (R9, R10). The value changes only by compare-and-set on the configuration id.
 */
export class ConfigurationRegister {
  readonly #inForce: Pick<ConfigurationInForce, "linkAt" | "registerElectorate">;
  readonly #rounds: Pick<Rounds, "prepare" | "accept" | "read">;
  readonly #ballots: Ballots;
  #last: Promise<unknown> = Promise.resolve();

  constructor(options: {
    readonly inForce: Pick<ConfigurationInForce, "linkAt" | "registerElectorate">;
    readonly rounds: Pick<Rounds, "prepare" | "accept" | "read">;
    readonly ballots: Ballots;
  }) {
    this.#inForce = options.inForce;
    this.#rounds = options.rounds;
    this.#ballots = options.ballots;
  }

  /** Gets the value chosen at `epoch`, whatever it is, without changing it (R9). */
  consult(epoch: number): Promise<RegisterResult> {
    return this.#inTurn(() => this.#round(epoch, (found) => found));
  }

  /** Replaces `from` with `to` if the register still holds `from`. Resolves with the chosen value. */
  decide(from: ConfigurationId, to: Configuration): Promise<RegisterResult> {
    return this.#inTurn(() => this.#round(to.epoch - 1, (found) => (found.id === from ? to : found)));
  }

  /** Reads the register with a quorum read (R8), and falls back to a full round if that is inconclusive. */
  look(): Promise<RegisterResult> {
    return this.#inTurn(async () => {
      const electorate = this.#inForce.registerElectorate();
      const anything = { deadline: Number.POSITIVE_INFINITY, cached: undefined };
      const verdict = await this.#rounds.read(electorate, configurationKey, anything);
      if (verdict.kind === "value") {
        const configuration = decodeConfiguration(verdict.value);
        return { kind: "chosen", link: { configuration, ballot: verdict.accepted } };
      }
      if (verdict.kind === "absent") throw emptyRegister();
      if (verdict.kind === "late") return { kind: "undecided", detail: "no quorum answered" };
      return this.#round(electorate.context.epoch, (found) => found);
    });
  }

  #inTurn<Result>(task: () => Promise<Result>): Promise<Result> {
    const turn = this.#last.then(task, task);
    this.#last = turn.catch(() => undefined);
    return turn;
  }

  async #round(epoch: number, choose: (found: Configuration) => Configuration): Promise<RegisterResult> {
    const adopted = this.#inForce.linkAt(epoch + 1);
    // This node has adopted the next epoch already: its configuration replaced the one of `epoch`, and is known to be
    // chosen (R3).
    if (adopted !== undefined) return { kind: "chosen", link: adopted };
    const electorate = this.#inForce.registerElectorate();
    // The successor is no longer in the retained history. The caller gets the current configuration, and must not
    // conclude from it that its own proposal lost (T4).
    const later = electorate.context.epoch > epoch ? this.#inForce.linkAt(electorate.context.epoch) : undefined;
    if (later !== undefined) return { kind: "chosen", link: later };
    if (electorate.context.epoch !== epoch) {
      return {
        kind: "undecided",
        detail: `expected epoch ${epoch}, but the current epoch is ${electorate.context.epoch}`,
      };
    }
    const ballot = this.#ballots.draw(epoch);
    const prepared = await this.#rounds.prepare(electorate, configurationKey, ballot);
    if (prepared.kind !== "won") return { kind: "undecided", detail: `no quorum promised (${prepared.kind})` };
    if (prepared.found.value === undefined) throw emptyRegister();
    const found = decodeConfiguration(prepared.found.value);
    // A store that adopted an epoch holds its configuration or a later one (R3).
    assert(
      found.epoch >= epoch,
      `the configuration register holds epoch ${found.epoch}, which is older than the current epoch ${epoch}`,
    );
    const configuration = choose(found);
    const value = encodeConfiguration(configuration);
    const accepted = await this.#rounds.accept(electorate, configurationKey, { ballot, value, next: undefined });
    if (accepted.kind !== "won") return { kind: "undecided", detail: `no quorum accepted (${accepted.kind})` };
    return { kind: "chosen", link: { configuration, ballot } };
  }
}

/** An empty register is an error, never a reason to form a cluster (R12). */
function emptyRegister(): Error {
  return new Error(
    "a majority of the members has no record of the cluster's membership: their data directories were lost or swapped",
  );
}
