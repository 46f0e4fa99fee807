import { expect, it } from "vitest";
import type { Suite, Timing } from "../suite.ts";
import { runRepetition } from "./rotation.ts";

/** Runs a repetition on the systems a and b. `+a` and `-a` start and stop a cluster, and `~a` warms it up. */
async function trace(repetition: number, ids: readonly string[], overrides: Partial<Timing> = {}, failing?: string) {
  const events: string[] = [];
  const deploy: Suite["deploy"] = async ({ system: { name }, onClose }) => {
    events.push(`+${name}`);
    onClose(() => events.push(`-${name}`));
    if (name === failing) throw new Error("no quorum");
    return {
      async measure(_cell, { seed }) {
        if (seed === 0) events.push(`~${name}`);
        return { metrics: {}, errors: {} };
      },
    };
  };
  const systems = ["a", "b"].map((name) => ({ name, version: "", kind: "quorate" as const }));
  const timing = { repetitions: 2, slices: 1, jitWarmUpMs: 0, warmUpMs: 1, measureMs: 1, ...overrides };
  await runRepetition(
    { cells: ids.map((id) => ({ id, title: id })), systems, timing, deploy },
    repetition,
    ({ id }, sample) => void events.push(`${id}:${sample.contender}${sample.repetition}`),
    () => undefined,
  ).catch((error: unknown) => events.push(String(error)));
  return events.join(" ");
}

it("runRepetition alternates the systems on new clusters, and reverses their order in the next repetition", async () => {
  expect(await trace(1, ["put", "get"])).toBe("+a put:a1 +b put:b1 get:a1 -a get:b1 -b");
  expect(await trace(2, ["put", "get"])).toBe("+b put:b2 +a put:a2 get:b2 -b get:a2 -a");
});

it("runRepetition alternates the warm-up and the slices, and numbers the slices across repetitions", async () => {
  expect(await trace(2, ["put"], { slices: 2, jitWarmUpMs: 1 })).toBe(
    "+b ~b +a ~a ~a ~b put:b3 put:a3 put:a4 -a put:b4 -b",
  );
});

it("runRepetition warms a hot path up by count, once for its cells, and records their cold rates", async () => {
  const [turns, samples] = [[] as string[], [] as object[]];
  const deploy: Suite["deploy"] = async ({ system: { name } }) => {
    let calls = 0;
    return {
      async measure({ id }, { seed }) {
        if (seed === 0) turns.push(`${id}:${name}`);
        return { metrics: { perSecond: ++calls <= 2 ? 1 : name === "a" ? 10 : 25 }, errors: {} };
      },
    };
  };
  const systems = ["a", "b"].map((name) => ({ name, version: "", kind: "quorate" as const }));
  const timing = { repetitions: 1, slices: 1, jitWarmUpMs: 1, jitWarmUpCalls: 50, warmUpMs: 1, measureMs: 1 };
  const cells = ["x", "y"].map((id) => ({ id, title: id, hotPath: "put" }));
  await runRepetition(
    { cells, systems, timing, deploy },
    1,
    (_, { metrics }) => void samples.push(metrics),
    () => {},
  );
  expect(turns.join(" ")).toBe("x:a x:b y:a y:b x:a x:b x:a x:a");
  expect(samples[0]).toEqual({ perSecond: 10, coldPerSecond: 1 });
});

it("runRepetition stops every cluster if one fails to start", async () => {
  expect(await trace(1, ["put", "get"], {}, "b")).toBe("+a put:a1 +b -a -b Error: no quorum");
});
