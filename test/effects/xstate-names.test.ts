import { replay, testCluster } from "@quorate/testing";
import { fromXState } from "@quorate/xstate";
import { expect, it } from "vitest";
import { createMachine, fromPromise, setup } from "xstate";

const promise = () => fromPromise(async () => 1);
const chart = setup({ actors: { charge: promise(), notify: promise() } }).createMachine({
  id: "order",
  initial: "open",
  states: {
    open: { on: { PAY: "paying" } },
    paying: {
      invoke: [{ src: "charge" }, { src: "notify" }, { src: "notify" }, { id: "audit", src: promise() as never }],
    },
  },
});
const order = fromXState(chart, { history: true, effects: { retry: { delayMs: 60_000, maxDelayMs: 60_000 } } });

it("lists and repairs the effects of an XState instance under the names of its chart", async () => {
  await using cluster = await testCluster({ machines: [order] });
  const { client } = cluster;
  client.work("order", { charge: () => Promise.reject(new Error("down")) }, { onError: () => {} });
  await client.machine(order, "1").execute("send", { type: "PAY" });
  await cluster.advance("1s");
  const names = (await client.pending(order, "1")).effects.map(({ name }) => name);
  expect(names).toEqual(["charge", "notify@x:2", "notify@x:3", "order.paying:invoke:audit"]);
  expect((await client.instances.list({ condition: "retrying" }).next()).value).toMatchObject({ effect: "charge" });
  await expect(client.instances.cancelEffect(order, "1", "notify")).rejects.toThrow('"notify@x:2"');
  for (const name of names) await client.instances.cancelEffect(order, "1", name);
  const { value: failure } = await client.failures.list().next();
  expect(failure).toMatchObject({ name: "charge", code: "EFFECT_CANCELLED" });
  expect(failure).not.toHaveProperty("transition");

  const history = await client.instances.history(order, "1");
  expect(history.entries.slice(0, 3).map(({ display }) => display)).toMatchObject([
    { transition: "PAY", work: [{ name: "charge" }, { name: "notify" }, { name: "notify" }, { name: names[3] }] },
    { transition: "cancel-effect", source: "charge" },
    { transition: "failure", source: "charge" },
  ]);
  expect(replay(order, history)).toMatchObject({ difference: undefined, unchecked: [] });
});

it("names the failure of an inline actor although its input is redacted", async () => {
  const inline = createMachine({
    id: "job",
    initial: "open",
    states: { open: { on: { PAY: "paying" } }, paying: { invoke: { src: promise() } } },
  });
  const redacted = fromXState(inline, { history: { redact: ["code"] } });
  await using cluster = await testCluster({ machines: [redacted] });
  const [{ client }, name] = [cluster, "job.paying:invoke:0"];
  await client.machine(redacted, "1").execute("send", { type: "PAY" });
  await client.instances.cancelEffect(redacted, "1", name);
  expect((await client.failures.list().next()).value).toMatchObject({ name });
});
