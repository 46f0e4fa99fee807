import { describe, expect, it } from "vitest";
import { ManualClock } from "../base/manual-clock.test-support.ts";
import { DelayedWrites } from "./delayed-writes.ts";

/** The register `k` has an intent for the first 100 ms. */
function setUp() {
  const clock = new ManualClock();
  const waitFor = ([register]: readonly string[], timeoutMs: number) =>
    register === "k" && clock.now() < 100 ? clock.sleep(Math.min(timeoutMs, 100 - clock.now())) : undefined;
  const writes = new DelayedWrites(clock, () => ({ isEmpty: false, waitFor }));
  const started: string[] = [];
  const write = (name: string, delayMsMax = 1_000, register = "k") =>
    writes.run(register, delayMsMax, () => Promise.resolve(started.push(`${name} at ${clock.now()}`)));
  return { clock, writes, started, write };
}

describe("writes that wait for an intent (R39)", () => {
  it("start in order when it ends, and do not delay other registers", async () => {
    const { clock, started, write } = setUp();
    const all = Promise.all([write("first"), write("second"), write("unrelated", 1_000, "other")]);
    expect(started).toEqual(["unrelated at 0"]);
    await clock.run(all);
    expect(started.slice(1)).toEqual(["first at 100", "second at 100"]);
  });

  it("start in order when a later one cannot wait any longer", async () => {
    const { clock, started, write } = setUp();
    await clock.run(Promise.all([write("first"), write("second", 20)]));
    expect(started).toEqual(["first at 20", "second at 20"]);
  });

  it("start in order when more than 10,000 wait", async () => {
    const { clock, started, write } = setUp();
    const names = Array.from({ length: 10_001 }, (_, index) => String(index));
    await clock.run(Promise.all(names.map((name) => write(name))));
    expect(started).toEqual(names.map((name) => `${name} at 0`));
  });

  it("start although an earlier one throws", async () => {
    const { clock, writes, write } = setUp();
    const failing = writes.run("k", 1_000, () => {
      throw new Error("invalid");
    });
    const results = await clock.run(Promise.allSettled([failing, write("second")]));
    expect(results.map(({ status }) => status)).toEqual(["rejected", "fulfilled"]);
  });
});
