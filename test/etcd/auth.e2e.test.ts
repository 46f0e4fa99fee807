import { join } from "node:path";
import { resolveCliScript, startGateway } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { expect, it } from "vitest";
import { captureOutput } from "../../tools/run.ts";
import { withCluster } from "../cluster/support/cluster-fixture.ts";
import { requireProgram } from "../support/programs.ts";
import { type Etcdctl, etcdctl } from "./support/etcd.ts";

const setUp = [
  "user add root --no-password",
  "user grant-role root root",
  "role add app",
  "role grant-permission app readwrite /app/ --prefix",
  "user add app:secret",
  "user grant-role app app",
  "auth enable",
];

async function hashesOf(client: Etcdctl): Promise<number[]> {
  const results: { HashKV: { hash: number } }[] = JSON.parse(
    await client.run("endpoint", "hashkv", "--cluster", "-w=json"),
  );
  return results.map(({ HashKV }) => HashKV.hash);
}

it("all gateways agree on certificate names, passwords, tokens and hashes, also after a restart", async (context) => {
  const curl = requireProgram(context, "curl");
  await withCluster({ names: ["n1"], flags: [] }, async (cluster) => {
    const certs = join(cluster.directory, "certs");
    const clients = ["root", "app", "stranger"].flatMap((name) => ["--client", name]);
    await captureOutput(process.execPath, [resolveCliScript(), "cert", "node", ...clients, "--out", certs]);
    const flags = [
      `--cert-file=${certs}/node.pem`,
      `--key-file=${certs}/node.key`,
      `--trusted-ca-file=${certs}/ca.pem`,
      "--client-cert-auth",
    ];
    const start = async () => await startGateway(cluster, { url: `https://127.0.0.1:${await freePort()}`, flags });
    const gateways = await Promise.all([start(), start(), start()]);
    const tls = (name: string) => [
      "--cacert",
      `${certs}/ca.pem`,
      "--cert",
      `${certs}/${name}.pem`,
      "--key",
      `${certs}/${name}.key`,
    ];
    const post = async (url: string, name: string, body: object, token = "") => {
      const args = ["-sS", "--noproxy", "*", ...tls(name), "-H", `Authorization:${token}`, "-d", JSON.stringify(body)];
      return JSON.parse(await captureOutput(curl, [...args, url]));
    };
    const root = etcdctl(context, [gateways[0].url], ...tls("root"));
    for (const command of setUp) await root.run(...command.split(" "));
    const { token } = await post(`${gateways[1].url}/v3/auth/authenticate`, "stranger", {
      name: "app",
      password: "secret",
    });
    const range = { key: btoa("/app/url") };
    const readWithToken = () =>
      Promise.all(gateways.map(({ url }) => post(`${url}/v3/kv/range`, "stranger", range, token)));
    const [emptyHash] = await hashesOf(root);

    for (const { url } of gateways) {
      const as = (name: string, ...more: string[]) => etcdctl(context, [url], ...tls(name), ...more);
      await as("app").run("put", "/app/url", url);
      await expect(as("app").run("put", "/other", "x")).rejects.toThrow("permission denied");
      await expect(as("stranger").run("get", "/app/url")).rejects.toThrow("permission denied");
      expect(await as("stranger", "--user=app:secret").run("lock", "/app/lock", "echo", "held")).toBe("held");
      // A password takes precedence over the certificate.
      await expect(as("root", "--user=app:secret").run("defrag")).rejects.toThrow("permission denied");
      await expect(as("root", "--user=app:wrong").run("get", "/app/url")).rejects.toThrow("authentication failed");
      expect(await post(`${url}/v3/kv/range`, "app", range)).toMatchObject({ kvs: [{ value: btoa(url) }] });
    }
    const found = gateways.map(() => ({ kvs: [{ value: btoa(gateways[2].url) }] }));
    expect(await readWithToken()).toMatchObject(found);
    const [hash] = await hashesOf(root);
    expect(hash).not.toBe(emptyHash);

    await Promise.all(gateways.map((gateway) => gateway.restart()));
    expect(await readWithToken()).toMatchObject(found);
    await root.run("defrag", "--cluster");
    expect(await hashesOf(root)).toEqual([hash, hash, hash]);
    const full = await Promise.all(gateways.map(({ url }) => post(`${url}/v3/maintenance/hash`, "root", {})));
    expect(full).toMatchObject(gateways.map(() => ({ hash: Number(full[0].hash) })));

    await post(`${gateways[2].url}/v3/auth/user/changepw`, "root", { name: "app", password: "new" });
    expect(await readWithToken()).toMatchObject(gateways.map(() => ({ message: "etcdserver: invalid auth token" })));
  });
});
