import { isEtcdError } from "../wire/errors.ts";
import type { Response } from "../wire/messages.ts";
import type { Compaction } from "./api.ts";
import type { Replica } from "./replica.ts";

/** By default, the history may grow to this size, or to that of the current data if that is larger. */
const historyBytesMin = 64 * 2 ** 20;
/** By default, revisions are kept this long for paged lists and watches that reconnect, unless space runs out. */
const retentionMsMin = 10_000;
// etcd's intervals.
const periodicIntervalMsMax = 3_600_000;
const revisionIntervalMs = 300_000;

const changesPerStep = 8_192;

/** Compacts a long history with several commands, because every gateway applies a command without a pause. */
export async function compactInSteps(replica: Replica, revision: number): Promise<Response> {
  // A request for a future revision must change nothing.
  while (revision <= replica.store.revision) {
    const { store } = replica;
    const step = Math.max(store.compactRevision + 1, store.revisionAfterChanges(changesPerStep) ?? revision);
    if (step >= revision) break;
    await replica.write({ compact: { revision: step } }).catch((error: unknown) => {
      if (!isEtcdError(error, "compacted")) throw error;
    });
  }
  return await replica.write({ compact: { revision } });
}

/** Automatic compaction. Every gateway runs it, because compacting twice is harmless. */
export class Compactor {
  readonly #replica: Replica;
  readonly #policy: Compaction | undefined;
  /** Past revisions, oldest first. */
  readonly #samples: { readonly at: number; readonly revision: number }[] = [];
  #compactedAt = performance.now();

  constructor(replica: Replica, policy: Compaction | undefined) {
    this.#replica = replica;
    this.#policy = policy;
  }

  /** Whether history takes more than half of the space that the current data leaves, so that `check` should not wait. */
  get isUrgent(): boolean {
    const { store, quotaBytes } = this.#replica;
    return this.#policy === undefined && store.historyBytes > Math.max(0, quotaBytes - store.sizeBytes);
  }

  async check(): Promise<void> {
    const replica = this.#replica;
    while (!replica.store.isFrozen) {
      const revision = this.#target();
      if (revision <= Math.max(1, replica.store.compactRevision)) return;
      await compactInSteps(replica, revision).catch((error: unknown) => {
        if (replica.store.compactRevision < revision) throw error;
      });
      this.#compactedAt = performance.now();
    }
  }

  /** The revision to compact to, or 0. */
  #target(): number {
    const policy = this.#policy;
    const { revision, compactRevision, historyBytes, sizeBytes } = this.#replica.store;
    const idleMs = performance.now() - this.#compactedAt;
    if (policy?.mode === "off") return 0;
    if (policy?.mode === "revision") return idleMs < revisionIntervalMs ? 0 : revision - policy.revisions;
    const retentionMs = policy?.retentionMs ?? retentionMsMin;
    const intervalMs = Math.min(retentionMs, periodicIntervalMsMax);
    const old = this.#sample(retentionMs, intervalMs / 10);
    if (policy !== undefined) return idleMs < intervalMs ? 0 : old;
    const middle = Math.ceil((Math.max(1, compactRevision) + revision) / 2);
    if (this.isUrgent) return middle;
    return historyBytes > Math.max(historyBytesMin, sizeBytes - historyBytes) ? Math.min(middle, old) : 0;
  }

  /** Records the current revision, and returns the newest one that is at least `ageMs` old, or 0. */
  #sample(ageMs: number, intervalMs: number): number {
    const [samples, now] = [this.#samples, performance.now()];
    if (now - (samples.at(-1)?.at ?? Number.NEGATIVE_INFINITY) >= intervalMs) {
      samples.push({ at: now, revision: this.#replica.store.revision });
    }
    const index = samples.findLastIndex(({ at }) => now - at >= ageMs);
    const revision = samples[index]?.revision ?? 0;
    samples.splice(0, index);
    return revision;
  }
}
