import { defineMachine, message } from "@quorate/machine";
import { testCluster } from "@quorate/testing";
import { fromXState } from "@quorate/xstate";
import { expect, it, vi } from "vitest";
import { createMachine, setup } from "xstate";

it.each([
  [undefined, [], ["PING", "PING", "xstate.after.60000.hold"]],
  ["return", [{ type: "note" }], ["PING", "xstate.after.60000.hold"]],
] as const)("with actions: %s, a worker runs each action that no caller receives", async (actions, returned, run) => {
  const ran: string[] = [];
  const chart = setup({ actions: { note: ({ event }) => void ran.push(event.type) } }).createMachine({
    id: "hold",
    after: { 60_000: { actions: "note" } },
    on: { PING: { actions: "note" } },
  });
  const hold = fromXState(chart, { actions });
  const sender = defineMachine({
    name: "sender",
    initial: 0,
    transitions: { go: { apply: (state) => ({ state, send: [message(hold, "1", "send", { type: "PING" })] }) } },
  });
  await using cluster = await testCluster({ machines: [hold, sender] });
  const { client } = cluster;
  client.work(hold);
  const { output } = await client.machine(hold, "1").execute("send", { type: "PING" });
  await client.machine(sender, "1").execute("go");
  await cluster.advance("2m");
  expect([output.actions, ran]).toEqual([returned, run]);
});

it("a worker refuses a handler that no action would call, and its advice works", async () => {
  const chart = createMachine({ id: "shop", on: { BUY: { actions: "ship" } } });
  const [bare, shop] = [fromXState(chart), fromXState(chart.provide({ actions: { ship: () => undefined } }))];
  await using cluster = await testCluster({ machines: [shop] });
  const { client } = cluster;
  const ship = vi.fn<() => void>();
  expect(() => client.work(bare, { ship })).toThrow('implement the action "ship"');
  expect(() => client.work(bare, { "action:ship": ship })).toThrow('implement the action "ship"');
  expect(() => client.work(shop, { ship })).toThrow('name it "action:ship"');
  client.work(shop, { "action:ship": ship });
  await client.machine(shop, "1").execute("send", { type: "BUY" });
  await cluster.advance("1s");
  expect(ship).toHaveBeenCalledOnce();
});
