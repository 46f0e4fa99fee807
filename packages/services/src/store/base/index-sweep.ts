import { Timer, backoffMs } from "@quorate/primitives";
import type { IndexEntry } from "@quorate/replica";
import { type BaseContext, localIndex, pageEntriesMax } from "./context.ts";
import { Scheduler, failureRetryMs } from "./scheduler.ts";
import type { TaskErrors } from "./task-errors.ts";

/** The work of an {@link IndexSweep}. */
export interface SweepOptions {
  readonly queues: readonly string[];
  /** Whether this node can do the work now. */
  readonly isReady: () => boolean;
  /** Whether the register of an entry needs no check. */
  readonly skips?: (entry: IndexEntry) => boolean;
  /** Checks a register, and reports its own errors. After a rejection, the pass continues with the next one, and is repeated later. */
  readonly visit: (register: string) => Promise<void>;
}

type SweepContext = BaseContext & { readonly taskErrors: TaskErrors };

/** The only task of a sweep's scheduler. */
const nextPage = "page";
const repeatMsMax = 10 * failureRetryMs;

/** Visits the registers in some queues of the local index, slowly and one at a time. */
export class IndexSweep {
  readonly #node: SweepContext;
  readonly #options: SweepOptions;
  readonly #nextPass: Timer;
  /** Reads at most one page per tick, so that a pass does not compete with requests, and retries a failed read. */
  readonly #pages: Scheduler;
  /** The queues that the current pass has not finished. */
  #queues: readonly string[] = [];
  #after: IndexEntry | undefined;
  /** The number of consecutive passes in which a visit has failed. */
  #failedPasses = 0;
  #hasFailed = false;
  #isStopped = false;

  constructor(node: SweepContext, options: SweepOptions) {
    this.#node = node;
    this.#options = options;
    this.#nextPass = new Timer(node.clock, () => this.#beginPass());
    this.#pages = new Scheduler(node.clock);
    this.#pages.start({
      rankOf: () => (options.isReady() ? 0 : undefined),
      act: () => node.taskErrors.observe("read the index of pending work", this.#visitPage()),
    });
  }

  /** Starts a pass within this time, or when the current one has ended. */
  request(delayMs: number): void {
    this.#nextPass.fireBy(this.#node.clock.now() + delayMs);
  }

  stop(): void {
    this.#isStopped = true;
    this.#nextPass.stop();
    this.#pages.stop();
  }

  #beginPass(): void {
    if (this.#queues.length > 0) return this.request(failureRetryMs);
    this.#queues = this.#options.queues;
    this.#pages.set(nextPage, 0, 0);
  }

  async #visitPage(): Promise<void> {
    const [queue = "", ...later] = this.#queues;
    const index = localIndex(this.#node);
    await index.whenReady(this.#node.clock.now());
    const entries = await index.page({ queue, after: this.#after, entriesMax: pageEntriesMax });
    for (const entry of entries) {
      if (this.#isStopped) return;
      if (this.#options.skips?.(entry) === true) continue;
      await this.#options.visit(entry.key).catch(() => (this.#hasFailed = true));
    }
    this.#after = entries[pageEntriesMax - 1];
    if (this.#after === undefined) this.#queues = later;
    if (this.#queues.length > 0) this.#pages.set(nextPage, 1, 0);
    else this.#endPass();
  }

  #endPass(): void {
    if (this.#hasFailed) this.request(backoffMs(failureRetryMs, this.#failedPasses++, repeatMsMax));
    else this.#failedPasses = 0;
    this.#hasFailed = false;
  }
}
