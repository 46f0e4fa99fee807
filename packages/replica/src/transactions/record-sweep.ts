import { Timer, mapConcurrently, sleep } from "@quorate/primitives";
import type { TransactionRecord } from "@quorate/synod";
import type { AcceptorHost } from "../acceptor/acceptor-host.ts";
import { unsizedReadsMax } from "../api/unsized-reads.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import type { TransactionStep } from "../operations/operation.ts";
import type { Proposer } from "../proposer/proposer.ts";
import { cleanupTimeoutMs } from "./lock-resolver.ts";
import { type TransactionRecoveryOptions, abandonedDelayMs, checkIntervalMs, concurrencyMax } from "./recovery.ts";

export interface RecordSweepOptions
  extends Pick<Dependencies, "clock" | "random" | "roundMs" | "currentConfiguration" | "ignoreOperationError">,
    Pick<TransactionRecoveryOptions, "isMember" | "limits"> {
  readonly host: Pick<AcceptorHost, "records">;
  readonly proposer: Pick<Proposer, "runStep" | "multiKey">;
}

/** Rewrites a register unchanged. Unlike a read, it also overwrites a value that only a minority has accepted. */
const rewrite: TransactionStep<undefined> = ({ transactionState }) => ({
  kind: "mark",
  transactionState,
  output: undefined,
});

/**
 * Removes the transaction records that remain in the local store (M9). Until then, a value that was never chosen may
 * hide alarms, messages and effects from this node.
 */
export class RecordSweep {
  readonly #options: RecordSweepOptions;
  readonly #timer: Timer;
  /** When each record of the last check is due for rounds. */
  #dueAtMs = new Map<string, number>();
  #isRunning = false;

  constructor(options: RecordSweepOptions) {
    this.#options = options;
    this.#timer = new Timer(options.clock, () => void this.#sweep());
    if (options.host.records.unfinishedKeyCount > 0) this.start();
  }

  /** Must be called whenever the store may have got a record. */
  start(): void {
    if (!this.#isRunning) this.#timer.start(checkIntervalMs);
  }

  stop(): void {
    this.#timer.stop();
  }

  async #sweep(): Promise<void> {
    const { host, clock, random, isMember } = this.#options;
    const records = host.records.listUnfinished();
    const nowMs = clock.now();
    const dueAtMs = new Map(records.map(({ id }) => [id, this.#dueAtMs.get(id) ?? nowMs + abandonedDelayMs(random)]));
    const dueMsOf = ({ id }: TransactionRecord): number => dueAtMs.get(id) as number;
    const due = isMember() ? records.filter((record) => dueMsOf(record) <= nowMs) : [];
    // The order is random, so that a record that cannot be recovered does not hold up the others for good.
    due.sort((one, other) => dueMsOf(one) - dueMsOf(other));
    // A record that survives its rounds waits again.
    for (const { id } of due) dueAtMs.delete(id);
    this.#dueAtMs = dueAtMs;
    this.#isRunning = true;
    const pauseMs = due.length === 0 ? 0 : await this.#remove(due);
    this.#isRunning = false;
    if (host.records.unfinishedKeyCount > 0) this.#timer.start(checkIntervalMs + pauseMs);
  }

  /**
   * Resolves with the time to pause. Every member may sweep the same records, and a recovery fetches the whole transaction
   * from each. So a step that times out ends the sweep, and the pause lets about one member at a time try again.
   */
  async #remove(records: readonly TransactionRecord[]): Promise<number> {
    const { proposer, clock, random, limits, roundMs, currentConfiguration, ignoreOperationError } = this.#options;
    const { length: members } = currentConfiguration.dataQuorumContext().members;
    const recordsMax = Math.ceil(unsizedReadsMax(limits, concurrencyMax) / members);
    let timeoutMs = 0;
    /** Resolves with the records for which a step has succeeded. */
    const runStep = async (
      some: readonly TransactionRecord[],
      step: (record: TransactionRecord) => Promise<boolean>,
    ) => {
      const results = await mapConcurrently(some, recordsMax, async (record) => {
        if (timeoutMs > 0 || this.#keysOf(record).length === 0) return [];
        const startMs = clock.now();
        if (await step(record).catch(ignoreOperationError)) return [record];
        if (clock.now() - startMs >= roundMs) timeoutMs = Math.min(clock.now() - startMs, cleanupTimeoutMs);
        return [];
      });
      return results.flat();
    };
    const answered = await runStep(records, async (record) => {
      return (await proposer.multiKey.recover(record, 0, undefined)) !== "no-quorum";
    });
    // A record stays if the recovery was preempted, if its quorum did not include this store, or if others have already
    // deleted theirs. Otherwise the notice to forget it is on its way.
    if (answered.length > 0) await sleep(clock, checkIntervalMs);
    await runStep(answered, (record) => this.#rewriteKeys(record));
    return timeoutMs === 0 ? 0 : (random.uint32() / 2 ** 32) * members * timeoutMs;
  }

  /** These rounds take tickets if they need them. */
  async #rewriteKeys(record: TransactionRecord): Promise<true> {
    const { proposer, clock } = this.#options;
    await mapConcurrently(this.#keysOf(record), concurrencyMax, (key) =>
      proposer.runStep(key, rewrite, clock.now() + cleanupTimeoutMs),
    );
    return true;
  }

  #keysOf({ id }: TransactionRecord): readonly string[] {
    return this.#options.host.records.unfinishedKeysOf(id);
  }
}
