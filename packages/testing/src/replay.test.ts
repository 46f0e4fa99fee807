import { type InstanceHistory, defineMachine, reject } from "@quorate/machine";
import { beforeAll, expect, it } from "vitest";
import { z } from "zod";
import { testCluster } from "./cluster.ts";
import { replay } from "./replay.ts";

function defineInvoice({ fee = 0, type = "charge", limit = 1_000 } = {}) {
  return defineMachine({
    name: "invoice",
    history: { redact: ["card"] },
    initial: { cents: 0, code: 0, receipt: "" },
    transitions: {
      add: {
        input: z.number().transform((euros) => 100 * euros),
        apply: (state, cents, { now, random }) =>
          cents > limit
            ? reject("TOO_MUCH")
            : { state: { ...state, cents: state.cents + cents + fee, code: now + random() } },
      },
      pay: {
        input: z.object({ card: z.string() }),
        apply: (state, _, { machine, id }) => ({ state, send: [{ machine, id, transition: "charge" }] }),
      },
      charge: { apply: (state) => ({ state, effects: { charge: { type, onDone: "paid", meta: "r" } } }) },
      paid: {
        input: z.string(),
        apply: (state, number, { effect }) => ({
          state: { ...state, receipt: `${effect?.meta as string}${number}` },
          alarms: { check: { transition: "check", afterMs: 10 } },
        }),
      },
      check: { apply: (state) => ({ state }) },
    },
  });
}

const invoice = defineInvoice();
let history: InstanceHistory;
let stored: unknown;

beforeAll(async () => {
  await using cluster = await testCluster({ machines: [invoice] });
  const one = cluster.client.machine(invoice, "1");
  cluster.client.work("invoice", { charge: () => "7" });
  for (const euros of [1, 2]) await one.execute("add", euros);
  await cluster.client.instances.pause(invoice, "1");
  await one.execute("pay", { card: "4242" });
  await cluster.advance("1m");
  await cluster.client.instances.resume(invoice, "1");
  await cluster.advance("1m");
  history = JSON.parse(JSON.stringify(await cluster.client.instances.history(invoice, "1")));
  stored = (await cluster.client.instances.describe(invoice, "1")).state;
});

it("reproduces the stored state from the entries of every cause", () => {
  const { steps, state, difference } = replay(invoice, history);
  expect([state, difference]).toEqual([stored, undefined]);
  expect(steps[5]?.result).toMatchObject({ effects: { charge: { onDone: "paid" } } });
  expect(steps.map(({ entry, skipped }) => [entry.transition, entry.cause, entry.source ?? skipped])).toEqual([
    ["add", "user", undefined],
    ["add", "user", undefined],
    ["pause", "repair", "repair"],
    ["pay", "user", "input-omitted"],
    ["resume", "repair", "repair"],
    ["charge", "message", "invoice/1"],
    ["paid", "effect", "charge"],
    ["check", "alarm", "check"],
  ]);
});

it.each([
  [{ fee: 1 }, "step 1 (add): state.cents is 101, but the history has 100"],
  [{ limit: 100 }, "step 2 (add): rejected: TOO_MUCH"],
  [{ type: "debit" }, 'step 6 (charge): work[0].target is "debit", but the history has "charge"'],
])("names the first step that differs with %j", (change, message) => {
  expect(replay(defineInvoice(change), history).difference?.message).toBe(message);
});

it("runs a redacted step with a given input", () => {
  expect(replay(defineInvoice({ fee: 1 }), history, { inputs: { 4: { card: "0" } } }).state?.cents).toBe(302);
});

it("migrates the recorded states for a later version", () => {
  const migrate = (state: object) => ({ ...state, currency: "EUR" });
  const next = { ...invoice, version: 2, initial: migrate(invoice.initial), migrate };
  expect(replay(next, history)).toMatchObject({ difference: undefined, state: { receipt: "r7", currency: "EUR" } });
});

it("rejects a history with which a test would check nothing", () => {
  expect(() => replay(invoice, { ...history, entries: [] })).toThrow("the history is empty");
  const redacted = { ...history, start: history.entries[2]?.state, entries: history.entries.slice(3, 5) };
  expect(() => replay(invoice, redacted)).toThrow("input of step 4 (pay)");
  expect(() => replay(invoice, { ...history, machine: "order" })).toThrow("got order");
  expect(() => replay(invoice, JSON.stringify(history) as never)).toThrow("parsed output");
});

it("compares the work of a step whose resulting state was not kept", () => {
  const { state: start, ...entry } = history.entries.find(({ transition }) => transition === "charge")!;
  const partial = { ...history, start, entries: [entry] };
  expect(replay(invoice, partial)).toMatchObject({ difference: undefined, unchecked: [{ transition: "charge" }] });
  expect(replay(defineInvoice({ type: "refund" }), partial).difference?.message).toContain("refund");
});
