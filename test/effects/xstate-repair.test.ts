import { replay, testCluster } from "@quorate/testing";
import { fromXState } from "@quorate/xstate";
import { expect, it } from "vitest";
import { createMachine, fromPromise } from "xstate";

const chart = createMachine({
  id: "order",
  context: { cents: 1 },
  initial: "created",
  states: {
    created: { after: { 60_000: "charging" } },
    charging: { invoke: { src: fromPromise(async () => "paid"), onDone: "paid", onError: "unpaid" } },
    paid: {},
    unpaid: {},
  },
});
const order = fromXState(chart, { history: true });

it("repairs an XState instance, and replays its history", async () => {
  await using cluster = await testCluster({ machines: [order] });
  const { instances } = cluster.client;
  await cluster.client.machine(order, "1").execute("start", undefined);
  const { state, revision = "" } = await instances.describe(order, "1");
  const replace = (next: unknown) => instances.replaceState("order", "1", next, { ifRevision: revision });
  await expect(replace({ value: "paid" })).rejects.toThrow("isStarted");
  await expect(replace({ ...state, value: "nowhere" })).rejects.toThrow("nowhere");
  await expect(replace({ ...state, value: "paid" })).rejects.toThrow("nothing in it awaits");
  await replace({ ...state, context: { cents: 2 } });
  await cluster.advance("2m");
  await expect(instances.cancelEffect(order, "1", "charge")).rejects.toThrow(
    'its effects include "order.charging:invoke',
  );
  await instances.cancelEffect(order, "1", "x:1");
  const replayed = replay(order, await instances.history(order, "1"));
  expect(replayed).toMatchObject({ difference: undefined, state: { value: "unpaid", context: { cents: 2 } } });
});
