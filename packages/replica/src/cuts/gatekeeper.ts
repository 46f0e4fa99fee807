import { type Configuration, type ConfigurationId, type Link, membersOf, votersOf, withCut } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import type { Clock, Random } from "../api/ports.ts";
import type { Exchange } from "../rounds/exchange.ts";
import type { ConfigurationInForce } from "../membership/configuration-in-force.ts";
import type { ConfigurationRegister } from "../membership/register.ts";

export interface GatekeeperOptions {
  readonly self: StoreId;
  readonly inForce: ConfigurationInForce;
  readonly exchange: Pick<Exchange, "request" | "notify">;
  readonly register: Pick<ConfigurationRegister, "decide">;
  readonly clock: Clock;
  readonly random: Random;
  readonly roundMs: number;
  /** Returns the typical latency of a Paxos phase. */
  readonly phaseMs: () => number;
  readonly newId: () => ConfigurationId;
  readonly narrate: (detail: string) => void;
  readonly onFatal: (error: Error) => void;
}

/** The retry interval, as a fraction of the round timeout. */
const askShare = 1 / 20;

/**
 * The wait for the members is this fraction of the round timeout, or `phases` phase latencies if longer, up to
 * `timeoutFactorMax` round timeouts.
 */
const timeoutShare = 1 / 2;
const phases = 8;
const timeoutFactorMax = 2;

/** Only the requests that may still be answered are kept, because a member may be down for days. */
const questionsMax = (2 * timeoutFactorMax) / askShare;

/**
 * Allows data rounds in a backup snapshot's epoch once all snapshotting stores have adopted it. If one does not
 * respond, advances the cluster to an epoch without a snapshot (R25). Every voter does this, because the node that
 * requested the snapshot may have failed.
 */
export class Gatekeeper {
  readonly #options: GatekeeperOptions;
  readonly #endListening: () => void;
  /** The functions that cancel the outstanding requests. */
  #questions: (() => void)[] = [];
  #cancelAsk = (): void => {};
  #cancelLeave = (): void => {};
  #isStopped = false;

  constructor(options: GatekeeperOptions) {
    this.#options = options;
    this.#endListening = options.inForce.onAdopted(() => this.#begin());
    this.#begin();
  }

  stop(): void {
    this.#isStopped = true;
    this.#endListening();
    this.#end();
  }

  #end(): void {
    this.#cancelAsk();
    this.#cancelLeave();
    for (const forget of this.#questions) forget();
    this.#questions = [];
  }

  #begin(): void {
    const { inForce, self, clock, random, roundMs, phaseMs } = this.#options;
    this.#end();
    const { adopted } = inForce;
    if (adopted === undefined || this.#isOpen) return;
    const rank = votersOf(adopted.configuration).findIndex(({ store }) => store === self);
    // Only voters run data rounds, so no other store needs an open gate.
    if (rank < 0) return;
    this.#ask();
    // Stagger the timeouts by rank, so that usually only one member abandons the snapshot.
    const usualMs = Math.min(timeoutFactorMax * roundMs, Math.max(timeoutShare * roundMs, phases * phaseMs()));
    const timeoutMs = usualMs * (1 + rank / 4 + random.uint32() / 2 ** 34);
    this.#cancelLeave = clock.after(timeoutMs, () => this.#leave(adopted));
  }

  get #isOpen(): boolean {
    return this.#options.inForce.gate?.isOpen ?? true;
  }

  #ask(): void {
    const { inForce, exchange, clock, roundMs } = this.#options;
    const { gate, configuration } = inForce;
    if (gate === undefined || gate.isOpen || configuration === undefined) return;
    const forget = exchange.request(votersOf(configuration), inForce.context(), { kind: "meet" }, (store, body) => {
      if (body.kind !== "met") return;
      if (body.mayBegin) gate.open();
      else gate.recordAdoption(store);
    });
    this.#questions.push(forget);
    if (this.#questions.length > questionsMax) this.#questions.shift()?.();
    this.#cancelAsk = clock.after(roundMs * askShare, () => this.#ask());
  }

  /** Abandons the snapshot because a member has not responded. */
  #leave(from: Link): void {
    const { inForce, narrate, onFatal, clock, roundMs } = this.#options;
    const { configuration } = from;
    if (this.#isOpen || configuration.kind !== "stable" || inForce.configuration?.id !== configuration.id) return;
    const silent = inForce.gate?.missing.map((store) => inForce.memberOf(store)?.node ?? store).join(", ");
    narrate(`abandoning the backup snapshot of epoch ${configuration.epoch}: ${silent} did not answer`);
    this.#decide(configuration).then(
      () => {
        if (this.#isStopped || inForce.adopted !== from) return;
        this.#cancelLeave = clock.after(roundMs * timeoutShare, () => this.#leave(from));
      },
      (error: unknown) => onFatal(error instanceof Error ? error : new Error(String(error))),
    );
  }

  async #decide(configuration: Extract<Configuration, { readonly kind: "stable" }>): Promise<void> {
    const { register, newId } = this.#options;
    const next = withCut(configuration, [], newId());
    const result = await register.decide(configuration.id, next);
    if (result.kind === "chosen") await spread(this.#options, result.link);
  }
}

/** Makes all members, including this node, adopt a configuration that has the same members. */
export async function spread(
  { self, inForce, exchange }: Pick<GatekeeperOptions, "self" | "inForce" | "exchange">,
  link: Link,
): Promise<void> {
  // Include the previous history entry, which a member may be missing.
  const links = inForce.adopted === undefined ? [link] : [inForce.adopted, link];
  for (const member of membersOf(link.configuration)) {
    if (member.store !== self) exchange.notify(member, inForce.context(), { kind: "adopt", links });
  }
  await inForce.adopt([link]);
}
