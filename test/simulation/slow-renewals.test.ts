import { services } from "@quorate/protos/codecs";
import { expect, it, vi } from "vitest";
import { withHealthyCluster } from "./healthy-cluster.ts";
import { urlOf } from "./nodes.ts";

it("R24: a client keeps its lease although each renewal takes a third of the TTL", async () => {
  let isLost: boolean | undefined;
  await withHealthyCluster({ roundTripMs: 2 }, async ({ time, cluster }, processes, nodes) => {
    const process = processes.at(0)!;
    for (const { name } of cluster.nodes) {
      const server = nodes.serverAt(urlOf(name))!;
      const call = server.call.bind(server);
      vi.spyOn(server, "call").mockImplementation((path, timeoutMs, events, metadata) => {
        if (path !== services.Lease.KeepAlive.path) return call(path, timeoutMs, events, metadata);
        const delay = (task: () => void): void => void time.after(3_300, task, server.process);
        const delayed = { ...events, message: (bytes: Buffer) => delay(() => events.message(bytes)) };
        return call(path, timeoutMs, { ...delayed, ended: (how) => delay(() => events.ended(how)) }, metadata);
      });
    }
    await process.spawn(async () => {
      const lease = await process.client.lease({ ttlMs: 10_000 });
      await time.sleep(60_000);
      isLost = lease.signal.aborted;
    });
  });
  expect(isLost).toBe(false);
});

it.each([
  [1_000, 1],
  [2_000, 1],
  [3_000, 2],
])("R24: a lease with a TTL of %i ms survives if %i of three endpoints hang", async (ttlMs, hungCount) => {
  let isLost: boolean | undefined;
  const hung = new Set<string>();
  await withHealthyCluster({ roundTripMs: 2 }, async ({ time, cluster }, processes, nodes) => {
    const process = processes.at(0)!;
    for (const { name } of cluster.nodes) {
      const server = nodes.serverAt(urlOf(name))!;
      const call = server.call.bind(server);
      vi.spyOn(server, "call").mockImplementation((path, timeoutMs, events, metadata) => {
        // The endpoints that the client tries first are those that hang.
        if (path === services.Lease.KeepAlive.path && hung.size < hungCount) hung.add(name);
        return call(path, timeoutMs, hung.has(name) ? { ...events, message() {}, ended() {} } : events, metadata);
      });
    }
    await process.spawn(async () => {
      const lease = await process.client.lease({ ttlMs });
      await time.sleep(5 * ttlMs);
      isLost = lease.signal.aborted;
    });
  });
  expect([isLost, hung.size]).toEqual([false, hungCount]);
});

it("a client learns from a slow renewal that its lease was revoked", async () => {
  let reason: unknown;
  await withHealthyCluster({ roundTripMs: 2 }, async ({ time, cluster }, processes, nodes) => {
    const [holder, other] = [processes.at(0)!, processes.at(1)!];
    for (const { name } of cluster.nodes) {
      const server = nodes.serverAt(urlOf(name))!;
      const call = server.call.bind(server);
      vi.spyOn(server, "call").mockImplementation((path, timeoutMs, events, metadata) => {
        if (path !== services.Lease.KeepAlive.path) return call(path, timeoutMs, events, metadata);
        const ended: typeof events.ended = (how) => void time.after(3_300, () => events.ended(how), server.process);
        return call(path, timeoutMs, { ...events, ended }, metadata);
      });
    }
    const lease = await holder.spawn(() => holder.client.lease({ ttlMs: 10_000 }));
    await other.spawn(() => other.client.leases.revoke(lease.id));
    await time.sleep(10_000);
    reason = holder.spawn((): unknown => lease.signal.reason);
  });
  expect(reason).toMatchObject({ cause: { reason: "LEASE_NOT_FOUND" } });
});
