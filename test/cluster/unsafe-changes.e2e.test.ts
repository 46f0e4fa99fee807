import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { quorate } from "@quorate/harness";
import { expect, it } from "vitest";
import { requireProgram } from "../support/programs.ts";
import { addAdministrator, withClient, withEmptyCluster } from "./support/cluster-fixture.ts";
import { buildSyncFaults } from "./support/slow-sync.ts";

it("with authentication, a slow disk prevents only the changes that depend on it, and a dry run shows the gain", async (context) => {
  const compiler = requireProgram(context, "cc");
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    const env = buildSyncFaults(compiler, cluster.directory);
    await cluster.form({ name: "n1" }, { name: "n2" }, { name: "n3", env });
    const urlOf = (name: string) => cluster.node(name).info.grpcUrl;
    const endpoints = [urlOf("n1")];
    const token = await withClient({ endpoints }, addAdministrator);
    await withClient({ endpoints, token }, ({ auth }) => auth.change({ enabled: true }));
    const asRoot = { env: { QUORATE_TOKEN: token } };
    const cli = (...args: string[]) => quorate([...args, "--endpoints", urlOf("n1")], asRoot);
    await cluster.start("n4", ["--wait-to-join"], { env });
    await cluster.start("n5", ["--wait-to-join"]);
    await cluster.start("n6", ["--join", urlOf("n1"), "--role", "standby"], asRoot);
    await writeFile(join(cluster.directory, "slow"), "");

    expect(await cli("member", "remove", "n2")).toMatchObject({
      code: 4,
      stderr: expect.stringContaining("the disk of n3 is"),
    });
    const addition = await cli("member", "replace", "n3", "n4", "--peer-urls", urlOf("n4"));
    expect(addition).toMatchObject({ code: 4, stderr: expect.stringContaining("n4 cannot join: the disk of n4 is") });

    // The standby n6 requires the peer key, which n5 does not have yet.
    const move = ["reconfig", "--members", ["n1", "n5", "n6"].map((name) => `${name}=${urlOf(name)}`).join()];
    expect((await cli(...move, "--dry-run")).stdout).toMatch(
      /failures tolerated: 0 before, 1 after\ndata to copy: about \d+ keys \([\d.]+ KiB on disk\) to n5, n6\n/,
    );
    expect(await cli(...move)).toMatchObject({ code: 0 });
    await rm(join(cluster.directory, "slow"));
  });
});
