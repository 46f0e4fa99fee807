import { join } from "node:path";
import { type GatewayProcess, startGateway } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withCluster } from "../cluster/support/cluster-fixture.ts";
import { install } from "./support/fixture.ts";
import { timeoutFlags } from "./support/release.ts";

async function post({ url }: GatewayProcess, route: string, request: object): Promise<Record<string, unknown>> {
  const options = { method: "POST", body: JSON.stringify(request), signal: AbortSignal.timeout(hangMs) };
  return (await (await fetch(`${url}/v3/${route}`, options)).json()) as Record<string, unknown>;
}

it("shares a namespace with a gateway of release 0.4.0 until it has a role (E7)", async () => {
  const { project } = await install("0.4.0");
  const script = join(project, "node_modules/@quorate/etcd/dist/main.js");
  await withCluster({ names: ["n1"], flags: timeoutFlags }, async (cluster) => {
    const current = await startGateway(cluster);
    const old = await startGateway(cluster, { script, flags: ["--name=old"] });
    // Enough data for several checkpoints.
    for (let count = 0; count < 40; count++) {
      const [writer, reader] = count % 2 === 0 ? [old, current] : [current, old];
      const kv = { key: btoa(`key${count}`), value: Buffer.alloc(300_000, count).toString("base64") };
      await post(writer, "kv/put", kv);
      expect(await post(reader, "kv/range", { key: kv.key })).toMatchObject({ kvs: [kv] });
    }
    const { key } = await post(current, "lock/lock", { name: btoa("lock") });
    const restarted = await old.restart();
    expect(await post(restarted, "kv/range", { key })).toMatchObject({ count: "1" });
    expect(
      await post(restarted, "kv/range", { key: btoa("key"), range_end: btoa("kez"), count_only: true }),
    ).toMatchObject({ count: "40" });

    const addRole = () => post(current, "auth/role/add", { name: "app" });
    expect((await addRole())["message"]).toContain("upgrade or remove old");
    await restarted.kill();
    await eventually("the end of the old gateway's registration", async () => "header" in (await addRole()));
    await expect(restarted.restart()).rejects.toThrow(/needs a newer gateway|unknown kind/);
  });
});
