import { join } from "node:path";
import { type GatewayProcess, quorate, startGateway } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { restartNode, withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { install, openClient } from "./support/fixture.ts";
import { previousRelease, timeoutFlags } from "./support/release.ts";

const names = ["n1", "n2", "n3"];
const root = { name: "root", password: "secret" };

async function call({ url }: GatewayProcess, path: string, body: object, authorization = "") {
  const headers = authorization === "" ? {} : { authorization };
  const response = await fetch(`${url}/v3/${path}`, { method: "POST", headers, body: JSON.stringify(body) });
  const result = (await response.json()) as { readonly token?: string };
  expect(result).toHaveProperty("header");
  return result;
}

it("R78, R79: a gateway of the previous release writes through upgraded nodes, and its namespace is sealed at the next level", async () => {
  const { project, script } = await install(previousRelease);
  await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
    await cluster.form(...names.map((name) => ({ name, script })));
    const old = await startGateway(cluster, { script: join(project, "node_modules/@quorate/etcd/dist/main.js") });
    await call(old, "auth/user/add", root);
    await call(old, "auth/user/grant", { user: "root", role: "root" });
    await call(old, "auth/enable", {});
    const { token } = await call(old, "auth/authenticate", root);
    const put = (gateway: GatewayProcess) => call(gateway, "kv/put", { key: btoa("a"), value: btoa("1") }, token);
    const current = await startGateway(cluster, { env: { XDG_STATE_HOME: cluster.directory } });
    for (const name of names) {
      await restartNode(cluster, name);
      for (const gateway of [old, current]) await put(gateway);
    }

    const { grpcUrl, httpUrl } = cluster.node("n1").info;
    const key = "etcd/default/short-revisions";
    expect((await fetch(`${httpUrl}/v1/kv?prefix=etc`, { method: "DELETE" })).status).toBe(200);
    await expect(openClient({ endpoints: [grpcUrl] }).delete(key)).rejects.toThrow("--allow-etcd-keys");
    const anonymous = openClient({ endpoints: [grpcUrl], allowEtcdKeys: true });
    expect(await anonymous.get(key)).toBeDefined();
    await current.kill();
    const restarted = await old.restart();
    await put(restarted);

    await restarted.kill();
    const upgraded = await current.restart();
    expect(await quorate(["upgrade", `--endpoints=${grpcUrl}`])).toMatchObject({ code: 0 });
    await eventually(() => expect(anonymous.get(key)).rejects.toThrow("a member's token"));
    await put(upgraded);
  });
});
