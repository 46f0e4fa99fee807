import { copyFileSync } from "node:fs";
import { join } from "node:path";
import type { Client } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { install, startArchivedMembers, unpackMembers } from "./support/fixture.ts";
import { timeoutFlags } from "./support/release.ts";

/** Runs `body` with a client of the node in a release's archive `effects`, which has the machine file `file`. */
async function withStoredEffects(
  release: string,
  file: string,
  body: (client: Client) => Promise<void>,
): Promise<void> {
  const { project } = await install();
  await withEmptyCluster({ flags: [...timeoutFlags, "--machines", join(project, file)] }, async (cluster) => {
    const members = await unpackMembers(cluster, release, "effects");
    copyFileSync(join(cluster.directory, file), join(project, file));
    const nodes = await startArchivedMembers(cluster, members);
    await body(nodes.clientOf("a"));
  });
}

it("the pending effect of release 0.3.0 runs, and a new one may have a limit", async () => {
  await withStoredEffects("0.3.0", "job.mjs", async (client) => {
    client.work("job", { mail: () => {} }, { onError: () => {} });
    const finalStateOf = async (id: string): Promise<unknown> =>
      (await client.machine("job", id).waitFor((state) => state !== "started", { timeoutMs: hangMs })).state;
    expect(await finalStateOf("stored")).toBe("sent");

    await client.machine("job", "limited").execute("limited");
    expect(await finalStateOf("limited")).toBe("sent");
  });
});

it("the pending XState effects of release 0.5.0 run, and can be cancelled under either name", async () => {
  await withStoredEffects("0.5.0", "order.mjs", async (client) => {
    expect((await client.pending("order", "other")).effects).toMatchObject([{ name: "charge", type: "charge" }]);
    for (const name of ["x:1", "charge"]) await client.instances.cancelEffect("order", name, name);
    client.work("order", { charge: () => 1 }, { onError: () => {} });
    for (const [id, value] of Object.entries({ "x:1": "failed", charge: "failed", other: "paid" }))
      await eventually(async () => expect(await client.machine("order", id).get()).toMatchObject({ state: { value } }));
  });
});
