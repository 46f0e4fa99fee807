import { eventually } from "@quorate/harness/wait";
import { openLevelStore } from "@quorate/store-level";
import { expect, it } from "vitest";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { install, openClient } from "./support/fixture.ts";
import { timeoutFlags } from "./support/release.ts";

it("release 0.5.0 opens a store with an index, and the work that it adds is found after the next upgrade", async () => {
  const { script } = await install("0.5.0");
  await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
    await cluster.form({ name: "n1", script });
    const restartWith = async (next: string | undefined) => {
      const { grpcUrl } = cluster.node("n1").info;
      await cluster.node("n1").kill();
      const { info } = await cluster.start("n1", ["--listen-url", grpcUrl], { script: next });
      await eventually("a healthy node", async () => (await fetch(`${info.httpUrl}/healthz`)).ok);
      return openClient({ endpoints: [grpcUrl] });
    };

    await (await restartWith(undefined)).put("indexed", "v", { ttlMs: 600_000 });
    const rolledBack = await restartWith(script);
    expect(await rolledBack.get("indexed")).toBeDefined();
    await rolledBack.put("not indexed", "v", { ttlMs: 3_000 });
    const upgraded = await restartWith(undefined);
    await eventually("the expiry of the key", async () => (await upgraded.get("not indexed")) === undefined);
    expect(await upgraded.get("indexed")).toBeDefined();
  });
});

// A journal that remained would override the countdowns that 0.6.0 writes, after the next upgrade.
it("release 0.6.0 deletes the journal of renewals, and keeps its keys", async () => {
  const { script } = await install("0.6.0");
  await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
    const killAndCountJournal = async (): Promise<number> => {
      await cluster.node("n1").kill();
      const store = openLevelStore({ directory: `${cluster.directory}/n1` });
      const { meta } = await store.open();
      await store.close();
      return [...meta.keys()].filter((name) => name.includes("renewals/")).length;
    };
    await cluster.form({ name: "n1" });
    const { grpcUrl } = cluster.node("n1").info;
    const client = openClient({ endpoints: [grpcUrl] });
    for (const value of ["1", "2", "3", "4"]) await client.put("renewed", value, { ttlMs: 600_000 });
    expect(await killAndCountJournal()).toBeGreaterThan(0);

    await cluster.start("n1", ["--listen-url", grpcUrl], { script });
    await eventually("the key", async () => (await client.get("renewed")) !== undefined);
    expect(await killAndCountJournal()).toBe(0);
  });
});
