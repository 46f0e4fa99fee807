import type { AnyMachine } from "@quorate/machine";
import { testCluster } from "@quorate/testing";
import { fromXState } from "@quorate/xstate";
import { expect, it, onTestFinished } from "vitest";
import { createMachine, fromPromise, raise } from "xstate";

const open = {
  initial: "unpaid",
  states: { unpaid: {} },
  entry: raise({ type: "remind" }, { delay: 3_600_000 }),
  on: { remind: "closed" },
  after: { 7_200_000: "closed" },
  invoke: { src: fromPromise(async () => 1), onDone: "closed" },
};

function order(states: object, migratedValue?: string): AnyMachine {
  const chart = createMachine({
    id: "order",
    initial: Object.keys(states)[0],
    states: { ...states, closed: {} },
  } as never);
  const migrate = (state: object) => ({ ...state, value: migratedValue });
  return fromXState(chart, migratedValue === undefined ? {} : ({ version: 2, migrate } as never));
}

async function startOrder() {
  const cluster = await testCluster({ machines: [order({ open })] });
  onTestFinished(() => cluster.close());
  const instance = cluster.client.machine("order", "a");
  await instance.execute("start");
  return { cluster, instance };
}

it.each([
  ["a renamed state", order({ pending: open }), "state", "open"],
  ["a renamed nested state", order({ open: { ...open, initial: "due", states: { due: {} } } }), "state", "unpaid"],
  ["a migration to an unknown state", order({ open }, "missing"), "state", "missing"],
  ["a removed delay", order({ open: { ...open, after: {} } }), "alarm", "matches no delay"],
  ["a delayed event without a transition", order({ open: { ...open, on: {} } }), "alarm", "remind"],
  ["a removed invoke", order({ open: { ...open, invoke: [] } }), "effect", "no active state invokes"],
])("the check of new code lists %s", async (_, edited, kind, message) => {
  const { cluster } = await startOrder();
  expect(await cluster.check([edited])).toMatchObject([{ id: "a", kind, message: expect.stringContaining(message) }]);
});

it("the check of new code accepts a changed delay and a migrated rename", async () => {
  const { cluster } = await startOrder();
  for (const edited of [
    order({ open }),
    order({ open: { ...open, after: { 5: "closed" } } }),
    order({ pending: open }, "pending"),
  ]) {
    expect(await cluster.check([edited])).toEqual([]);
  }
});

it.each(["reload", "deploy"] as const)("an open waitFor resolves with the state that a %s migrates", async (method) => {
  const { cluster, instance } = await startOrder();
  const seen: unknown[] = [];
  const waiting = instance.waitFor(
    (state) => {
      seen.push((state as { value: unknown }).value);
      return seen.at(-1) === "pending";
    },
    { timeoutMs: 600_000 },
  );
  await cluster.advance("1s");
  await cluster[method]([order({ pending: open }, "pending")]);
  await cluster.advance("10s");
  expect(seen).toEqual([{ open: "unpaid" }, "pending"]);
  await waiting;
});
