import type { EffectHandler } from "@quorate/machine";
import { beforeEach, describe, expect, it } from "vitest";
import { createMachine, fromPromise } from "xstate";
import { HostedInstance } from "./hosted.test-support.ts";
import { normalizeSource } from "./identity.ts";
import { fromXState } from "./xstate.ts";

const ran: string[] = [];
beforeEach(() => void ran.splice(0));
const ship = () => ran.push("ship");
const refund = () => ran.push("refund");
const recordingClosure = (what: string) => () => ran.push(what);

function orderMachine(states: object, options: object = {}) {
  const chart = createMachine({ id: "order", initial: Object.keys(states)[0], states } as never);
  return fromXState(chart, { actions: "worker", effects: { retry: { attempts: 1 } }, ...options });
}

describe.each([
  ["action", (list: (() => unknown)[]) => ({ entry: list })],
  [
    "promise actor",
    (list: (() => unknown)[]) => ({ invoke: list.map((run) => ({ src: fromPromise(run as never), onError: {} })) }),
  ],
])("a pending effect for an inline %s", (_, stateOf) => {
  const startInstance = (list: (() => unknown)[]) =>
    new HostedInstance(orderMachine({ paid: stateOf(list) })).run("start");

  it.each([
    ["another function was inserted before it", [ship], { paid: stateOf([refund, ship]) }],
    ["its state was renamed", [ship], { settled: stateOf([ship]), paid: stateOf([refund]) }],
    [
      "a closure with the same source was added elsewhere",
      [recordingClosure("ship")],
      { paid: stateOf([recordingClosure("ship")]), b: stateOf([recordingClosure("refund")]) },
    ],
  ])("runs its own function after %s", async (_edit, before, after) => {
    await startInstance(before).runEffects(orderMachine(after));
    expect(ran).toEqual(["ship"]);
  });

  it("runs in the original order after two functions were swapped", async () => {
    await startInstance([ship, refund]).runEffects(orderMachine({ paid: stateOf([refund, ship]) }));
    expect(ran).toEqual(["ship", "refund"]);
  });

  it.each([
    ["was replaced", [ship], [refund]],
    ["was removed", [ship], []],
    [
      "cannot be distinguished from an inserted closure",
      [recordingClosure("ship")],
      [recordingClosure("refund"), recordingClosure("ship")],
    ],
  ])("fails if its function %s", async (_edit, before, after) => {
    await expect(startInstance(before).runEffects(orderMachine({ paid: stateOf(after) }))).rejects.toThrow(
      "was changed or removed",
    );
    expect(ran).toEqual([]);
  });

  it("runs the function at its original position if the matchInline option selects matching by position", async () => {
    const instance = new HostedInstance(orderMachine({ paid: stateOf([ship]) }, { matchInline: "position" })).run(
      "start",
    );
    expect([...instance.effects.values()][0]?.type).toMatch(/order\.paid:\w+:0$/);
    await instance.runEffects(orderMachine({ paid: stateOf([refund]) }));
    expect(ran).toEqual(["refund"]);
  });
});

it("an effect whose inline function is missing fails as retryable, except on the last attempt", async () => {
  const { effects } = new HostedInstance(orderMachine({ paid: { entry: ship } }, { effects: {} })).run("start");
  const handler = orderMachine({ paid: { entry: refund } }).handlers?.["xstate.inline"] as EffectHandler;
  const runAttempt = async (number: number) =>
    await handler(JSON.parse([...effects.values()][0]?.input ?? ""), { attempt: number } as never);
  await expect(runAttempt(4)).rejects.toMatchObject({ code: "CODE_CHANGED" });
  expect(await runAttempt(5)).toMatchObject([{ "quorate.failure": { code: "CODE_CHANGED" } }]);
});

it("the output of different compilers for one function is normalized to the same text", () => {
  const builds = [
    "async ({ context }          ) => { /* why */ await send('http://a', { rate }, 1_000, undefined) // later\n }",
    'async({context})=>{await (0, mail_1.send)("http://a",{rate:mail_1.rate},1e3,void 0);}',
    'async function ({ context }) { await (0,__vi_import_0__.send)("http://a", { rate: import_mail.rate }, 1000, void 0) }',
  ];
  expect(new Set(builds.map(normalizeSource)).size).toBe(1);
  const others = ["() => pay(cents)", "() => pay(-cents)", "() => pay2(cents)", "() => pay('//a')", "() => pay('//b')"];
  expect(new Set(others.map(normalizeSource)).size).toBe(others.length);
});
