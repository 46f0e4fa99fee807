import { connect, QuorateError } from "@quorate/client";
import { withTimeout, eventually } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";

const DRAIN_MS = 10_000;

describe("a node that receives SIGTERM", () => {
  it("drains accepted requests, leaves no outcome unknown, and exits with 0 within 10 s", async () => {
    await withCluster({ names: ["n1", "n2", "n3"], flags: [] }, async (cluster) => {
      const node = cluster.node("n3");
      const client = connect({ endpoints: [node.info.grpcUrl], timeoutMs: 20_000 });
      const acknowledged = new Set<number>();
      const puts = Array.from({ length: 512 }, async (_, index) => {
        await client.put(`key/${index}`, "value");
        acknowledged.add(index);
      });
      await eventually("the first answers", () => acknowledged.size > 0);
      const exit = node.stop();
      const results = await Promise.allSettled(puts);
      expect(await withTimeout("the stop", DRAIN_MS, exit)).toEqual({ code: 0, signal: null });
      const failures = results.flatMap((result) => (result.status === "rejected" ? [result.reason as unknown] : []));
      const unknownOutcomes = failures.filter(
        (error) => !(error instanceof QuorateError) || error.outcome !== "not-applied",
      );
      expect(unknownOutcomes.map(String)).toEqual([]);
      const survivor = connect({ endpoints: cluster.endpoints() });
      for (const index of acknowledged) expect(await survivor.get(`key/${index}`)).toBeDefined();
      survivor.close();
      client.close();
    });
  });
});
