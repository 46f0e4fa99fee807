import { QuorateError } from "@quorate/client";
import { type AnyMachine, defineMachine } from "@quorate/machine";
import { type Stream, streamOf } from "@quorate/simulator/services";
import { z } from "zod";
import { type ClientProcess, type Context, classifyFailure, randomCallOptions, takeBackup } from "../context.ts";
import { sleep } from "../globals.ts";
import type { Workload } from "./workload.ts";

const order = z.object({ attempt: z.int(), keepResultMs: z.int(), by: z.enum(["alarm", "message"]) });

/** A workflow that keeps the number of the attempt that started it as its result, and reports to the instance "log". */
export const workflow: AnyMachine = defineMachine({
  name: "workflow",
  initial: [] as string[],
  transitions: {
    start: {
      input: order,
      apply(state, input, { machine, id }) {
        if (state.length > 0) return { state };
        const call = { transition: "finish", input };
        if (input.by === "alarm") return { state: ["started"], alarms: { end: { ...call, afterMs: 50 } } };
        return { state: ["started"], send: [{ ...call, machine, id }] };
      },
    },
    finish: {
      input: order,
      apply: (state, { attempt, keepResultMs }, { machine, id }) => ({
        state,
        output: attempt,
        delete: true,
        keepResultMs,
        send: [{ machine, id: "log", transition: "note", input: id }],
      }),
    },
    note: { input: z.string(), apply: (state, id) => ({ state: [...state, id] }) },
  },
});

/** Whether a seed runs the workload. One in ten does, and so does every seed from 7,000,000 to 7,999,999. */
export function hasResultWorkload(seed: number): boolean {
  return streamOf(seed).fork("final results").chance(0.1) || Math.floor(seed / 1_000_000) === 7;
}

/** The results of these instances outlast the run. Those of the others expire at once. */
const keptIds = ["kept1", "kept2", "kept3"];
const briefIds = ["brief1", "brief2", "brief3"];
const attempts = 16;

/** Starts the same workflows repeatedly from several clients, and waits for their results. */
export class ResultWorkload implements Workload {
  readonly invariant = "every workflow reaches its waiter, delivers its last message and expires";
  readonly #context: Context;
  readonly #stream: Stream;
  readonly #waiter: ClientProcess;
  readonly #started = new Set<string>();
  readonly #waiting = new Set<string>();
  readonly #outputs = new Map<string, unknown>();
  #isChecked = false;

  constructor(context: Context, waiter: ClientProcess) {
    [this.#context, this.#waiter] = [context, waiter];
    this.#stream = context.simulation.stream.fork("result workload");
  }

  async run(processes: readonly ClientProcess[]): Promise<void> {
    for (const id of keptIds) void this.#waiter.spawn(() => this.#waitThroughout(id));
    const calls = Array.from({ length: attempts }, (_, attempt) => {
      const process = this.#stream.pick(processes);
      return process.spawn(() =>
        this.#startAndWait(process, attempt).catch((error: unknown) => classifyFailure(this.#context, error)),
      );
    });
    await Promise.all(calls);
  }

  async findUnfinishedWork(auditor: ClientProcess): Promise<string | undefined> {
    const unfinished = this.#isChecked ? undefined : await this.#audit(auditor);
    if (unfinished !== undefined) return unfinished;
    this.#isChecked = true;
    try {
      for (const id of keptIds) await auditor.client.machine(workflow, id).delete();
      return undefined;
    } catch (error) {
      return `a delete ended as ${classifyFailure(this.#context, error)}`;
    }
  }

  async stop(): Promise<void> {
    this.#waiter.spawn(() => this.#waiter.client.close());
  }

  async #audit(auditor: ClientProcess): Promise<string | undefined> {
    const entries = await takeBackup(this.#context, auditor);
    if (entries === undefined) return "no backup succeeds";
    const entryOf = (id: string) => entries.find(({ key }) => key === `machine/workflow/${id}`);
    const log = JSON.parse(Buffer.from(entryOf("log")?.value ?? "[]").toString()) as string[];
    for (const id of keptIds) {
      if (log.indexOf(id) !== log.lastIndexOf(id))
        this.#context.report("a kept result is never replaced", "R37", `${id} ran twice`);
      if (log.includes(id) && entryOf(id) === undefined) return `the result of ${id} is lost`;
      if (entryOf(id) !== undefined && this.#waiting.has(id)) return `the waiter of ${id} has no result`;
    }
    const silent = [...this.#started].find((id) => !log.includes(id));
    if (silent !== undefined) return `the last message of ${silent} has not arrived`;
    const stored = briefIds.find((id) => entryOf(id) !== undefined);
    return stored && `${stored} has not expired`;
  }

  async #waitThroughout(id: string): Promise<void> {
    this.#waiting.add(id);
    try {
      await this.#awaitResult(this.#waiter, id, { timeoutMs: 86_400_000 });
      this.#waiting.delete(id);
    } catch (error) {
      if (!this.#isChecked) this.#context.report("a wait survives faults", "R37", String(error));
    }
  }

  async #startAndWait(process: ClientProcess, attempt: number): Promise<void> {
    const [context, stream] = [this.#context, this.#stream];
    await sleep(stream.between(1, 2_000));
    const id = stream.pick([...keptIds, ...briefIds]);
    const input = {
      attempt,
      keepResultMs: keptIds.includes(id) ? 86_400_000 : 1,
      by: stream.pick(["alarm", "message"]),
    };
    try {
      await process.client
        .machine(workflow.name, id)
        .execute("start", input, randomCallOptions(context, stream, process));
    } catch (error) {
      if (!(error instanceof QuorateError) || error.refusal?.code !== "INSTANCE_FINISHED") throw error;
      context.count("result kept from a repeated start");
    }
    this.#started.add(id);
    if (keptIds.includes(id)) await this.#awaitResult(process, id, randomCallOptions(context, stream, process));
  }

  async #awaitResult({ client }: ClientProcess, id: string, options: { readonly timeoutMs: number }): Promise<void> {
    const { output } = await client.machine(workflow, id).waitFor((_, { isFinal }) => isFinal, options);
    const first = this.#outputs.get(id) ?? output;
    this.#outputs.set(id, first);
    this.#context.count("result awaited");
    if (output !== first)
      this.#context.report("all waiters get the same result", "R37", JSON.stringify([id, first, output]));
  }
}
