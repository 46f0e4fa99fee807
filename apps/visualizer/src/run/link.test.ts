import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Action } from "../world/index.ts";
import { RunLinkError } from "./errors.ts";
import { decodeRun, encodeRun } from "./link.ts";
import { pack, packedMax, unpackedMax } from "../ui/packing.ts";
import { appendAction, appendActions, momentsMax, withCursorAt, newRun } from "./tree.ts";
import type { Run } from "./types.ts";

const presets = [
  { id: "first", engine: "the first engine ".repeat(40), machine: "the machine ".repeat(30) },
  { id: "second", engine: "the second engine", machine: "the machine ".repeat(30) },
];
const [first, second] = presets as [(typeof presets)[0], (typeof presets)[0]];
const texts = { engine: first.engine, machine: first.machine };
const start = newRun({ texts, generals: 2, acceptors: 3 });

const anyAction: fc.Arbitrary<Action> = fc.oneof(
  fc.record({
    kind: fc.constantFrom("start", "step", "give-up", "crash-general", "restart-general"),
    general: fc.nat(1),
  }),
  fc.record({ kind: fc.constantFrom("deliver", "lose", "duplicate"), message: fc.nat(999) }),
  fc.record({ kind: fc.constant("move"), message: fc.nat(99), before: fc.option(fc.nat(99), { nil: undefined }) }),
  fc.record({ kind: fc.constant("crash-acceptor"), acceptor: fc.nat(2) }),
  fc.record({
    kind: fc.constant("restart-acceptor"),
    acceptor: fc.nat(2),
    disk: fc.constantFrom("kept", "wiped"),
  }),
) as fc.Arbitrary<Action>;

const anyRun: fc.Arbitrary<Run> = fc
  .record({
    engine: fc.constantFrom(first.engine, second.engine, "an engine of one's own: λ “quoted” 🚀"),
    machine: fc.oneof(fc.constant(first.machine), fc.string()),
    steps: fc.array(fc.record({ action: anyAction, times: fc.integer({ min: 1, max: 5 }), back: fc.nat(300) })),
    cursor: fc.nat(),
  })
  .map(({ engine, machine, steps, cursor }) => {
    let run = newRun({ texts: { engine, machine }, generals: 2, acceptors: 4 });
    for (const { action, times, back } of steps) {
      if (back < run.moments.length) run = withCursorAt(run, back);
      for (let left = times; left > 0; left--) run = appendAction(run, action);
    }
    return withCursorAt(run, cursor % run.moments.length);
  });

function packPayload(fields: unknown): Promise<string> {
  return pack(typeof fields === "string" ? fields : JSON.stringify(fields));
}

const validPayload: readonly unknown[] = [1, texts.engine, texts.machine, 2, 3, "s0 n0*3 @1 d4", 5, []];

