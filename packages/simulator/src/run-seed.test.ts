import { describe, expect, it } from "vitest";
import { type Plan, type SeedResult, planOfSeed, planWith, runSeed } from "./index.ts";

const firstSeed = Number(process.env["SEED"] ?? 1);
const seeds = Array.from({ length: 12 }, (_, index) => firstSeed + index);

const calm = {
  addressMistakes: false,
  secondCluster: false,
  upgrades: 0,
  drills: 0,
  isolation: false,
  powerCuts: 0,
  messageFaults: false,
  contention: false,
  faults: Object.fromEntries(Object.keys(planOfSeed(0).faults).map((kind) => [kind, 0])),
  storm: Object.fromEntries(Object.keys(planOfSeed(0).storm).map((kind) => [kind, 0])),
  stormMs: 60,
  changes: 2,
  nodes: 3,
  formerDies: false,
  aborts: 0,
};

/** Returns the plan of a seed with only one kind of fault enabled. */
function planWithOnlyFault(seed: number, part: "faults" | "storm", kind: string, strength: number): Plan {
  const quiet = planWith(planOfSeed(seed), calm);
  return planWith(quiet, { [part]: { [kind]: strength } });
}

const compareCodeUnits = (a: string, b: string) => (a < b ? -1 : 1);

function describeViolations(results: readonly SeedResult[]): readonly string[] {
  return results.flatMap(({ seed, violation }) =>
    violation === undefined ? [] : [`SEED=${seed}: ${violation.invariant}: ${violation.detail}`],
  );
}

