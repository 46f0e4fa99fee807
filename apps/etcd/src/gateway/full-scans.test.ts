import { expect, it, vi } from "vitest";
import { settle } from "../log/logs.test-support.ts";
import { TestCluster, call } from "./gateways.test-support.ts";

it("limits snapshots and hashes, and fails the snapshots whose clients stall", async () => {
  const gateway = await new TestCluster().open("a");
  const streams = Array.from({ length: 8 }, () =>
    gateway.streamingCalls.snapshot({}, new AbortController())[Symbol.asyncIterator](),
  );
  await settle(Promise.all(streams.map((stream) => stream.next())));
  await expect(call(gateway, "hashKv", {})).rejects.toThrow("too many requests");
  await vi.advanceTimersByTimeAsync(60_000);
  for (let count = 0; count < 9; count++) expect(await call(gateway, "hash", {})).toHaveProperty("hash");
  await expect(streams.at(0)!.next()).rejects.toThrow("read nothing for 60s");
});
