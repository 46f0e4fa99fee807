import { type AnyMachine, defineMachine, reject, runTransition } from "@quorate/machine";
import { expect, onTestFinished, vi } from "vitest";
import { z } from "zod";
import type { ServicesOptions } from "../../assembly/services.ts";
import { silentLog } from "../../testing/platform.test-support.ts";
import { type StoredFailure, decodeFailure, failurePrefix } from "../failures/content.ts";
import { execute, readState } from "../instances/execute.ts";
import { VirtualCluster, type VirtualClusterOptions } from "../../testing/virtual-cluster.test-support.ts";
import { type Run, remoteChange } from "../transitions/evaluation.ts";
import type { HostedMachine, Machines } from "../transitions/hosted-machine.ts";
import { inlineMachines } from "../transitions/inline.ts";
import { momentOf } from "../transitions/job.ts";
import type { RunnerResult } from "../transitions/transition-result.ts";

/** What an actor does with one call. */
export interface Script {
  /** Appended to the state. */
  readonly note?: string;
  readonly send?: readonly (readonly [id: string, script: Script, times?: number])[];
  readonly reject?: string;
  readonly delete?: true;
  readonly alarm?: readonly [afterMs: number, script: Script];
  /**
   * Sends this script to each of these instances, with the hop count decremented. `ID` in an id stands for the sender's
   * id; `OTHER` alternates between x and y.
   */
  readonly forward?: readonly [hops: number, ...ids: string[]];
}

const messageTo = (id: string, input: Script) => ({ machine: "actor", id, transition: "run", input });

/** A machine that does what its input says. Its state is the list of notes. */
export const actor: AnyMachine = defineMachine({
  name: "actor",
  initial: [] as string[],
  transitions: {
    run: {
      input: z.unknown(),
      apply: (state, input, { id }) => {
        const script = input as Script;
        if (script.reject !== undefined) reject(script.reject);
        const [hops = 0, ...ids] = script.forward ?? [];
        const send = [
          ...(script.send ?? []).flatMap(([to, each, times = 1]) =>
            Array.from({ length: times }, () => messageTo(to, each)),
          ),
          ...(hops === 0
            ? []
            : ids.map((to) =>
                messageTo(to === "OTHER" ? (id === "x" ? "y" : "x") : to.replace("ID", id), {
                  ...script,
                  forward: [hops - 1, ...ids],
                }),
              )),
        ];
        const [afterMs, later] = script.alarm ?? [];
        return {
          state: script.note === undefined ? state : [...state, script.note],
          ...(send.length > 0 && { send }),
          ...(script.delete && { delete: true }),
          ...(afterMs !== undefined && { alarms: { next: { afterMs, transition: "run", input: later } } }),
        } as never;
      },
    },
  },
});

/** Called before a runner evaluates a batch. It may delay the batch, or replace its results. */
export type Intercept = (id: string, inputs: readonly Script[]) => Promise<readonly RunnerResult[] | void> | void;

/** The actor, evaluated asynchronously and in batches as in a sandbox. */
export function sandboxedActor(intercept: Intercept = () => {}): Machines {
  const inline = inlineMachines([actor]).get("actor") as HostedMachine;
  const runOn =
    (id: string): Run =>
    async (start, steps) => {
      const replaced = await intercept(
        id,
        steps.map(([, input]) => JSON.parse(input ?? "{}") as Script),
      );
      let { state } = start;
      return (
        replaced ??
        steps.map((step) => {
          const moment = momentOf(step, id);
          const result = runTransition(actor, step[0], state, step[1] ?? undefined, moment, 1);
          if (result.kind === "applied") state = result.isDeleted === true ? undefined : (result.state ?? state);
          return result;
        })
      );
    };
  const change: HostedMachine["change"] = (id, step, host) =>
    remoteChange({ ...inline, run: runOn(id), isForwarded: false }, step, host);
  return new Map([["actor", { ...inline, change }]]);
}

/** A cluster of actors in virtual time. Calls go to `via`. */
export class ActorCluster {
  readonly cluster: VirtualCluster;
  via = "a";

  private constructor(cluster: VirtualCluster) {
    this.cluster = cluster;
  }

  static async start(
    names: readonly [string, ...string[]],
    optionsOf: (name: string) => Partial<ServicesOptions> = () => ({}),
    options: VirtualClusterOptions = {},
  ): Promise<ActorCluster> {
    const error = vi.fn<(...entry: unknown[]) => void>();
    onTestFinished(() => expect(error).not.toHaveBeenCalledWith(expect.anything(), expect.stringMatching(/deliver/)));
    const nodeOptionsOf = (name: string) => ({
      machines: sandboxedActor(),
      log: { ...silentLog, error },
      ...optionsOf(name),
    });
    return new ActorCluster(await VirtualCluster.of(names, { ...options, optionsOf: nodeOptionsOf }));
  }

  async run(id: string, input: Script, via = this.via): Promise<void> {
    const node = this.cluster.node(via);
    await execute(node, { machine: "actor", id, transition: "run", input }, node.clock.now() + 5_000);
  }

  async readNotes(id: string): Promise<readonly string[]> {
    const node = this.cluster.node(this.via);
    return (await readState(node, "actor", id, node.clock.now() + 5_000)).state as string[];
  }

  /** Resolves with the notes of an instance once there are this many. */
  async waitForNotes(id: string, count: number): Promise<readonly string[]> {
    await this.cluster.waitUntil(async () => (await this.readNotes(id)).length >= count);
    return await this.readNotes(id);
  }

  /** Resolves when none of these nodes knows of an undelivered message. */
  async waitUntilDelivered(...names: string[]): Promise<void> {
    await this.cluster.sleep(20);
    await this.cluster.waitUntil(() =>
      names.every((name) => this.cluster.node(name).workCounters.countMessages() === 0),
    );
  }

  async failures(): Promise<readonly StoredFailure[]> {
    const query = { prefix: failurePrefix, after: undefined, entriesMax: 1_000 };
    const { registers } = await this.cluster.node(this.via).replica().inspect(query);
    return registers.flatMap(({ payload }) => (payload === undefined ? [] : [decodeFailure(payload)]));
  }
}
