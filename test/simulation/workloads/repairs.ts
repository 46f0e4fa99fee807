import { isDeepStrictEqual } from "node:util";
import { type Client, QuorateError } from "@quorate/client";
import { type AnyMachine, type InstanceHistory, defineMachine } from "@quorate/machine";
import { type Stream, streamOf } from "@quorate/simulator/services";
import { replay } from "@quorate/testing";
import { z } from "zod";
import { type ClientProcess, type Context, classifyFailure, randomCallOptions } from "../context.ts";
import { sleep } from "../globals.ts";
import type { Workload } from "./workload.ts";

const entries = 8;
const ids = ["a", "b"] as const;
const jobs = 12;
const alarmMs = 100;
/** One node may sample the time of a transaction, and another check its alarms. */
const clockErrorMs = 100;

/** Lists each applied transition in its state. A job starts an effect, an alarm and a message to its own instance. */
export const journal: AnyMachine = defineMachine({
  name: "journal",
  history: { entries },
  initial: { log: [] as string[], drawn: 0 },
  transitions: {
    start: {
      input: z.string(),
      apply: ({ log }, job, { machine, id, now, random }) => ({
        state: { log: [...log, `start ${job}`], drawn: now + random() },
        effects: {
          [job]: {
            type: "run",
            onDone: "done",
            onError: "failed",
            timeoutMs: 1_000,
            retry: { attempts: 1_000, delayMs: 100, maxDelayMs: 400 },
          },
        },
        alarms: { [job]: { transition: "ring", input: job, afterMs: alarmMs } },
        send: [{ machine, id, transition: "note", input: job }],
      }),
    },
    ring: { input: z.string(), apply: (state, job) => ({ state: { ...state, log: [...state.log, `ring ${job}`] } }) },
    note: { input: z.string(), apply: (state, job) => ({ state: { ...state, log: [...state.log, `note ${job}`] } }) },
    done: { apply: (state, _, { effect }) => ({ state: { ...state, log: [...state.log, `done ${effect?.name}`] } }) },
    failed: {
      apply: (state, _, { effect }) => ({ state: { ...state, log: [...state.log, `failed ${effect?.name}`] } }),
    },
  },
});

/** Whether a seed runs the workload. One in ten does, and so does every seed from 9,000,000 to 9,999,999. */
export function hasRepairWorkload(seed: number): boolean {
  return streamOf(seed).fork("repairs").chance(0.1) || Math.floor(seed / 1_000_000) === 9;
}

/** Pauses instances, and retries and cancels their effects while a worker runs them. Checks their histories. */
export class RepairWorkload implements Workload {
  readonly invariant = "the work of a resumed instance finishes";
  readonly #context: Context;
  readonly #stream: Stream;
  readonly #process: ClientProcess;
  /** Whether the effect of a job was cancelled, if the outcome of that request is known. */
  readonly #cancelled = new Map<string, boolean>();
  #worker: ReturnType<Client["work"]> | undefined;

