import type { Entry, TxnOperation } from "@quorate/client";
import type { Stream } from "@quorate/simulator/services";
import { type ClientProcess, type Context, classifyFailure } from "../context.ts";
import { type Sizes, padKey } from "../dimensions.ts";
import { sleep } from "../globals.ts";
import type { Workload } from "./workload.ts";

const prefix = "large/";
const transactionsPerWriter = 2;

type Entries = ReadonlyMap<string, Pick<Entry, "value">>;

/** Replaces or deletes a whole set of keys in each transaction, and checks that `follow` never shows a mixture (R32). */
export class LargeTransactionWorkload implements Workload {
  readonly #context: Context;
  readonly #stream: Stream;
  readonly #keys: readonly string[];
  readonly #valueBytes: number;
  readonly #stop = new AbortController();
  #following: Promise<void> | undefined;
  #followed: Entries = new Map();
  #generation = 0;

  constructor(context: Context, { keysPerTransaction, valueBytes }: Sizes) {
    this.#context = context;
    this.#stream = context.simulation.stream.fork("large transaction workload");
    this.#keys = Array.from({ length: keysPerTransaction }, (_, index) => padKey(context.plan, `${prefix}${index}/`));
    this.#valueBytes = valueBytes;
  }

  async run(processes: readonly ClientProcess[]): Promise<void> {
    const [first, last] = [processes.at(0)!, processes.at(-1)!];
    this.#following = last.spawn(() => this.#followKeys(last));
    await Promise.all([first, last].map((process) => process.spawn(() => this.#write(process))));
  }

  readonly invariant = "follow shows the last state";

  async findUnfinishedWork({ client }: ClientProcess): Promise<string | undefined> {
    const stored = await client.get(this.#keys.at(-1)!);
    const [expected, shown] = [generationOf(stored), this.#generationsIn(this.#followed).join()];
    return expected === shown ? undefined : `the large keys are at ${expected}, but follow shows ${shown}`;
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#following;
  }

  async #write(process: ClientProcess): Promise<void> {
    for (let left = transactionsPerWriter; left > 0; left--) {
      await sleep(this.#stream.between(50, 600));
      const value = `${++this.#generation}`.padEnd(this.#valueBytes);
      const isDeletion = this.#generation > 1 && this.#stream.chance(0.25);
      const then = this.#keys.map((key): TxnOperation => (isDeletion ? { delete: { key } } : { put: { key, value } }));
      // oxlint-disable-next-line unicorn/no-thenable -- the name of the field in the client API
      await process.client.txn({ then }).then(
        () => this.#context.count("large transaction"),
        (error: unknown) => classifyFailure(this.#context, error),
      );
    }
  }

  /** Follows the keys until stopped, and starts again whenever the map is closed. */
  async #followKeys(process: ClientProcess): Promise<void> {
    const { signal } = this.#stop;
    while (!signal.aborted) {
      const entries = process.client.follow({ prefix }, { signal });
      this.#followed = entries;
      entries.on("change", () => this.#checkAtomicity(entries));
      const error = await entries.closed;
      if (error !== undefined) classifyFailure(this.#context, error);
      await sleep(this.#stream.between(20, 200));
    }
  }

  #checkAtomicity(entries: Entries): void {
    const { report, count } = this.#context;
    const generations = this.#generationsIn(entries);
    count("large change followed");
    if (generations.length === 1) return;
    const detail = `follow shows ${generations.join(" and ")} in ${this.#keys.length} keys that are only written together`;
    report("readers see whole transactions", "R32", detail);
  }

  #generationsIn(entries: Entries): readonly string[] {
    return [...new Set(this.#keys.map((key) => generationOf(entries.get(key))))];
  }
}

function generationOf(entry: Pick<Entry, "value"> | undefined): string {
  return entry === undefined ? "no value" : `generation ${Buffer.from(entry.value.subarray(0, 8)).toString().trim()}`;
}
