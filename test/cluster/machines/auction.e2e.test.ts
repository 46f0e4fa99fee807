import { join } from "node:path";
import { connect } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withCluster } from "../support/cluster-fixture.ts";
import { auction, catalog } from "./auction.ts";

it("an XState machine in a node's sandbox exchanges messages, meets its deadline and is deleted", async () => {
  await withCluster(
    { names: ["n1"], flags: ["--machines", join(import.meta.dirname, "auction.ts")] },
    async (cluster) => {
      const client = connect({ endpoints: cluster.endpoints("n1"), timeoutMs: hangMs });
      try {
        await using _worker = client.work(auction);
        const vase = client.machine(auction, "vase");
        await vase.execute("start", { closesAt: Date.now() + 300 });
        await eventually(async () => expect((await vase.get()).version).toBe(0));
        const { context } = (await vase.waitFor(({ status }) => status === "done", { timeoutMs: hangMs })).state;
        expect(context.lot).toBe(1);
        expect(context.lateMs).toBeGreaterThanOrEqual(0);
        await eventually(async () =>
          expect((await client.machine(catalog, "all").get()).state).toEqual({ listed: 1, closed: 1 }),
        );
        await expect(vase.execute("send", { type: "LISTED", lot: 2 })).rejects.toThrow("has finished");
      } finally {
        client.close();
      }
    },
  );
});
