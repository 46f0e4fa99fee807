import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { quorate } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { expect, it } from "vitest";
import { canMount } from "./advice/site.ts";
import { withEmptyCluster } from "./support/cluster-fixture.ts";

it.skipIf(!canMount())("nodes join through one name for all hosts, although their own address is first", async () => {
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    const port = await freePort();
    const listenAt = (host: number) => ["--listen-url", `http://127.0.0.${host}:${port}`];
    await cluster.start("n1", ["--form", ...listenAt(9)]);
    for (const [host, role] of [
      [3, "voter"],
      [2, "standby"],
    ] as const) {
      const hosts = join(cluster.directory, `hosts-${host}`);
      writeFileSync(hosts, [host, 4, 9].map((each) => `127.0.0.${each} all.test\n`).join(""));
      const by = ["unshare", "-m", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"', hosts];
      await cluster.start(role, ["--join", `http://all.test:${port}`, "--role", role, ...listenAt(host)], { by });
    }
    const { stdout } = await quorate(["member", "list", "--endpoints", cluster.node("n1").info.grpcUrl]);
    expect(stdout.match(/^\w+/gm)?.toSorted()).toEqual(["n1", "standby", "voter"]);
  });
});
