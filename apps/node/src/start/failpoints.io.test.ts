import { mkdtempSync, rmdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { readFailpoint } from "./failpoints.ts";
import { UsageError } from "./settings/sources.ts";

const known = ["reconfig-probe", "reconfig-list"];

describe("readFailpoint", () => {
  it("rejects a failpoint unless QUORATE_UNSAFE_FAILPOINTS is set", () => {
    expect(() => readFailpoint({ QUORATE_FAILPOINT: "reconfig-probe=exit" }, known)).toThrow(
      "QUORATE_UNSAFE_FAILPOINTS=1",
    );
  });

  it.each([
    "reconfig-probe",
    "nowhere=exit",
    "reconfig-probe=",
    "reconfig-probe=sleep:",
    "reconfig-probe=sleep:-1",
    "reconfig-probe=block:",
    "=exit",
  ])("throws a UsageError for %j", (text) => {
    const environment = { QUORATE_FAILPOINT: text, QUORATE_UNSAFE_FAILPOINTS: "1" };
    expect(() => readFailpoint(environment, known)).toThrow(UsageError);
  });

  it("sleeps only at the named failpoint", async () => {
    const environment = { QUORATE_FAILPOINT: "reconfig-list=sleep:40", QUORATE_UNSAFE_FAILPOINTS: "1" };
    const failpoint = readFailpoint(environment, known);
    const startedAt = performance.now();
    const sleeping = failpoint("reconfig-list").then(() => "slept");
    expect(await Promise.race([sleeping, failpoint("reconfig-probe")])).toBeUndefined();
    await sleeping;
    expect(performance.now() - startedAt).toBeGreaterThanOrEqual(35);
  });

  it("blocks while the file exists", async () => {
    const path = mkdtempSync(join(tmpdir(), "quorate-failpoint-"));
    const environment = { QUORATE_FAILPOINT: `reconfig-list=block:${path}`, QUORATE_UNSAFE_FAILPOINTS: "1" };
    const blocked = readFailpoint(environment, known)("reconfig-list");
    const first = await Promise.race([blocked, sleep(50, "still blocked")]);
    rmdirSync(path);
    expect(first).toBe("still blocked");
    await blocked;
  });

  it("arms no failpoint by default", async () => {
    await expect(readFailpoint({}, known)("reconfig-probe")).resolves.toBeUndefined();
  });
});
