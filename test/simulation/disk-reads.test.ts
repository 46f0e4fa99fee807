// @isolated: replaces globals
import { expect, it, vi } from "vitest";
import { withHealthyCluster } from "./healthy-cluster.ts";

it("an idempotent put sends its prepare request before any store reads its record", async () => {
  await withHealthyCluster({ roundTripMs: 2, hasDefaultLimits: true }, async ({ cluster }, processes) => {
    const own = processes.at(0)!;
    await own.spawn(() => own.client.put("key", "0"));
    const spies = cluster.nodes.map(({ disk }) => vi.spyOn(disk.image.registers, "get"));
    const countReads = () => spies.flatMap(({ mock }) => mock.calls).filter(([key]) => key.includes("~done.")).length;
    const readsBeforePrepare: number[] = [];
    cluster.onSend = ({ messages }) => {
      if (messages.some(({ body }) => body.kind === "prepareAll")) readsBeforePrepare.push(countReads());
    };
    await own.spawn(() => own.client.put("key", "1", { idempotencyKey: "once" }));
    expect(readsBeforePrepare).toEqual([0, 0]);
    expect(countReads()).toBeGreaterThan(0);
  });
});
