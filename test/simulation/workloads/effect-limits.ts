import { type AnyMachine, type EffectContext, type EffectLimit, type Effects, defineMachine } from "@quorate/machine";
import { type Stream, streamOf } from "@quorate/simulator/services";
import { z } from "zod";
import { type ClientProcess, type Context, classifyFailure, randomCallOptions } from "../context.ts";
import { slowdownFactor } from "../dimensions.ts";
import { sleep } from "../globals.ts";
import type { Workload } from "./workload.ts";

/** Starts or cancels the effects that it is given, and stores the ids of those that have ended. */
export const throttled: AnyMachine = defineMachine({
  name: "throttled",
  initial: [] as string[],
  transitions: {
    start: { input: z.any(), apply: (state, effects: Effects) => ({ state, effects }) },
    ended: { internal: true, apply: (state, _, { effect }) => ({ state: [...state, effect?.id ?? ""] }) },
  },
});

/** Whether a seed runs the workload. One in ten does, and so does every seed from 4,000,000 to 4,999,999. */
export function hasEffectLimitWorkload(seed: number): boolean {
  return streamOf(seed).fork("effect limits").chance(0.1) || Math.floor(seed / 1_000_000) === 4;
}

const ids = ["a", "b", "c", "d"];
const callsMax = 12;

interface Key {
  readonly limit: EffectLimit;
  readonly starts: number[];
  readonly running: Set<{ readonly process: ClientProcess; readonly signal: AbortSignal }>;
}

/** Runs limited effects, which also replace each other, on workers that crash. Checks the limits in the handlers. */
export class EffectLimitWorkload implements Workload {
  readonly invariant = "all limited effects finish";
  readonly #context: Context;
  readonly #stream: Stream;
  readonly #createProcess: (name: string) => ClientProcess;
  readonly #keys: readonly Key[];
  readonly #workers = new Map<ClientProcess, { close(): Promise<void> }>();
  #workersStarted = 0;

  constructor(
    context: Context,
    createProcess: (name: string) => ClientProcess,
    stream: Stream = context.simulation.stream.fork("effect limit workload"),
  ) {
    [this.#context, this.#stream, this.#createProcess] = [context, stream, createProcess];
    const [concurrency, rate] = [stream.between(1, 3), { count: stream.between(1, 4), perMs: stream.pick([50, 300]) }];
    const limits = [
      { key: "c", concurrency },
      { key: "r", rate },
      { concurrency, rate },
    ];
    this.#keys = limits.map((limit) => ({ limit, starts: [], running: new Set() }));
  }

  async run(processes: readonly ClientProcess[]): Promise<void> {
    const process = processes.at(0)!;
    await Promise.all([process.spawn(() => this.#startEffects(process)), this.#runWorkers()]);
  }

  async findUnfinishedWork({ client }: ClientProcess): Promise<string | undefined> {
    try {
      for (const id of ids) {
        const [effect] = (await client.pending(throttled, id)).effects;
        if (effect !== undefined) return `${id} has the effect ${JSON.stringify(effect)}`;
        const ended = (await client.machine(throttled, id).get()).state as string[];
        if (new Set(ended).size < ended.length) this.#context.report("a result is applied once", "R34", ended.join());
      }
      return undefined;
    } catch (error) {
      return `a read ended as ${classifyFailure(this.#context, error)}`;
    }
  }

  async stop(): Promise<void> {
    await Promise.all(
      [...this.#workers].map(([process, worker]) =>
        process.spawn(() => worker.close().finally(() => process.client.close())),
      ),
    );
  }

  async #startEffects(process: ClientProcess): Promise<void> {
    const [context, stream] = [this.#context, this.#stream];
    for (let calls = 0; calls < callsMax && !context.isOver(); calls++) {
      const input = stream.below(this.#keys.length);
      const effect = {
        type: "call",
        input,
        limit: this.#keys.at(input)!.limit,
        timeoutMs: 2_000 * slowdownFactor(context.plan),
        onDone: "ended",
        onError: "ended",
        ...(stream.chance(0.2) && { startTimeoutMs: 200 }),
      };
      await process.client
        .machine(throttled.name, stream.pick(ids))
        .execute(
          "start",
          { x: effect, y: effect, z: stream.chance(0.2) ? null : effect },
          randomCallOptions(context, stream, process),
        )
        .catch((error: unknown) => classifyFailure(context, error));
      await sleep(stream.between(1, 250));
    }
  }

  async #runWorkers(): Promise<void> {
    const { simulation, isOver, plan } = this.#context;
    for (;;) {
      while (this.#workers.size < 3) {
        const process = this.#createProcess(`limited${++this.#workersStarted}`);
        const call = (index: number, context: EffectContext) => this.#handle(process, this.#keys.at(index)!, context);
        const options = { concurrency: 3, ttlMs: 3_000 * slowdownFactor(plan), onError: () => {} };
        this.#workers.set(
          process,
          process.spawn(() => process.client.work(throttled.name, { call }, options)),
        );
      }
      await simulation.time.sleep(this.#stream.between(1, 2_000));
      if (isOver()) return;
      const crashed = this.#stream.pick([...this.#workers.keys()]);
      crashed.alive = false;
      this.#workers.delete(crashed);
    }
  }

  async #handle(
    process: ClientProcess,
    { limit, starts, running }: Key,
    { signal, attempt }: EffectContext,
  ): Promise<void> {
    const { simulation, report, count } = this.#context;
    const [{ nowMs }, { concurrency = Infinity, rate }, run] = [simulation.time, limit, { process, signal }];
    count("limited effect");
    running.add(run);
    starts.push(nowMs);
    const live = [...running].filter((each) => each.process.alive && !each.signal.aborted).length;
    if (live > concurrency) report("a concurrency limit holds", "R36", `${live} run under ${JSON.stringify(limit)}`);
    if (rate !== undefined && starts.filter((at) => at > nowMs - rate.perMs).length > rate.count) {
      report("a rate limit holds", "R36", `starts at ${starts.join()} under ${JSON.stringify(limit)}`);
    }
    await sleep(this.#stream.between(0, 150));
    running.delete(run);
    if (attempt === 1 && this.#stream.chance(0.2)) throw Object.assign(new Error("busy"), { retryAfterMs: 50 });
  }
}
