import { describe, expect, it } from "vitest";
import { contenders } from "../workloads/contenders.ts";
import type { Results } from "./results.ts";
import { createSample } from "../samples/sample.test-support.ts";
import { scenarioTargets } from "./scenario-targets.ts";
import { evaluateTargets, type Target, throughputTargets } from "./targets.ts";

function createTarget(sense: Target["sense"], values: readonly number[]): Target {
  return {
    measure: "something",
    sense,
    required: 2,
    aim: sense === "at least" ? 4 : 1,
    unit: "x",
    values: () => new Map(values.map((value, index) => [index + 1, value])),
  };
}

describe("evaluateTargets", () => {
  it.each([
    ["at least", [1.9, 1.99, 5], "MISSED"],
    ["at least", [2], "met"],
    ["at least", [4, 4, 1], "aim met"],
    ["at most", [2.01], "MISSED"],
    ["at most", [1.5], "met"],
    ["at most", [1], "aim met"],
    ["at most", [], "not measured"],
  ] as const)("for an '%s' target and the values %j, returns the verdict '%s'", (sense, values, expected) => {
    expect(evaluateTargets([createTarget(sense, values)], new Map())[0]?.verdict).toBe(expected);
  });

  it("reports the median and the number of repetitions", () => {
    expect(evaluateTargets([createTarget("at least", [1, 9, 3])], new Map())[0]).toMatchObject({
      value: 3,
      repetitions: 3,
    });
  });
});

describe("benchmark targets", () => {
  it("compare quorate's throughput over a session stream with etcd's under its fastest load generator", () => {
    const cell = [
      createSample(contenders.quorateSession, 1, 100),
      createSample(contenders.etcdH2load, 1, 20),
      createSample(contenders.etcdH2loadAlone, 1, 25),
      createSample(contenders.etcdUnary, 1, 10),
    ];
    expect(evaluateTargetValue("put, 256 in flight: session", new Map([["put/256/128B", cell]]))).toBe(4);
  });

  it("estimate etcd's best read-modify-write rate as a get followed by a put", () => {
    const etcdSamples = (perSecond: number) => [createSample(contenders.etcdH2load, 1, perSecond)];
    const results = new Map([
      ["get/256/128B", etcdSamples(30)],
      ["put/256/128B", etcdSamples(60)],
      ["modify/256/128B", [createSample(contenders.quorateSession, 1, 100), createSample(contenders.etcdUnary, 1, 5)]],
    ]);
    expect(evaluateTargetValue("read-modify-write, 256 in flight: session vs etcd's get and put", results)).toBeCloseTo(
      5,
    );
  });

  it("measure the stall caused by a fault as its excess over the fault-free run", () => {
    const metrics = { calmGapMs: 30, pauseGapMs: 150, isolateGapMs: 20, killGapMs: 30 };
    const results = new Map([["faults", [{ contender: "quorate", repetition: 1, metrics, errors: {} }]]]);
    expect(evaluateTargetValue("fault-free run: pause", results)).toBe(120);
    expect(evaluateTargetValue("fault-free run: isolate", results)).toBe(0);
  });

  it("divide wide-area latency by the round-trip time to the nearest other node", () => {
    const metrics = { W2P50Ms: 21.8, WCP50Ms: 43.6, SEAP50Ms: 169 };
    const results = new Map([["wide-area", [{ contender: "quorate", repetition: 1, metrics, errors: {} }]]]);
    expect(evaluateTargetValue("in W2", results)).toBe(1);
    expect(evaluateTargetValue("in WC", results)).toBe(2);
    expect(evaluateTargetValue("in SEA", results)).toBe(1);
  });

  it("compare put throughput with watchers to throughput without them", () => {
    const metrics = { p99Ms: 40, putsPerSecond: 900, unwatchedPerSecond: 1_000 };
    const sample = { contender: contenders.quorateSession, repetition: 1, metrics, errors: {} };
    const results = new Map([["watch/10000", [sample]]]);
    expect(evaluateTargetValue("with vs without watchers", results)).toBe(0.9);
    expect(evaluateTargetValue("from put to delivery", results)).toBe(40);
  });

  it("are all reported as not measured if there are no results", () => {
    const verdicts = evaluateTargets([...throughputTargets, ...scenarioTargets], new Map());
    expect(new Set(verdicts.map(({ verdict }) => verdict))).toEqual(new Set(["not measured"]));
  });

  function evaluateTargetValue(part: string, results: Results): number | undefined {
    const found = [...throughputTargets, ...scenarioTargets].filter(({ measure }) => measure.includes(part));
    expect(found).toHaveLength(1);
    return evaluateTargets(found, results)[0]?.value;
  }
});