  constructor(context: Context, worker: ClientProcess) {
    [this.#context, this.#process] = [context, worker];
    this.#stream = context.simulation.stream.fork("repair workload");
  }

  async run(processes: readonly ClientProcess[]): Promise<void> {
    const stream = this.#stream;
    const run = async (): Promise<void> => {
      await sleep(stream.between(1, 60));
      if (stream.chance(0.2)) throw new Error("the service is down");
    };
    this.#worker = this.#process.spawn(() => this.#process.client.work(journal.name, { run }, { onError: () => {} }));
    const calls = Array.from({ length: jobs }, (_, index) => {
      const process = stream.pick(processes);
      return process.spawn(() => this.#runJob(process, `j${index}`).catch((error: unknown) => this.#classify(error)));
    });
    await Promise.all(calls);
  }

  async findUnfinishedWork({ client }: ClientProcess): Promise<string | undefined> {
    try {
      for (const id of ids) {
        const { state, status } = await client.instances.describe(journal, id);
        if (status === "absent") continue;
        await client.instances.resume(journal, id);
        const unfinished = this.#checkJobs(logOf(state));
        if (unfinished !== undefined) return unfinished;
        const history = await client.instances.history(journal, id);
        this.#checkHistory(history, state);
      }
      return undefined;
    } catch (error) {
      return `a call ended as ${this.#classify(error)}`;
    }
  }

  async stop(): Promise<void> {
    await this.#process.spawn(() => this.#worker?.close().finally(() => this.#process.client.close()));
  }

  async #runJob(process: ClientProcess, job: string): Promise<void> {
    const [stream, id] = [this.#stream, this.#stream.pick(ids)];
    const options = () => randomCallOptions(this.#context, stream, process);
    await sleep(stream.between(1, 2_000));
    const idempotency = stream.chance(0.3) && { idempotencyKey: `journal ${job}` };
    await process.client.machine(journal.name, id).execute("start", job, { ...options(), ...idempotency });
    await sleep(stream.between(0, 80));
    const { instances } = process.client;
    const action = stream.pick(["cancel", "cancel", "retry", "pause"]);
    if (action === "retry") await instances.retryEffect(journal, id, job, options());
    else if (action === "pause") {
      await instances.pause(journal, id, options());
      this.#context.count("instance paused");
      await sleep(stream.between(0, 300));
      await instances.resume(journal, id, options());
    } else {
      const isCancelled = await instances.cancelEffect(journal, id, job, options()).then(
        ({ changed }) => changed,
        (error: unknown) => (this.#classify(error) === "not-applied" ? false : undefined),
      );
      if (isCancelled !== undefined) this.#cancelled.set(job, isCancelled);
      this.#context.count(isCancelled === true ? "effect cancelled" : "effect not cancelled");
    }
    const history = await instances.history(journal, id, options());
    this.#checkHistory(history, history.entries.at(-1)?.state);
  }

  #classify(error: unknown): "not-applied" | "unknown" {
    const hasEnded = error instanceof QuorateError && error.reason === "NAME_NOT_FOUND";
    return hasEnded ? "not-applied" : classifyFailure(this.#context, error);
  }

  #checkJobs(log: readonly string[]): string | undefined {
    const { report } = this.#context;
    if (new Set(log).size < log.length) report("held work runs once", "R41", log.join());
    for (const job of log.flatMap((line) => /^start (.*)/.exec(line)?.[1] ?? [])) {
      const [done, failed, rung, noted] = ["done", "failed", "ring", "note"].map((name) =>
        log.includes(`${name} ${job}`),
      );
      if (!(done || failed) || !rung || !noted) return `${job} is unfinished: ${log.join()}`;
      if (done === failed || (this.#cancelled.get(job) ?? failed) !== failed)
        report("either the result or the cancellation of an effect is applied", "R41", `${job}: ${log.join()}`);
    }
    return undefined;
  }

  #checkHistory(history: InstanceHistory, state: unknown): void {
    const { report, count } = this.#context;
    const recorded = history.entries.filter(({ cause }) => cause !== "repair");
    const lines = recorded.map(({ transition, input, effect }) => `${transition} ${effect?.name ?? (input as string)}`);
    const [log, total] = [logOf(state), history.entries.at(-1)?.sequence ?? 0];
    const isLast = isDeepStrictEqual(lines, log.slice(log.length - lines.length));
    if (!isLast || total < log.length || history.entries.length !== Math.min(entries, total))
      report("the history holds exactly the last transitions", "R40", JSON.stringify([lines, log]));
    const replayed = replay(journal, history);
    const isWhole = replayed.steps.filter(({ skipped }) => skipped === undefined).length === lines.length;
    if (!isWhole || replayed.difference !== undefined || !isDeepStrictEqual(replayed.state, state))
      report("a replay gives the stored state", "R40", JSON.stringify(replayed.difference ?? history));
    const hasDigests = recorded.every(({ digests }) => digests !== undefined);
    if (hasDigests && replayed.unchecked?.length !== 0)
      report("a replay checks the work of every transition", "R40", JSON.stringify(replayed.unchecked));
    this.#checkPauses(history);
    count("history replayed");
  }

  #checkPauses(history: InstanceHistory): void {
    const { report } = this.#context;
    const dueTimes = new Map<unknown, number>();
    let isPaused = false;
    for (const { cause, transition, input, atMs } of history.entries) {
      if (isPaused && cause === "user" && Math.min(...dueTimes.values()) < atMs - clockErrorMs)
        report("no call overtakes an alarm that a pause holds", "R41", JSON.stringify(history));
      if (transition === "start") dueTimes.set(input, atMs + alarmMs);
      if (transition === "ring") dueTimes.delete(input);
      if (transition === "pause" || transition === "resume") isPaused = transition === "pause";
      if (isPaused && (cause === "alarm" || cause === "message"))
        report("a pause holds work", "R41", JSON.stringify(history));
    }
  }
}

function logOf(state: unknown): readonly string[] {
  return (state as { log: readonly string[] }).log;
}
