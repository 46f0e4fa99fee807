import { Timer } from "@quorate/primitives";
import type { IndexEntry } from "@quorate/replica";
import type { BaseContext } from "./context.ts";
import { localIndex } from "./local-index.ts";
import { failureRetryMs } from "./scheduler.ts";

/** The work of an {@link IndexSweep}. */
export interface SweepOptions {
  readonly queues: readonly string[];
  /** Whether this node can do the work now. */
  readonly isReady: () => boolean;
  /** Whether the register of an entry needs no check. */
  readonly skips?: (entry: IndexEntry) => boolean;
  /** Checks a register. After a rejection, the pass continues with the next one, and is repeated later. */
  readonly visit: (register: string) => Promise<void>;
}

/** A pass reads at most one page in this time, so that it does not compete with requests. */
const pageMs = 100;
const pageEntriesMax = 100;
const repeatMs = 10 * failureRetryMs;

/** Visits the registers in some queues of the local index, slowly and one at a time. */
export class IndexSweep {
  readonly #node: BaseContext;
  readonly #options: SweepOptions;
  readonly #nextPass: Timer;
  readonly #nextPage: Timer;
  /** The queues that the current pass has not finished. */
  #queues: readonly string[] = [];
  #after: IndexEntry | undefined;
  #isStopped = false;

  constructor(node: BaseContext, options: SweepOptions) {
    this.#node = node;
    this.#options = options;
    this.#nextPass = new Timer(node.clock, () => this.#beginPass());
    this.#nextPage = new Timer(node.clock, () => void this.#visitPage());
  }

  /** Starts a pass within this time, or when the current one has ended. */
  request(delayMs: number): void {
    this.#nextPass.fireBy(this.#node.clock.now() + delayMs);
  }

  stop(): void {
    this.#isStopped = true;
    this.#nextPass.stop();
    this.#nextPage.stop();
  }

  #beginPass(): void {
    if (this.#queues.length > 0) return this.request(failureRetryMs);
    this.#queues = this.#options.queues;
    void this.#visitPage();
  }

  async #visitPage(): Promise<void> {
    const [queue = "", ...later] = this.#queues;
    const entries = await this.#readPage(queue).catch(() => undefined);
    if (entries === undefined) return this.#nextPage.start(failureRetryMs);
    for (const entry of entries) {
      if (this.#isStopped) return;
      if (this.#options.skips?.(entry) === true) continue;
      await this.#options.visit(entry.key).catch(() => this.request(repeatMs));
    }
    this.#after = entries[pageEntriesMax - 1];
    if (this.#after === undefined) this.#queues = later;
    if (this.#queues.length > 0) this.#nextPage.start(pageMs);
  }

  async #readPage(queue: string): Promise<readonly IndexEntry[] | undefined> {
    const index = localIndex(this.#node);
    if (!index.status.isReady || !this.#options.isReady()) return undefined;
    return await index.page({ queue, after: this.#after, entriesMax: pageEntriesMax });
  }
}
