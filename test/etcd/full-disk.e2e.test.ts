import { execFileSync } from "node:child_process";
import { mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { startGateway } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { canMount } from "../cluster/advice/site.ts";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { etcdctl } from "./support/etcd.ts";

it.skipIf(!canMount())("etcdctl renews a lease while the disk is full", async (context) => {
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    const disk = join(cluster.directory, "disk");
    await mkdir(disk);
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=32m", "tmpfs", disk]);
    try {
      await cluster.start("n1", ["--form"], { directory: join(disk, "data") });
      const client = etcdctl(context, [(await startGateway(cluster)).url]);
      const [id = ""] = /\b[0-9a-f]{16}\b/.exec(await client.run("lease", "grant", "600")) ?? [];
      await client.run("put", "leased", "v", "--lease", id);
      execFileSync("sh", ["-c", `cat /dev/zero > ${join(disk, "others")} 2>/dev/null || true`]);
      await eventually(() => expect(client.run("put", "new", "v")).rejects.toThrow("space exceeded"));

      await eventually(async () => expect(await client.run("lease", "keep-alive", "--once", id)).toContain("TTL(600)"));
      // The disk is still full. If an attempt was in doubt before the refusal, the gateway reports an unknown outcome.
      await expect(client.run("put", "new", "v")).rejects.toThrow(/space exceeded|request timed out/);

      await rm(join(disk, "others"));
      await eventually("a write", () => client.run("put", "new", "v"));
      expect(await client.run("get", "leased", "--print-value-only")).toContain("v");
    } finally {
      execFileSync("umount", ["-l", disk]);
    }
  });
});