describe("runSeed", () => {
  it("returns the same result every time for the same seed", async () => {
    for (const seed of seeds.slice(0, 10)) {
      const [once, again] = [await runSeed(seed), await runSeed(seed)];
      expect(again).toEqual(once);
    }
  });

  it("produces different trace hashes for different seeds", async () => {
    const hashes = [];
    for (const seed of seeds.slice(0, 5)) hashes.push((await runSeed(seed)).hash);
    expect(new Set(hashes).size).toBe(5);
  });

  it("produces the same trace when microtasks are drained with setImmediate", async () => {
    const drainMicrotasks = () => new Promise<void>((resolve) => void setImmediate(resolve));
    for (const seed of seeds.slice(0, 10)) {
      const [pure, host] = [await runSeed(seed), await runSeed(seed, { settle: drainMicrotasks })];
      expect(host.hash, `SEED=${seed}`).toBe(pure.hash);
    }
  });

  it("traces each call and return with the logical timestamps that the linearizability check uses", async () => {
    // Lists and watches are disabled because each is traced as one line, however many reads it represents.
    const plan = planWith(planOfSeed(firstSeed), { lists: 0, watches: 0, contention: false });
    const { trace } = await runSeed(firstSeed, { plan, traceEvents: 100_000 });
    const traceDetailsOf = (wanted: string) => trace.flatMap(({ kind, detail }) => (kind === wanted ? [detail] : []));
    const calls = traceDetailsOf("call").map((text) => /^#(\d+) n\d+ \S+: /.exec(text)?.[1]);
    const returns = traceDetailsOf("return").map((text) => /^#(\d+)(?: to #(\d+))? \S+: \w+/.exec(text));
    expect(new Set(returns.map((match) => match?.[1]))).toEqual(new Set(calls));
    // Every timestamp appears on exactly one line.
    const numbers = [...calls, ...returns.flatMap((match) => match?.[2] ?? [])].map(Number);
    expect(numbers.toSorted((x, y) => x - y)).toEqual(numbers.map((_, index) => index));
  });

  it("produces the same trace hash whether or not trace events are kept", async () => {
    const [bare, kept] = [await runSeed(firstSeed), await runSeed(firstSeed, { traceEvents: 100_000 })];
    expect(kept.hash).toBe(bare.hash);
    expect(kept.trace.map(({ kind }) => kind)).toEqual(expect.arrayContaining(["send", "arrive", "durable", "call"]));
  });
});

describe("runSeed argument validation", () => {
  const complete = planOfSeed(1);
  const { keys: _, ...keyless } = complete;
  const { loss: __, ...lossless } = complete.faults;
  it.each([
    [{ nodes: 3 }, "plan.seed is missing; build the plan with planWith(planOfSeed(seed), { … })"],
    [keyless, "plan.keys is missing"],
    [{ ...complete, faults: lossless }, "plan.faults.loss is missing"],
    [{ ...complete, faults: 1 }, "plan.faults must be an object, got 1"],
    [{ ...complete, loss: 1 }, 'plan has no field "loss"'],
    [{ ...complete, settleMs: 0 }, "plan.settleMs must be a finite number of at least 1, got 0"],
    [planOfSeed(2), "plan.seed must match the seed being run, 1, got 2"],
    [null, "plan must be an object, got null"],
  ])("rejects with a TypeError for invalid plan %#", async (plan, message) => {
    const rejection = await runSeed(1, { plan: plan as never }).catch((error: unknown) => error);
    expect(rejection).toBeInstanceOf(TypeError);
    expect(String(rejection)).toContain(message);
  });

  it.each([-1, 1.5, Number.NaN, 2 ** 53, "1", undefined])(
    "rejects with a TypeError for the invalid seed %s",
    async (seed) => {
      expect(() => planOfSeed(seed as never)).toThrow(
        new TypeError(`seed must be an integer from 0 to 9007199254740991, got ${seed}`),
      );
      await expect(runSeed(seed as never)).rejects.toThrow(TypeError);
    },
  );
});

describe("regressions found by simulation", () => {
  it.each(["copy", "identity"])(
    "completes a catch-up by %s whose pages may hold only the configuration key",
    async (catchUp) => {
      const plan = planWith(planOfSeed(14), { ...calm, keys: 3, pageEntries: 1, changes: 1, catchUp });
      const result = await runSeed(14, { plan });
      expect(describeViolations([result])).toEqual([]);
      expect(result.reconfigurations.completed).toBe(2);
    },
  );

  it("collects deleted keys when a response takes over a quarter of the round timeout and an attempt outlasts the collection delay", async () => {
    const slow = { delayMs: 12, syncMs: 4, roundMs: 60, settleMs: 30 };
    const mix = { read: 1, write: 1, append: 1, compareAndSet: 0, create: 1, delete: 3 };
    const result = await runSeed(30, { plan: planWith(planOfSeed(30), { ...calm, ...slow, mix, nodes: 3, keys: 3 }) });
    expect(describeViolations([result])).toEqual([]);
    expect(result.situations).toContain("a tombstone was collected");
  });
});

describe("the contention phase", () => {
  it("finishes every operation and a membership change in time", async () => {
    const plan = planWith(planOfSeed(firstSeed), { ...calm, changes: 0, locks: 0, contention: true });
    const result = await runSeed(firstSeed, { plan });
    expect(describeViolations([result])).toEqual([]);
    expect(result.situations).toContain("the members changed under contention");
  });
});

describe("fault injection", () => {
  it.each([
    ["faults", "loss", 0.2, ["loss"]],
    ["faults", "duplicate", 0.3, ["duplicate"]],
    ["faults", "late", 0.1, ["late-duplicate", "very-late-duplicate"]],
    ["faults", "reorder", 0.5, ["reorder"]],
    ["faults", "broadcastDeath", 0.01, ["broadcast-death"]],
    ["faults", "thrifty", 0.6, ["thrifty"]],
    ["faults", "writeDeath", 0.02, ["death-before-sync", "death-after-sync"]],
    ["faults", "stepDeath", 0.3, ["step-death"]],
    ["faults", "slowSync", 0.1, ["slow-sync"]],
    ["faults", "eio", 0.01, ["eio"]],
    ["faults", "fullDisk", 0.01, ["full-disk"]],
    ["storm", "crash", 1, ["crash"]],
    ["storm", "pause", 1, ["pause"]],
    ["storm", "cut", 1, ["cut", "cut-frame"]],
    ["storm", "partition", 1, ["partition", "cut-frame"]],
    ["storm", "slowLink", 1, ["slow-link"]],
    ["storm", "wipe", 1, ["wiped"]],
    ["storm", "olderDisk", 1, ["older"]],
    ["storm", "tornBatch", 1, ["torn"]],
    ["storm", "corruption", 1, ["corrupt"]],
    ["storm", "misdirection", 1, ["misdirected"]],
  ] as const)(
    "injects only %s.%s when it is the only fault enabled, and no invariant is violated",
    async (part, kind, strength, expected) => {
      const counts: Record<string, number> = {};
      for (const seed of seeds) {
        const result = await runSeed(seed, { plan: planWithOnlyFault(seed, part, kind, strength) });
        expect(describeViolations([result])).toEqual([]);
        for (const [name, count] of Object.entries(result.faults)) counts[name] = (counts[name] ?? 0) + count;
        if (expected.every((name) => (counts[name] ?? 0) > 0)) break;
      }
      expect(Object.keys(counts).toSorted(compareCodeUnits)).toEqual([...expected].toSorted(compareCodeUnits));
    },
  );

  it("isolates a node for longer than the fault phase, leaving a value that only a minority accepted", async () => {
    const results: SeedResult[] = [];
    const hasLongIsolation = ({ situations }: SeedResult) => situations.some((each) => each.includes("long isolation"));
    for (let seed = firstSeed; seed < firstSeed + 40 && !results.some(hasLongIsolation); seed++) {
      results.push(await runSeed(seed, { plan: planWith(planOfSeed(seed), { ...calm, isolation: true }) }));
    }
    expect(describeViolations(results)).toEqual([]);
    expect(Object.keys(results.find(hasLongIsolation)?.faults ?? {}).toSorted(compareCodeUnits)).toEqual([
      "cut-frame",
      "isolation",
    ]);
  });

  it("drops, delays and duplicates single messages", async () => {
    const plan = planWith(planOfSeed(firstSeed), { ...calm, messageFaults: true });
    const result = await runSeed(firstSeed, { plan });
    expect(describeViolations([result])).toEqual([]);
    expect(Object.keys(result.faults).toSorted(compareCodeUnits)).toEqual([
      "message-delay",
      "message-duplicate",
      "message-loss",
    ]);
  });

  it("injects no faults if the plan has none", async () => {
    const result = await runSeed(firstSeed, { plan: planWith(planOfSeed(firstSeed), calm) });
    expect(describeViolations([result])).toEqual([]);
    expect(result.faults).toEqual({});
    expect(result.operations.unknown).toBe(0);
  });
});
