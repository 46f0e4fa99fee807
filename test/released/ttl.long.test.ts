import { rmSync } from "node:fs";
import { join } from "node:path";
import { connect } from "@quorate/client";
import { expect, it, onTestFinished } from "vitest";
import { run } from "../../tools/run.ts";
import { eventually, withEmptyCluster } from "../cluster/support/bed.ts";
import { createProject } from "./support/release.ts";

const names = ["n1", "n2", "n3"];

it("keys with a TTL expire across the upgrade from release 0.2.0, whose CLI works with both stored forms", async () => {
  const project = await createProject("0.2.0");
  onTestFinished(() => rmSync(project, { recursive: true }));
  const script = join(project, "node_modules/@quorate/node/dist/main.js");
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    await cluster.form(...names.map((name) => ({ name, script })));
    const client = connect({ endpoints: cluster.endpoints() });
    onTestFinished(() => client.close());
    const oldCli = async (...args: readonly string[]): Promise<string> => {
      const command = [script, ...args, "--endpoints", cluster.endpoints().join()];
      const { code, output } = await run(process.execPath, command, { deadlineMs: 30_000 });
      expect(code, output).toBe(0);
      return output;
    };
    const ttls = async (): Promise<Readonly<Record<string, number | undefined>>> => {
      const entries = await Array.fromAsync(client.list({ withTtl: true }));
      return Object.fromEntries(entries.map(({ key, ttlMs }) => [key, ttlMs]));
    };

    await client.put("old", "v", { ttlMs: 600_000 });
    await client.put("old short", "v", { ttlMs: 15_000 });
    await client.put("made permanent", "v", { ttlMs: 600_000 });
    await client.put("shortened", "v", { ttlMs: 600_000 });
    for (const name of names) {
      const { grpcUrl } = cluster.node(name).info;
      await cluster.node(name).stop();
      await cluster.start(name, ["--listen-url", grpcUrl]);
    }
    await client.upgrade();
    await eventually("level 4 on every member", 30_000, async () => {
      const levels = await Promise.all(cluster.endpoints().map(async (url) => (await client.status(url)).level));
      return levels.every((level) => level === 4) || undefined;
    });

    await oldCli("put", "new", "v", "--ttl", "10m");
    await client.put("made permanent", "v");
    await client.put("shortened", "v", { ttlMs: 1_000 });
    await eventually("the expiry", 60_000, async () => Object.keys(await ttls()).length === 3 || undefined);
    expect(await ttls()).toStrictEqual({
      "made permanent": undefined,
      new: expect.any(Number),
      old: expect.any(Number),
    });
    const explained = await oldCli("explain", "new");
    expect(explained).toContain("it has a time to live of its own");
  });
});
