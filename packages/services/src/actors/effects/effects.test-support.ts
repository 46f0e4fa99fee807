import { type AnyMachine, type Effect, defineMachine, reject } from "@quorate/machine";
import { services } from "@quorate/protos/codecs";
import { z } from "zod";
import { system } from "../../store/auth/caller.ts";
import { withCaller } from "../../store/auth/context.ts";
import { listFailures } from "../failures/list.ts";
import { execute, readState } from "../instances/execute.ts";
import { callUnary } from "../../cluster/standby/unary.ts";
import { StandbyCluster } from "../../testing/standby-cluster.test-support.ts";
import type { VirtualClusterOptions } from "../../testing/virtual-cluster.test-support.ts";
import { inlineMachines } from "../transitions/inline.ts";
import { type PendingEffect, parseTag } from "../transitions/tag.ts";

const work = z.object({ effects: z.any().optional(), alarms: z.any().optional() });

/** Starts the effects and alarms that it is given, and records the results in its state. */
export const job: AnyMachine = defineMachine({
  name: "job",
  initial: [] as unknown[],
  transitions: {
    start: { input: work, apply: (state, input) => ({ ...input, state }) },
    note: { internal: true, input: z.unknown(), apply: (state, input) => ({ state: [...state, input] }) },
    meta: { internal: true, apply: (state, _, { effect }) => ({ state: [...state, effect?.name, effect?.meta] }) },
    ignore: { internal: true, apply: (state) => ({ state }) },
    refuse: { internal: true, apply: () => reject("NO") },
    remove: { apply: () => ({ delete: true }) },
  },
});

type Claimed = ReturnType<typeof services.Effect.Poll.responseDeserialize>["effects"][number];
type Polled = { readonly effects: readonly Claimed[]; readonly cancelled: readonly string[] };

/** The voters a, b and c in virtual time, with the machine `job` and the calls of a worker. */
export class JobCluster {
  /** The token of the worker's calls. */
  token: string | undefined;
  readonly nodes: StandbyCluster;

  constructor(nodes: StandbyCluster) {
    this.nodes = nodes;
  }

  static async start(options: VirtualClusterOptions = {}): Promise<JobCluster> {
    return new JobCluster(
      await StandbyCluster.of(["a", "b", "c"], { ...options, optionsOf: () => ({ machines: inlineMachines([job]) }) }),
    );
  }

  now(): number {
    return this.nodes.cluster.now();
  }

  sleep(ms: number): Promise<void> {
    return this.nodes.cluster.sleep(ms);
  }

  /** Starts or cancels effects of the type `mail`. By default their results are appended to the instance's state. */
  async startEffects(
    id: string,
    effects: Record<string, Partial<Effect> | null>,
    via = "a",
    alarms?: object,
  ): Promise<void> {
    const filled = Object.entries(effects).map(([name, effect]) => [
      name,
      effect && { type: "mail", onDone: "note", onError: "note", ...effect },
    ]);
    const inputJson = JSON.stringify({ effects: Object.fromEntries(filled), alarms });
    await this.nodes.call(
      via,
      services.Machine.Execute,
      { machine: "job", id, transition: "start", inputJson },
      this.token,
    );
  }

  async remove(id: string): Promise<void> {
    await execute(this.nodes.node("a"), { machine: "job", id, transition: "remove", input: undefined }, Infinity);
  }

  poll(via: string, request: object = {}): Promise<Polled> {
    const metadata = this.token === undefined ? {} : { authorization: `Bearer ${this.token}` };
    const filled = { machine: "job", types: ["mail"], limit: 10, waitMs: 20_000, ...request };
    return callUnary(this.nodes.connectionTo(via), services.Effect.Poll, filled, 60_000, metadata).response;
  }

  /** Claims one effect. */
  async claimOne(via = "a", request: object = {}): Promise<Claimed> {
    const [effect] = (await this.poll(via, { limit: 1, ...request })).effects;
    if (effect === undefined) throw new Error("the poll returned no effect");
    return effect;
  }

  async complete(via: string, { id, effectId, claim }: Claimed, output?: unknown): Promise<boolean> {
    const request = { machine: "job", id, effectId, claim, outputJson: JSON.stringify(output) ?? "" };
    return (await this.nodes.call(via, services.Effect.Complete, request, this.token)).accepted;
  }

  async fail(via: string, { id, claim }: Claimed, more: object = {}): Promise<boolean> {
    const request = { machine: "job", id, claim, message: "it broke", ...more };
    return (await this.nodes.call(via, services.Effect.Fail, request, this.token)).accepted;
  }

  async state(id: string): Promise<unknown> {
    return (await readState(this.nodes.node("a"), "job", id, Infinity)).state;
  }

  async pendingEffects(id: string): Promise<readonly PendingEffect[]> {
    return parseTag((await this.nodes.node("a").replica().read(`machine/job/${id}`, Infinity))?.tag).effects ?? [];
  }

  async failureCauses(): Promise<readonly object[]> {
    const node = withCaller(this.nodes.node("a"), system);
    const query = { machine: "", id: "", kind: "", after: "", limit: 0 };
    return (await listFailures(node, query, node.clock.now() + 5_000)).entries.map(({ cause }) => cause);
  }
}
