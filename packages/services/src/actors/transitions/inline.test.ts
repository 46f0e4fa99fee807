import { defineMachine, typed } from "@quorate/machine";
import { expect, it } from "vitest";
import { inlineChange, inlineMachines } from "./inline.ts";
import { stepOf } from "./job.ts";

const machine = defineMachine({
  name: "sum",
  version: 2,
  initial: { total: 0 },
  migrate: (state) => ({ total: state as number }),
  transitions: { add: { apply: ({ total }) => ({ state: { total: total + 1 }, output: total + 1 }) } },
});
const registerWith = (state: string, tag?: string) => ({ payload: Buffer.from(state), revision: "r", version: 1, tag });
const add = inlineChange(machine, stepOf("add", undefined, { now: 1, seed: 1 }));

it("R30: an in-process machine migrates a state that an earlier version wrote, and does not change one that a newer version wrote", () => {
  const second = { kind: "write", payload: Buffer.from('{"total":6}'), tag: '{"version":2}' };
  expect(add(registerWith("5"))).toMatchObject(second);
  expect(add(registerWith('{"total":5}', '{"version":2}'))).toMatchObject(second);
  expect(add(registerWith('{"items":[]}', '{"version":3}'))).toMatchObject({
    kind: "keep",
    output: { isOutdated: true },
  });
});

it("an in-process transition is rejected instead of throwing if the migrate function throws", async () => {
  const migrate = (): never => {
    throw new Error("no such field");
  };
  const hosted = inlineMachines([{ ...machine, migrate }]).get("sum");
  await expect(hosted?.migrated("a", { state: "5", version: 1 })).resolves.toMatchObject({
    kind: "rejected",
    isMistake: true,
  });
});

it("an in-process transition is rejected if it exceeds the limit on the number or size of alarms", () => {
  const setting = defineMachine({
    name: "alarms",
    initial: 0,
    transitions: {
      set: {
        input: typed<{ readonly type: string; readonly count: number; readonly length: number }>("request"),
        apply: (state, { count, length }) => ({
          state,
          alarms: Object.fromEntries(
            Array.from({ length: count }, (_, index) => [
              `${index}`,
              { at: 1, transition: "set", input: JSON.parse(`"${"x".repeat(length)}"`) as unknown },
            ]),
          ),
        }),
      },
    },
  });
  const setAlarms = (count: number, length: number) =>
    inlineChange(setting, stepOf("set", JSON.stringify({ type: "", count, length }), { now: 1, seed: 1 }))(undefined);
  expect(setAlarms(100, 500)).toMatchObject({ kind: "write" });
  expect(setAlarms(101, 1)).toMatchObject({
    kind: "keep",
    output: { isMistake: true, message: expect.stringContaining("101 alarms") },
  });
  expect(setAlarms(1, 100_000)).toMatchObject({
    kind: "keep",
    output: { isMistake: true, message: expect.stringContaining("65536") },
  });
});
