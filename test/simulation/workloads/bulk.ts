import type { CallOptions, Client } from "@quorate/client";
import type { Stream } from "@quorate/simulator/services";
import { type ClientProcess, type Context, classifyFailure, randomCallOptions } from "../context.ts";
import { slowdownFactor } from "../dimensions.ts";
import { sleep } from "../globals.ts";
import type { Workload } from "./workload.ts";

/** Whether a seed runs the workload: those from 77,000,000 to 77,999,999 do. */
export function hasBulkWorkload(seed: number): boolean {
  return Math.floor(seed / 1_000_000) === 77;
}

const root = "bulk/";
const pagesMax = 8;
const freezeMs = 700;
const keysPerPage = 3;
/** Written after an import or a deletion has ended, so nothing may replace it. */
const later = "later";

/** Imports keys, deletes some by their prefix, and overwrites them. Lists keys with a TTL in between (R80 to R82). */
export class BulkWorkload implements Workload {
  readonly invariant = "the keys of imports can be read";
  readonly #context: Context;
  readonly #stream: Stream;
  readonly #ttlMs: number;
  /** Short, so that a call is repeated while a stalled node still holds its first copy. */
  readonly #silenceMs: number;
  /** The keys whose later write was acknowledged. */
  readonly #overwritten = new Set<string>();
  #thawsAtMs = 0;
  #processes: readonly ClientProcess[] = [];

  constructor(context: Context) {
    this.#context = context;
    this.#stream = context.simulation.stream.fork("bulk workload");
    this.#ttlMs = 3_000 * slowdownFactor(context.plan);
    this.#silenceMs = 100 * slowdownFactor(context.plan);
  }

  async run(processes: readonly ClientProcess[]): Promise<void> {
    this.#processes = processes;
    const runPages = async (index: number): Promise<void> => {
      for (let page = 0; page < pagesMax && !this.#context.isOver(); page++) {
        const prefix = `${root}${index}/${page}/`;
        await (page % 4 === 3 ? this.#listTtl(prefix) : this.#runPage(prefix));
        await sleep(20);
      }
    };
    await Promise.all(processes.map((process, index) => process.spawn(() => runPages(index))));
    // A late copy must have run before the keys are checked.
    const { time } = this.#context.simulation;
    await time.sleep(Math.max(0, this.#thawsAtMs + freezeMs - time.nowMs));
  }

  async findUnfinishedWork({ client }: ClientProcess): Promise<undefined> {
    const entries = await Array.fromAsync(client.list({ prefix: root }));
    const kept = entries.filter(({ value }) => Buffer.from(value).toString() === later).map(({ key }) => key);
    const [lost] = this.#overwritten.difference(new Set(kept));
    if (lost !== undefined) this.#context.report("a bulk write that has ended changes nothing more", "R81", lost);
  }

  async stop(): Promise<void> {}

  async #runPage(prefix: string): Promise<void> {
    const keys = Array.from({ length: keysPerPage }, (_, index) => prefix + index);
    if (!(await this.#import(keys))) return;
    if (this.#stream.chance(0.3) && !(await this.#deletePrefix(prefix))) return;
    const overwrite = async (key: string): Promise<void> => {
      if (await this.#untilDone((client, options) => client.put(key, later, options))) this.#overwritten.add(key);
    };
    await Promise.all(keys.map(overwrite));
  }

  /** Follows the steps of `quorate import`. Resolves with whether all keys were written. */
  async #import(keys: readonly string[]): Promise<boolean> {
    const context = this.#context;
    let entries = keys.map((key) => ({ key, value: "imported" }));
    while (entries.length > 0) {
      if (context.isOver()) return false;
      const lease = (await this.#untilDone((client, options) => client.leases.grant(this.#ttlMs, options)))?.id;
      if (lease === undefined) return false;
      if (this.#stream.chance(0.2)) this.#freezeNodeSoon();
      try {
        const { remaining } = await this.#call((client, options) =>
          client.importPage(entries, { ...options, whileLease: lease, silenceMs: this.#silenceMs }),
        );
        entries = entries.filter((_, index) => remaining.includes(index));
      } catch (error) {
        if (classifyFailure(context, error) === "not-applied") continue;
        context.count("import repeated");
        if (!(await this.#untilDone((client, options) => client.leases.revoke(lease, options).then(() => true))))
          return false;
      }
    }
    context.count("import succeeded");
    return true;
  }

  /** Random faults rarely stop a node between the start of a page and its rounds. */
  #freezeNodeSoon(): void {
    const { plan, simulation } = this.#context;
    const { time, cluster } = simulation;
    const [node, afterMs] = [this.#stream.pick(cluster.nodes), this.#stream.between(1, plan.delayMs + 1)];
    if (time.nowMs < this.#thawsAtMs) return;
    this.#thawsAtMs = time.nowMs + afterMs + freezeMs;
    time.after(afterMs, () => cluster.pause(node, freezeMs));
  }

  /** Resolves with whether the outcome is known. */
  async #deletePrefix(prefix: string): Promise<boolean> {
    const context = this.#context;
    const outcome = await this.#call((client, options) => client.deletePrefix(prefix, options)).then(
      () => "applied" as const,
      (error: unknown) => classifyFailure(context, error),
    );
    context.count(`prefix deletion ${outcome}`);
    if (outcome === "unknown") return false;
    const left = await this.#untilDone((client) => Array.fromAsync(client.list({ prefix })));
    if (left !== undefined && left.length !== (outcome === "applied" ? 0 : keysPerPage)) {
      const detail = `${prefix} has ${left.length} keys after a deletion that was ${outcome}`;
      context.report("a prefix deletion removes the keys that existed when it began", "R82", detail);
    }
    return true;
  }

  async #listTtl(key: string): Promise<void> {
    const { simulation, report, count } = this.#context;
    const earliestEndMs = simulation.time.nowMs + this.#ttlMs;
    if (!(await this.#untilDone((client) => client.put(key, "expiring", { ttlMs: this.#ttlMs })))) return;
    const listed = await this.#untilDone((client) => Array.fromAsync(client.list({ prefix: key, withTtl: true })));
    if (listed?.length === 0 && simulation.time.nowMs < earliestEndMs)
      report("a list shows when a key expires", "R80", `${key} is missing before the end of its TTL`);
    for (const { ttlMs = Infinity } of listed ?? []) {
      count("TTL listed");
      // The time is rounded to milliseconds.
      if (ttlMs > this.#ttlMs || simulation.time.nowMs + ttlMs + 1 < earliestEndMs)
        report("a list shows when a key expires", "R80", `${key} has ${ttlMs} ms left of ${this.#ttlMs}`);
    }
  }

  /** Each call may take another client, so that it can overtake one whose connection has stalled. */
  #call<Result>(call: (client: Client, options: CallOptions) => Promise<Result>): Promise<Result> {
    const process = this.#stream.pick(this.#processes);
    return process.spawn(() => call(process.client, randomCallOptions(this.#context, this.#stream, process)));
  }

  /** Repeats a call that may apply twice. Resolves with undefined if it fails when the workloads are over. */
  async #untilDone<Result>(
    call: (client: Client, options: CallOptions) => Promise<Result>,
  ): Promise<Result | undefined> {
    for (; ; await sleep(20)) {
      try {
        return await this.#call((client) => call(client, { timeoutMs: 2 * this.#silenceMs }));
      } catch (error) {
        classifyFailure(this.#context, error);
        if (this.#context.isOver()) return undefined;
      }
    }
  }
}
