import { join } from "node:path";
import { resolveCliScript } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { run } from "../../tools/run.ts";
import { withEmptyCluster, restartNode } from "../cluster/support/cluster-fixture.ts";
import { install, openClient } from "./support/fixture.ts";
import { currentLevel, timeoutFlags } from "./support/release.ts";

const names = ["n1", "n2", "n3"];

/** Runs a command that must succeed, and resolves with its output. */
async function cli(script: string, ...args: readonly string[]): Promise<string> {
  const { code, output } = await run(process.execPath, [script, ...args], {
    deadlineMs: hangMs,
    env: { QUORATE_TIMEOUT: `${hangMs}ms` },
  });
  expect(code, output).toBe(0);
  return output;
}

it("keys with a TTL expire across the upgrade from release 0.2.0, which rejects a backup of the upgraded cluster", async () => {
  const { project, script } = await install("0.2.0");
  await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
    await cluster.form(...names.map((name) => ({ name, script })));
    const client = openClient({ endpoints: cluster.endpoints() });
    const endpoints = (): readonly string[] => ["--endpoints", cluster.endpoints().join()];
    const readTtls = async (): Promise<Readonly<Record<string, number | undefined>>> => {
      const found: Record<string, number | undefined> = {};
      for await (const { key, ttlMs } of client.list({ withTtl: true })) found[key] = ttlMs;
      return found;
    };

    await client.put("old", "v", { ttlMs: 600_000 });
    await client.put("old short", "v", { ttlMs: 15_000 });
    await client.put("made permanent", "v", { ttlMs: 600_000 });
    await client.put("shortened", "v", { ttlMs: 600_000 });
    for (const name of names) {
      await restartNode(cluster, name);
    }
    const [before, after] = [join(project, "level-3.backup"), join(project, "upgraded.backup")];
    await cli(resolveCliScript(), "backup", "save", before, ...endpoints());
    await client.upgrade();
    await eventually("the new level on every member", async () => {
      const levels = await Promise.all(cluster.endpoints().map(async (url) => (await client.status(url)).level));
      return levels.every((level) => level === currentLevel);
    });

    await cli(script, "put", "new", "v", "--ttl", "10m", ...endpoints());
    await client.put("made permanent", "v");
    await client.put("shortened", "v", { ttlMs: 1_000 });
    await eventually("the expiry", async () => Object.keys(await readTtls()).length === 3);
    expect(await readTtls()).toStrictEqual({
      "made permanent": undefined,
      new: expect.any(Number),
      old: expect.any(Number),
    });
    const explained = await cli(script, "explain", "new", ...endpoints());
    expect(explained).toContain("it has a time to live of its own");

    // Release 0.2.0 would restore the new keys without their TTLs, so it must reject that backup.
    await cli(resolveCliScript(), "backup", "save", after, ...endpoints());
    await cli(script, "backup", "inspect", before);
    for (const file of [before, after]) await cli(resolveCliScript(), "backup", "inspect", file);
    const restoring = cluster.spawn("restored", ["--form", "--restore", after], { script });
    expect((await restoring.exited).code).not.toBe(0);
    expect(restoring.logs().join("\n")).toContain("the backup has format 5");
  });
});
