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
  extends Pick<Dependencies, "clock" | "random" | "ignoreOperationError">,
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
    const { host, clock, random, isMember, limits } = this.#options;
    const records = host.records.listUnfinished();
    const nowMs = clock.now();
    const dueAtMs = new Map(records.map(({ id }) => [id, this.#dueAtMs.get(id) ?? nowMs + abandonedDelayMs(random)]));
    const due = isMember() ? records.filter(({ id }) => (dueAtMs.get(id) as number) <= nowMs) : [];
    // A record that survives its rounds waits again.
    for (const { id } of due) dueAtMs.delete(id);
    this.#dueAtMs = dueAtMs;
    this.#isRunning = true;
    const recordsMax = unsizedReadsMax(limits, concurrencyMax);
    await mapConcurrently(due, recordsMax, (record) => this.#remove(record).catch(this.#options.ignoreOperationError));
    this.#isRunning = false;
    if (host.records.unfinishedKeyCount > 0) this.start();
  }

  async #remove(record: TransactionRecord): Promise<void> {
    const { host, proposer, clock } = this.#options;
    if ((await proposer.multiKey.recover(record, 0, undefined)) === "no-quorum") return;
    // The record stays if the recovery was preempted, if its quorum did not include this store, or if others have already
    // deleted theirs. Otherwise the notice to forget it is on its way. The rounds below take tickets if they need them.
    await sleep(clock, checkIntervalMs);
    const keys = host.records.unfinishedKeysOf(record.id);
    await mapConcurrently(keys, concurrencyMax, (key) =>
      proposer.runStep(key, rewrite, clock.now() + cleanupTimeoutMs),
    );
  }
}