describe("link to a run", () => {
  it("round-trips the source, all branches, the current branch and the cursor", async () => {
    await fc.assert(
      fc.property(anyRun, async (run) => {
        const link = await encodeRun(run, presets);
        expect(link).toMatch(/^[\w-]+$/);
        expect(await decodeRun(link, presets)).toEqual(run);
      }),
      { numRuns: 150 },
    );
  });

  it("stays short by referring to presets by name and run-length encoding repeated steps", async () => {
    const long = appendActions(start, [
      ...Array.from({ length: 6_000 }, (): Action => ({ kind: "step", general: 0 })),
      { kind: "deliver", message: 7 },
    ]);
    expect((await encodeRun(long, presets)).length).toBeLessThan(110);
  });

  it("decodes a hand-written payload into the expected run tree", async () => {
    const run = await decodeRun(await packPayload(validPayload), presets);
    expect(run.moments.map(({ parent }) => parent)).toEqual([undefined, 0, 1, 2, 3, 1]);
    expect(run.moments.at(-1)?.action).toEqual({ kind: "deliver", message: 4 });
    expect(run.heads).toEqual([1, 5, 3, 4, -1, -1]);
    expect(run.cursor).toBe(5);
  });

  it.each([
    ["empty", "", "contains no run"],
    ["not base64url", "a b", "link is damaged"],
    ["not compressed data", "abcdefgh", "link is damaged"],
    ["too long", "a".repeat(packedMax + 1), "link is too long: 200001 characters"],
  ])("is rejected if it is %s", async (_, link, message) => {
    await expect(decodeRun(link, presets)).rejects.toThrow(RunLinkError);
    await expect(decodeRun(link, presets)).rejects.toThrow(message);
  });

  it.each([
    ["invalid JSON", "[1", "link is damaged"],
    ["an object instead of an array", { version: 1 }, "link is damaged"],
    ["an unsupported version", [2], "version 1, got 2"],
    ["no version", [], "version 1, got none"],
    ["too few fields", validPayload.slice(0, 7), "the number of fields is 7"],
    ["an unknown preset", validPayload.with(1, { preset: "third", sum: 1 }), 'unknown example, "third"'],
    [
      "a preset with a different checksum",
      validPayload.with(2, { preset: "first", sum: 1 }),
      'different version of the example "first"',
    ],
    ["a number as the source code", validPayload.with(1, 5), "the engine code is 5"],
    ["too many proposers", validPayload.with(3, 4), "the number of generals is 4; expected 1 to 3"],
    ["a fractional number of acceptors", validPayload.with(4, 3.5), "the number of acceptors is 3.5; expected 3 to 5"],
    ["an array instead of the steps string", validPayload.with(5, []), "the list of steps is []"],
    ["an unknown step", validPayload.with(5, "s0 x1"), 'a step is "x1"'],
    ["a step repeated zero times", validPayload.with(5, "n0*0"), 'a step is "n0*0"'],
    ["a name of a built-in property as a step", validPayload.with(5, "constructor"), 'a step is "constructor"'],
    ["a fork from a later step", validPayload.with(5, "s0 @9 n0"), 'a fork is "@9"'],
    ["a proposer index out of range", validPayload.with(5, "s2"), "the general of a step is 2; expected 0 to 1"],
    ["an acceptor index out of range", validPayload.with(5, "C3"), "the acceptor of a step is 3; expected 0 to 2"],
    ["too many steps", validPayload.with(5, `n0*${momentsMax}`), "exceeds the size limit"],
    ["a huge repeat count", validPayload.with(5, "n0*999999999"), "exceeds the size limit"],
    ["a cursor out of range", validPayload.with(6, 6), "the current event is 6; expected 0 to 5"],
    ["a branch whose child has another parent", validPayload.with(7, [[1, 4]]), "a branch is [1,4]"],
    ["a branch that is not a pair", validPayload.with(7, [7]), "a branch is 7"],
    ["an object instead of the list of branches", validPayload.with(7, {}), "the list of branches is {}"],
  ])("is rejected if it contains %s", async (_, fields, message) => {
    const link = await packPayload(fields);
    await expect(decodeRun(link, presets)).rejects.toThrow(RunLinkError);
    await expect(decodeRun(link, presets)).rejects.toThrow(message);
  });

  it("is rejected if it decompresses beyond the size limit", async () => {
    const bomb = await pack("a".repeat(unpackedMax * 50));
    expect(bomb.length).toBeLessThan(packedMax);
    await expect(decodeRun(bomb, presets)).rejects.toThrow("exceeds the size limit");
  });

  it("either decodes or throws a RunLinkError when a character is corrupted", async () => {
    const link = await encodeRun(appendActions(start, [{ kind: "start", general: 1 }]), presets);
    const anyDamage = fc.record({ at: fc.nat(link.length), with: fc.constantFrom("", "A", "_", "Zz", "/") });
    await fc.assert(
      fc.property(anyDamage, async ({ at, with: characters }) => {
        const damaged = link.slice(0, at) + characters + link.slice(at + 1);
        const outcome = await decodeRun(damaged, presets).catch((error: unknown) => error);
        if (outcome instanceof Error) expect(outcome).toBeInstanceOf(RunLinkError);
      }),
    );
  });
});
