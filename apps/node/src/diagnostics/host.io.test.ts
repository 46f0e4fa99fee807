import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { hostFacts } from "@quorate/services/testing/memory-node.test-support";
import { diagnoseHost } from "./finding.ts";
import { examineHost, coalesceConcurrentCalls } from "./host.ts";

const directory = mkdtempSync(join(tmpdir(), "quorate-host-"));
const needs = { directory, valueBytesMax: 1024 ** 2, hasMachines: false };
afterEach(() => rmSync(directory, { recursive: true, force: true }));

describe("host diagnostics", () => {
  it("measures disk latency, free space and memory without leaving files behind", async () => {
    const facts = await examineHost(needs);
    expect(facts.problem).toBe("");
    expect(facts.syncUs).toBeGreaterThan(0);
    expect(facts.syncUsMax).toBeGreaterThanOrEqual(facts.syncUs ?? Number.POSITIVE_INFINITY);
    for (const count of [facts.freeBytes, facts.memoryBytes, facts.memoryBytesMax]) expect(count).toBeGreaterThan(0);
    expect(readdirSync(directory)).toEqual([]);
  });

  it("reports a data directory that is not writable", async () => {
    const facts = await examineHost({ ...needs, directory: join(directory, "gone") });
    expect(facts).toMatchObject({ syncUs: undefined, problem: expect.stringContaining("ENOENT") });
    expect(diagnoseHost("n1", facts)).toContainEqual(expect.objectContaining({ urgency: "must", check: "disk" }));
  });

  it("shares one measurement between concurrent callers", async () => {
    let runs = 0;
    const measure = coalesceConcurrentCalls(async () => ({ ...hostFacts, filesOpen: ++runs }));
    expect((await Promise.all([measure(), measure()])).map(({ filesOpen }) => filesOpen)).toEqual([1, 1]);
    expect((await measure()).filesOpen).toBe(2);
  });

  it.each([
    [{ syncUs: 150_000 }, "must disk"],
    [{ syncUs: 30_000 }, "note disk"],
    [{ freeBytes: 5e8 }, "note space"],
    [{ filesOpen: 4_000 }, "must files"],
    [{ filesMax: 256 }, "note files"],
    [{ memoryBytesMax: 1e8 }, "must memory"],
    [{ memoryBytes: 2e9 }, "note memory"],
  ])("reports exactly one problem, with advice, for %j", (facts, expected) => {
    const problems = diagnoseHost("n1", { ...hostFacts, ...facts }).filter(({ urgency }) => urgency !== "ok");
    expect(problems.map(({ urgency, check }) => `${urgency} ${check}`)).toEqual([expected]);
    expect(problems[0]?.todo).toBeTruthy();
  });
});
