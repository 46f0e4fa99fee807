// @isolated: the module under test must load after the timers are faked
import { afterAll, describe, expect, it, vi } from "vitest";

vi.useFakeTimers().setTimerTickMode("nextTimerAsync").resetModules();
afterAll(() => void vi.useRealTimers());
const { DeadlineError, eventually, hangMs, withTimeout } = await import("./wait.ts");

const never = new Promise<never>(() => undefined);

describe("eventually", () => {
  it("repeats an assertion until it passes, whatever it returns", async () => {
    const assert = vi.fn<() => Promise<boolean>>().mockRejectedValueOnce(new Error("not yet")).mockResolvedValue(false);
    expect(await eventually(assert)).toBe(false);
  });

  it("repeats a search that returns undefined or false, but accepts other falsy values", async () => {
    const results = [undefined, false, 0, 1];
    expect(await eventually("a number", () => results.shift())).toBe(0);
  });

  it("rejects with the last error of an assertion at the deadline", async () => {
    const startedAt = performance.now();
    let attempts = 0;
    const error = await eventually(() => Promise.reject(new Error(`attempt ${++attempts}`))).catch(String);
    expect(error).toBe(`Error: attempt ${attempts}`);
    expect(performance.now() - startedAt).toBeCloseTo(hangMs, -3);
  });

  it("names the condition of a search that times out, with its last error as the cause", async () => {
    const cause = new Error("refused");
    const message = "timed out after 60 s waiting for a leader";
    await expect(eventually("a leader", () => Promise.reject(cause))).rejects.toMatchObject({ message, cause });
  });

  it("rejects if an attempt hangs", async () => {
    await expect(eventually(() => never)).rejects.toThrow(DeadlineError);
  });
});

describe("withTimeout", () => {
  it("rejects with a DeadlineError that names what timed out", async () => {
    const late = withTimeout("the answer", 5, never);
    await expect(late).rejects.toThrow(DeadlineError);
    await expect(late).rejects.toThrow(/0\.005 s .*the answer/);
    expect(await withTimeout("the answer", 1_000, Promise.resolve(42))).toBe(42);
  });
});
