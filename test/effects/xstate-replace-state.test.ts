import { testCluster } from "@quorate/testing";
import { fromXState } from "@quorate/xstate";
import { expect, it, onTestFinished } from "vitest";
import { createMachine, fromPromise } from "xstate";

const order = fromXState(
  createMachine({
    id: "order",
    context: { cents: 1 },
    initial: "idle",
    on: { charge: ".charging", reset: ".idle" },
    states: {
      idle: {},
      charging: { invoke: { id: "charge", src: fromPromise(async () => "paid"), onDone: "closed" } },
      delegating: { invoke: { src: createMachine({}) } },
      waiting: { after: { 1_000: "idle" } },
      deciding: { always: { guard: ({ context }) => context["cents"] > 0, target: "idle" } },
      packing: { initial: "open", states: { open: {}, sealed: { type: "final" } }, onDone: "idle" },
      closed: { type: "final" },
    },
  }),
);

const log = { debug() {}, info() {}, warn() {}, error() {} };

async function start() {
  const cluster = await testCluster({ machines: [order], nodes: 1, log });
  onTestFinished(() => cluster.close());
  const { instances } = cluster.client;
  const handle = cluster.client.machine(order, "1");
  await handle.execute("start", undefined);
  const replace = async (fields: object) => {
    const { state, revision = "" } = await instances.describe(order, "1");
    return await instances.replaceState("order", "1", { ...state, ...fields }, { ifRevision: revision });
  };
  return { instances, handle, replace };
}

it.each([
  [{ value: "charging" }, "the actor that the state order.charging invokes"],
  [{ value: "delegating" }, "the actor that the state order.delegating invokes"],
  [{ value: "waiting" }, "the timer xstate.after.1000.order.waiting"],
  [{ value: "deciding" }, "the eventless transition from the state order.deciding"],
  [{ value: { packing: "sealed" } }, "complete order.packing"],
  [{ value: "closed" }, "complete order,"],
  [{ value: "charging", status: "error" }, '"status" is "error"'],
])("refuses the state %j, which would never move", async (fields, cause) => {
  await expect((await start()).replace(fields)).rejects.toThrow(cause);
});

it.each([
  { value: { packing: "open" } },
  { value: "deciding", context: { cents: 0 } },
  { value: "closed", status: "done" },
])("accepts the state %j, which needs no work", async (fields) => {
  expect(await (await start()).replace(fields)).toMatchObject({ changed: true });
});

it("edits the context beside a running or failed promise, but refuses a snapshot whose promise has ended", async () => {
  const { instances, handle, replace } = await start();
  await handle.execute("send", { type: "charge" });
  const { state: charging } = await handle.get();
  await replace({ context: { cents: 2 } });
  await instances.cancelEffect(order, "1", "x:1");
  expect(await instances.describe(order, "1")).toMatchObject({ state: { value: "charging" }, effects: [] });
  await replace({ context: { cents: 3 } });
  await handle.execute("send", { type: "reset" });
  await expect(replace(charging)).rejects.toThrow('nothing would start the promise actor "charge"');
});
