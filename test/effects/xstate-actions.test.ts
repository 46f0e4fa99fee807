import { defineMachine, message } from "@quorate/machine";
import { testCluster } from "@quorate/testing";
import { fromXState } from "@quorate/xstate";
import { expect, it } from "vitest";
import { setup } from "xstate";

it("a worker runs the actions of a message and of a delay, and a caller receives those of its event", async () => {
  const ran: string[] = [];
  const chart = setup({ actions: { note: ({ event }) => void ran.push(event.type) } }).createMachine({
    id: "hold",
    after: { 60_000: { actions: "note" } },
    on: { PING: { actions: "note" } },
  });
  const hold = fromXState(chart);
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
  expect([output.actions, ran]).toEqual([[{ type: "note" }], ["PING", "xstate.after.60000.hold"]]);
});
