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
