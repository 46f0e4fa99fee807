import { type AlarmRun, type AnyMachine, defineMachine } from "@quorate/machine";
import { type Stream, streamOf } from "@quorate/simulator/services";
import { z } from "zod";
import { type ClientProcess, type Context, classifyFailure, randomCallOptions } from "../context.ts";
import { slowdownFactor } from "../dimensions.ts";
import { sleep } from "../globals.ts";
import type { Workload } from "./workload.ts";

type Run = readonly [scheduledAt: number, missed: number];

const runsMax = 12;

/** Records the runs of a recurring alarm, which cancels itself after the last one. */
export const metronome: AnyMachine = defineMachine({
  name: "metronome",
  initial: [] as Run[],
  transitions: {
    start: {
      input: z.number(),
      apply: (state, everyMs) => ({
        state,
        alarms: { beat: state.length < runsMax ? { everyMs, transition: "beat" } : null },
      }),
    },
    beat: {
      internal: true,
      apply(runs, _, { alarm }) {
        const { scheduledAt, missed } = alarm as AlarmRun;
        const state = [...runs, [scheduledAt, missed] as const];
        return state.length < runsMax ? { state } : { state, alarms: { beat: null } };
      },
    },
  },
});

/** Whether a seed runs the workload. One in ten does, and so does every seed from 7,000,000 to 7,999,999. */
export function hasRecurringAlarmWorkload(seed: number): boolean {
  return streamOf(seed).fork("recurring alarms").chance(0.1) || Math.floor(seed / 1_000_000) === 7;
}

/** Sets one schedule again and again from all clients, whose calls race with the timers to fire it. */
export class RecurringAlarmWorkload implements Workload {
  readonly invariant = "a recurring alarm runs until it is cancelled";
  readonly #context: Context;
  readonly #stream: Stream;
  readonly #everyMs: number;
  #isStarted = false;

  constructor(context: Context) {
    this.#context = context;
    this.#stream = context.simulation.stream.fork("recurring alarm workload");
    this.#everyMs = Math.ceil(this.#stream.between(100, 250) * slowdownFactor(context.plan));
  }

  async run(processes: readonly ClientProcess[]): Promise<void> {
    await Promise.all(processes.map((process) => process.spawn(() => this.#keepStarting(process))));
  }

  async findUnfinishedWork(process: ClientProcess): Promise<string | undefined> {
    if (!this.#isStarted) await this.#start(process);
    try {
      const runs = (await process.client.machine(metronome, "a").get()).state as readonly Run[];
      if (runs.length < runsMax) return `${runs.length} of ${runsMax} runs have happened`;
      this.#check(runs);
      return (await process.client.alarms(metronome, "a")).length === 0 ? undefined : "the alarm is still set";
    } catch (error) {
      classifyFailure(this.#context, error);
      return "the instance cannot be read";
    }
  }

  async stop(): Promise<void> {}

  #check(runs: readonly Run[]): void {
    let expected: number | undefined;
    for (const [scheduledAt, missed] of runs) {
      if (scheduledAt !== (expected ?? scheduledAt)) {
        const detail = `every ${this.#everyMs} ms: ${JSON.stringify(runs)}`;
        return this.#context.report("each scheduled time runs once or is counted as missed", "R77", detail);
      }
      expected = scheduledAt + (missed + 1) * this.#everyMs;
      this.#context.count(missed === 0 ? "recurring run" : "recurring run after missed ones");
    }
  }

  async #keepStarting(process: ClientProcess): Promise<void> {
    while (!this.#context.isOver()) {
      await this.#start(process);
      await sleep(this.#stream.between(1, 6 * this.#everyMs));
    }
  }

  async #start(process: ClientProcess): Promise<void> {
    try {
      const options = randomCallOptions(this.#context, this.#stream, process);
      await process.client.machine("metronome", "a").execute("start", this.#everyMs, options);
      this.#isStarted = true;
    } catch (error) {
      classifyFailure(this.#context, error);
    }
  }
}
