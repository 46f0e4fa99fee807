import { expect, it } from "vitest";
import { testCluster } from "./index.ts";
import { job } from "./job.test-support.ts";

const ttlMs = 10_000;

it("a leader that is cut off steps down before the next candidate leads", async () => {
  await using cluster = await testCluster({ machines: [] });
  const [a, b] = [cluster.connect(), cluster.connect()];
  const events: string[] = [];
  const first = await a.election("leader").campaign("a", { ttlMs });
  first.signal.addEventListener("abort", () => events.push("a steps down"));
  const second = b.election("leader").campaign("b", { ttlMs });
  void second.then(() => events.push("b leads"));
  await cluster.advance("1m");
  expect(events).toEqual([]);

  cluster.partition(a);
  await cluster.advance("30s");
  expect(events).toEqual(["a steps down", "b leads"]);
  expect((await second).fence).toBeGreaterThan(first.fence);
  await expect(a.get("key")).rejects.toMatchObject({ outcome: "not-applied" });

  cluster.heal();
  expect(await a.election("leader").leader()).toMatchObject({ proposal: "b" });
});

it.each(["partition", "crash"] as const)(
  "after a %s of one client, only its lock expires in idle time",
  async (fault) => {
    await using cluster = await testCluster({ machines: [] });
    const [a, b] = [cluster.connect(), cluster.connect()];
    await Promise.all([a, b].map((client, at) => client.election(`e${at}`).campaign("x", { ttlMs })));
    const areHeld = () =>
      Promise.all(["e0", "e1"].map(async (name) => (await b.election(name).leader()) !== undefined));
    await cluster.advance("30d");
    cluster[fault](a);
    await cluster.advance("1s");
    expect(await areHeld()).toEqual([true, true]);
    await cluster.advance("30d");
    expect(await areHeld()).toEqual([false, true]);
  },
);

it("the first client can be cut off too, and no client can be restarted", async () => {
  await using cluster = await testCluster({ machines: [] });
  cluster.partition(cluster.client);
  await expect(cluster.client.put("key", "a")).rejects.toMatchObject({ outcome: "not-applied" });
  expect(await cluster.connect().put("key", "b")).toMatchObject({ version: 1 });
  expect(() => cluster.restart(cluster.client as never)).toThrow("call connect()");
});

it("closing a client stops only the workers that it started", async () => {
  await using cluster = await testCluster({ machines: [job] });
  const other = cluster.connect();
  const ran: string[] = [];
  other.work(job, { run: () => ran.push("other") });
  cluster.client.work(job, { run: () => ran.push("first") });
  other.close();
  await cluster.client.machine(job, "1").execute("start");
  await cluster.settle();
  expect(ran).toEqual(["first"]);
});
