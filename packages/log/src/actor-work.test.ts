import { defineMachine, message } from "@quorate/machine";
import { expect, it } from "vitest";
import { logMachine } from "./machine.ts";
import { FakeCluster } from "./fake-cluster.test-support.ts";

const order = defineMachine({
  name: "order",
  initial: "",
  transitions: {
    name: { apply: (_state, _, { machine, id }) => ({ state: `${machine}/${id}` }) },
    send: { apply: () => ({ state: "sent", send: [message("article", "a", "restock")] }) },
    mail: { apply: () => ({ state: "mailing", effects: { mail: { type: "email" } } }) },
    forget: { apply: () => ({ delete: true }) },
    expire: { internal: true, apply: () => ({ state: "expired" }) },
  },
});

it("logMachine passes the instance ID to a transition, also on replay", async () => {
  const cluster = new FakeCluster();
  await logMachine(cluster.client(), order, "a").execute("name");
  expect((await logMachine(cluster.client(), order, "a").get()).state).toBe("order/a");
});

it.each([
  ["send", "TRANSITION_FAILED", "it sends a message"],
  ["mail", "TRANSITION_FAILED", 'it starts the effect "mail"'],
  ["forget", "TRANSITION_FAILED", "it deletes its instance"],
  ["expire", "UNKNOWN_TRANSITION", "is internal"],
])(
  "logMachine rejects the unsupported or internal transition %s and appends nothing",
  async (transition, reason, text) => {
    const machine = logMachine(new FakeCluster().client(), order, "a");
    const error = { reason, message: expect.stringContaining(text) };
    await expect(machine.execute(transition as "send")).rejects.toMatchObject(error);
    expect(await machine.get()).toMatchObject({ state: "", version: 0 });
  },
);
