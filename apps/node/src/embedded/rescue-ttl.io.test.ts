import { readFile, readdir, utimes } from "node:fs/promises";
import { join } from "node:path";
import { eventually } from "@quorate/harness/wait";
import { expect, it, onTestFinished, vi } from "vitest";
import { leaseAgeLogPath } from "../base/lease-age-log.ts";
import { createTestNodes } from "./cluster.test-support.ts";
import { rescue } from "./rescue.ts";

const hour = 3_600_000;

it("a rescue keeps the times at which keys expire, even from a copy whose files are new (R80)", async () => {
  const { start, directoryOf } = createTestNodes();
  const [old, from, dir] = [await start("a"), directoryOf("a"), directoryOf("restored")];
  await old.put("expired", "v", { ttlMs: hour });
  await old.put("live", "v", { ttlMs: 5 * hour });
  await old.put("permanent", "v");
  await eventually(async () => expect(await readFile(leaseAgeLogPath(from), "utf8")).toMatch(/"\],\d+\]\n$/));
  await old.close();

  const later = new Date(Date.now() + 2 * hour);
  for (const name of await readdir(from)) await utimes(join(from, name), later, later);
  const clock = vi.spyOn(Date, "now").mockReturnValue(later.getTime() + 1_000);
  onTestFinished(() => clock.mockRestore());
  await rescue({ from: [from], dir, name: "a", advertise: old.url });
  clock.mockRestore();

  const entries = await Array.fromAsync((await start("a", { dir })).list({ withTtl: true }));
  expect(entries.map(({ key, ttlMs }) => [key, ttlMs && Math.round(ttlMs / hour)])).toEqual([
    ["live", 3],
    ["permanent", undefined],
  ]);
});
