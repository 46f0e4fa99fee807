import { hangMs } from "@quorate/harness/wait";
import { defineMachine, reject } from "@quorate/machine";
import type { TxnStep } from "@quorate/protos/codecs";
import { OperationError, type Replica } from "@quorate/replica";
import { describe, expect, it, vi } from "vitest";
import { runAsTransaction } from "../../store/idempotency/idempotency.ts";
import type { HostedMachine } from "../transitions/hosted-machine.ts";
import type { RequestContext } from "../../assembly/services.ts";
import { createCommandHandler } from "../../testing/commands.test-support.ts";
import { MemoryReplica, memoryNode } from "../../testing/memory-node.test-support.ts";
import { execute, readState } from "../instances/execute.ts";
import { transact } from "../../store/txn/txn.ts";

const order = defineMachine({
  name: "order",
  initial: [] as string[],
  transitions: {
    place: {
      apply: (state) => ({
        state,
        alarms: { late: { at: 4_000, transition: "expire" }, early: { at: 2_000, transition: "remind" } },
      }),
    },
    remind: {
      apply: (state) => ({ state: [...state, "remind"], alarms: { again: { at: 3_000, transition: "warn" } } }),
    },
    warn: { apply: (state) => ({ state: [...state, "warn"] }) },
    expire: { apply: (state) => ({ state: [...state, "expire"] }) },
    pay: { apply: (state) => (state.includes("expire") ? reject("EXPIRED") : { state: [...state, "pay"] }) },
    spin: { apply: (state) => ({ state, alarms: { spin: { at: 0, transition: "spin" } } }) },
  },
});
const expired = { reason: "REJECTED_BY_TRANSITION", metadata: { code: "EXPIRED" } };
const newDeadline = () => performance.now() + hangMs;
const paymentStep = (id: string) =>
  ({ kind: "execute", machine: "order", id, transition: "pay", inputJson: "" }) as const;
const txnOf = (success: readonly TxnStep[], preview = false) =>
  ({ kind: "txn", compare: [], success, failure: [], preview }) as const;
const run = (node: RequestContext, transition: string, id = "a") =>
  execute(node, { machine: "order", id, transition, input: undefined }, newDeadline());

/** A node whose timers never fire, with two orders that were placed at time 0. */
async function setUp(nowMs: number) {
  let time = 0;
  const replica = Object.assign(new MemoryReplica(), { time: () => time });
  const node = memoryNode(replica, { machines: new Map([[order.name, order]]) });
  for (const id of ["a", "b"]) await run(node, "place", id);
  time = nowMs;
  return { node, replica, state: async (id = "a") => (await readState(node, "order", id, newDeadline())).state };
}

/** Applies every command as the node to which it is forwarded would. */
function withForwarding(node: RequestContext, replica: MemoryReplica): RequestContext {
  const change: Replica["change"] = async (key, local, deadline, command) => {
    const remote = command && createCommandHandler(node.machines)(command.encode());
    if (command === undefined || remote === undefined) return await replica.change(key, local, deadline);
    const applied = await replica.change(key, remote, deadline);
    return { ...applied, output: command.decode(applied.output) };
  };
  return {
    ...node,
    replica: () =>
      Object.assign(Object.create(replica) as Replica, {
        change,
        read: replica.read.bind(replica),
        status: replica.status.bind(replica),
      }),
  };
}

describe.each<[string, (node: RequestContext, replica: MemoryReplica) => Promise<unknown>]>([
  ["a transition", (node) => run(node, "pay")],
  ["a forwarded transition", (node, replica) => run(withForwarding(node, replica), "pay")],
  ["a transaction", (node) => transact(node, txnOf([paymentStep("a"), paymentStep("b")]), newDeadline())],
  ["a preview", (node) => transact(node, txnOf([paymentStep("a")], true), newDeadline())],
  [
    "a transition with an idempotency key",
    (node) => runAsTransaction(node, paymentStep("a"), { idempotencyKey: "key" }, newDeadline()),
  ],
])("R76: %s", (_, pay) => {
  it("runs after all due alarms, including those that they set", async () => {
    const { node, replica, state } = await setUp(8_000);
    await expect(pay(node, replica)).rejects.toMatchObject(expired);
    expect(await state()).toEqual(["remind", "warn", "expire"]);
  });

  it("fires no alarm early", async () => {
    const { node, replica, state } = await setUp(1_999);
    await pay(node, replica);
    expect(await state()).not.toContain("remind");
  });
});

it("concurrent transitions fire each due alarm only once", async () => {
  const { node, state } = await setUp(3_500);
  await Promise.all([1, 2, 3].map(() => run(node, "pay")));
  expect(await state()).toEqual(["remind", "warn", "pay", "pay", "pay"]);
});

it("a transaction evaluates its comparisons after the due alarms have fired", async () => {
  const { node } = await setUp(8_000);
  const { revision = "" } = await readState(node, "order", "a", newDeadline());
  const target = { kind: "revision", revision } as const;
  const compare = [{ key: "", machine: "order", id: "a", result: "EQUAL", target }] as const;
  const txn = { ...txnOf([{ kind: "put", key: "shipped", value: new Uint8Array() }]), compare };
  expect(await transact(node, txn, newDeadline())).toMatchObject({ succeeded: false });
});

it("an alarm that is always due is not overtaken", async () => {
  const { node, state } = await setUp(0);
  await run(node, "spin");
  const message = expect.stringContaining("keeps setting alarms that are already due");
  await expect(run(node, "pay")).rejects.toMatchObject({ reason: "OVERLOADED", outcome: "not-applied", message });
  expect(await state()).toEqual([]);
});

it("an alarm that needs another version of the code is not overtaken", async () => {
  const { node, state } = await setUp(8_000);
  const machine = node.machines.get("order") as HostedMachine;
  const check: HostedMachine["check"] = async (id, transition, input) =>
    transition === "pay" ? await machine.check(id, transition, input) : { kind: "unknown-transition", known: [] };
  const other = { ...node, machines: new Map([["order", { ...machine, fingerprint: "other", check }]]) };
  const refusal = { reason: "MACHINE_OUTDATED", outcome: "not-applied", metadata: { alarm: "early" } };
  await expect(run(other, "pay")).rejects.toMatchObject(refusal);
  expect(await state()).toEqual([]);
});

it("a transition is not applied if the outcome of its due alarm is unknown", async () => {
  const { node, replica, state } = await setUp(8_000);
  const change = replica.change.bind(replica);
  vi.spyOn(replica, "change")
    .mockImplementationOnce(change)
    .mockRejectedValueOnce(new OperationError("OUTCOME_UNKNOWN", "unknown", "no answer"));
  await expect(run(node, "pay")).rejects.toMatchObject({ reason: "OVERLOADED", outcome: "not-applied" });
  expect(await state()).toEqual([]);
});
