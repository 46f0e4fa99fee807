import { type ConfigurationEntry, votersOf, type Stable } from "@quorate/membership";
import { withSnapshot } from "@quorate/membership/internal";
import type { Exchange } from "../peers/exchange.ts";
import { adoptOnAllMembers } from "../membership/requests.ts";
import type { ConfigurationRegister } from "../membership/register.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";

export interface WriteBarrierOptions
  extends Pick<
    Dependencies,
    "self" | "currentConfiguration" | "clock" | "random" | "roundMs" | "phaseMs" | "newId" | "narrate" | "onFatal"
  > {
  readonly exchange: Pick<Exchange, "request" | "notify">;
  readonly register: Pick<ConfigurationRegister, "decide">;
}

/** The retry interval, as a fraction of the round timeout. */
const pollIntervalShare = 1 / 20;

/**
 * The timeout for members to adopt a snapshot's epoch, as a fraction of the round timeout. It is extended to
 * `timeoutPhases` Paxos phase latencies, up to `timeoutFactorMax` round timeouts.
 */
const timeoutShare = 1 / 2;
const timeoutPhases = 8;
const timeoutFactorMax = 2;

/** The maximum number of outstanding poll requests. Older ones are cancelled, because a member may be down for days. */
const requestsMax = (2 * timeoutFactorMax) / pollIntervalShare;

/**
 * Allows data rounds in a backup snapshot's epoch once all snapshotting stores have adopted it. If one does not
 * respond, advances the cluster to an epoch without a snapshot (R25). Every voter does this, because the node that
 * requested the snapshot may have failed.
 */
export class WriteBarrier {
  readonly #options: WriteBarrierOptions;
  readonly #unsubscribe: () => void;
  /** The functions that cancel the outstanding requests. */
  #requests: (() => void)[] = [];
  #cancelPoll = (): void => {};
  #cancelAbandonTimer = (): void => {};
  #isStopped = false;

  constructor(options: WriteBarrierOptions) {
    this.#options = options;
    this.#unsubscribe = options.currentConfiguration.onAdopted(() => this.#startSnapshotWait());
    this.#startSnapshotWait();
  }

  stop(): void {
    this.#isStopped = true;
    this.#unsubscribe();
    this.#cancelPending();
  }

  #cancelPending(): void {
    this.#cancelPoll();
    this.#cancelAbandonTimer();
    for (const cancelRequest of this.#requests) cancelRequest();
    this.#requests = [];
  }

  #startSnapshotWait(): void {
    const { currentConfiguration, self, clock, random, roundMs, phaseMs } = this.#options;
    this.#cancelPending();
    const { adopted } = currentConfiguration;
    if (adopted === undefined || this.#isOpen) return;
    const rank = votersOf(adopted.configuration).findIndex(({ store }) => store === self);
    // Only voters run Paxos rounds on data, so other stores need not wait for the snapshot.
    if (rank < 0) return;
    this.#pollVoters();
    // Stagger the timeouts by position in the voter list, so that usually only one member abandons the snapshot.
    const baseMs = Math.min(timeoutFactorMax * roundMs, Math.max(timeoutShare * roundMs, timeoutPhases * phaseMs()));
    const timeoutMs = baseMs * (1 + rank / 4 + random.uint32() / 2 ** 34);
    this.#cancelAbandonTimer = clock.after(timeoutMs, () => this.#abandonSnapshot(adopted));
  }

  get #isOpen(): boolean {
    return this.#options.currentConfiguration.gate?.isOpen ?? true;
  }

  #pollVoters(): void {
    const { currentConfiguration, exchange, clock, roundMs } = this.#options;
    const { gate, configuration } = currentConfiguration;
    if (gate === undefined || gate.isOpen || configuration === undefined) return;
    const context = currentConfiguration.context();
    const cancelRequest = exchange.request(votersOf(configuration), context, { kind: "meet" }, (store, body) => {
      if (body.kind !== "met") return;
      if (body.mayBegin) gate.open();
      else gate.recordAdoption(store);
    });
    this.#requests.push(cancelRequest);
    if (this.#requests.length > requestsMax) this.#requests.shift()?.();
    this.#cancelPoll = clock.after(roundMs * pollIntervalShare, () => this.#pollVoters());
  }

  /** Abandons the snapshot because a member has not responded. */
  #abandonSnapshot(from: ConfigurationEntry): void {
    const { currentConfiguration, narrate, onFatal, clock, roundMs } = this.#options;
    const { configuration } = from;
    if (this.#isOpen || configuration.kind !== "stable" || currentConfiguration.configuration?.id !== configuration.id)
      return;
    const unresponsive = currentConfiguration.gate?.missing
      .map((store) => currentConfiguration.memberOf(store)?.node ?? store)
      .join(", ");
    narrate(`abandoning the backup snapshot of epoch ${configuration.epoch}: ${unresponsive} did not answer`);
    this.#proposeSnapshotEnd(configuration).then(() => {
      if (this.#isStopped || currentConfiguration.adopted !== from) return;
      this.#cancelAbandonTimer = clock.after(roundMs * timeoutShare, () => this.#abandonSnapshot(from));
    }, onFatal);
  }

  async #proposeSnapshotEnd(configuration: Stable): Promise<void> {
    const { register, newId } = this.#options;
    const next = withSnapshot(configuration, [], newId());
    const result = await register.decide(configuration.id, next);
    if (result.kind === "chosen") await adoptOnAllMembers(this.#options, result.link);
  }
}
