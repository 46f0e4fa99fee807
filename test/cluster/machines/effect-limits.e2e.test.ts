import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import type { EffectContext } from "@quorate/machine";
import { expect, it, onTestFinished } from "vitest";
import { addAdministrator, withCluster } from "../support/cluster-fixture.ts";
import { mailer } from "./mailer.ts";

const flags = ["--machines", join(import.meta.dirname, "mailer.ts")];
const limit = { key: "busy", concurrency: 5, rate: { count: 20, perMs: 1_000 } };

it("limits hold with TLS, authentication and a standby, while a node and a worker fail", async () => {
  await withCluster({ names: ["a", "b", "c"], flags, tls: true }, async (cluster) => {
    await cluster.start("s", ["--join", cluster.node("a").info.grpcUrl, "--role", "standby"]);
    const open = (name: string, token?: string): Client => {
      const client = connect({
        endpoints: [cluster.node(name).info.grpcUrl],
        tls: cluster.tls,
        discovery: false,
        token,
        timeoutMs: hangMs,
      });
      onTestFinished(() => client.close());
      return client;
    };
    const token = await addAdministrator(open("a"));
    const client = open("a", token);
    await client.auth.change({ enabled: true });

    const seen = { starts: [] as number[], peak: 0, hasOtherKeyRun: false };
    const running = new Set<AbortSignal>();
    const mail = async (key: string, { signal }: EffectContext): Promise<void> => {
      if (key !== limit.key) return void (seen.hasOtherKeyRun = true);
      seen.starts.push(performance.now());
      seen.peak = Math.max(seen.peak, [...running.add(signal)].filter(({ aborted }) => !aborted).length);
      await sleep(100);
      running.delete(signal);
    };
    const workers = ["b", "c", "s"].map((name) => open(name, token));
    for (const each of workers) each.work(mailer.name, { mail }, { concurrency: 5, ttlMs: 5_000, onError: () => {} });
    for (let id = 0; id < 50; id++) await client.machine("mailer", `${id}`).execute("start", { count: 20, limit });
    await client.machine("mailer", "other").execute("start", { count: 1, limit: { ...limit, key: "quiet" } });
    await eventually(() => expect(seen.hasOtherKeyRun && seen.starts.length > 40).toBe(true));
    expect(seen.starts.length).toBeLessThan(900);

    workers[0]?.close();
    await cluster.node("c").kill();
    const before = seen.starts.length;
    await eventually(() => expect(seen.starts.length).toBeGreaterThan(before + 40));
    expect(seen.peak).toBeLessThanOrEqual(5);
    expect(Math.min(...seen.starts.slice(20).map((at, index) => at - seen.starts.at(index)!))).toBeGreaterThanOrEqual(
      1_000,
    );
  });
});
