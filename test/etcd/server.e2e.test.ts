import { cpSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { resolveCliScript, startGateway } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { captureOutput } from "../../tools/run.ts";
import { addAdministrator, withCluster, withClient, withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { requireProgram } from "../support/programs.ts";
import { etcdctl } from "./support/etcd.ts";
import { spawnQuorateEtcd } from "./support/gateways.ts";

const quorate = (...args: string[]): Promise<string> => captureOutput(process.execPath, [resolveCliScript(), ...args]);
const clientFlags = (folder: string): string[] => [
  "--cacert",
  join(folder, "ca.pem"),
  "--cert",
  join(folder, "client.pem"),
  "--key",
  join(folder, "client.key"),
];

it("requires client certificates, forwards over TLS and reloads certificates, on a secured cluster", async (context) => {
  const curl = (...args: string[]) =>
    captureOutput(requireProgram(context, "curl"), ["-sS", "--noproxy", "*", ...args]);
  await withCluster({ names: ["n1"], flags: [], tls: true }, async (cluster) => {
    const [own, foreign] = [join(cluster.directory, "gateway-certs"), dirname(cluster.tls!.ca)];
    await quorate("cert", "node", "--client", "client", "--out", own);
    const options = { endpoints: cluster.endpoints(), tls: cluster.tls };
    const token = await withClient(options, addAdministrator);
    const tokenFile = join(cluster.directory, "gateway.token");
    for (const command of [
      "role add gateway",
      "role grant gateway readwrite --prefix etcd/default/",
      `user add gateway --role gateway --out ${tokenFile}`,
      "auth enable",
    ]) {
      await quorate(
        ...command.split(" "),
        `--endpoints=${options.endpoints.join()}`,
        `--token=${token}`,
        ...clientFlags(foreign),
      );
    }
    const flags = [
      ...clientFlags(foreign),
      `--token-file=${tokenFile}`,
      `--cert-file=${own}/node.pem`,
      `--key-file=${own}/node.key`,
      `--trusted-ca-file=${own}/ca.pem`,
    ];
    const start = async () => await startGateway(cluster, { url: `https://127.0.0.1:${await freePort()}`, flags });
    const [first, second] = await Promise.all([start(), start()]);
    const at = ({ url }: typeof first) => etcdctl(context, [url], ...clientFlags(own));

    // On an overloaded machine a forwarded write can time out, and its gateway then becomes the writer.
    await eventually("a forwarded write", async () => {
      for (const gateway of [first, second]) {
        await at(gateway).run("put", "greeting", "hello");
        if ((await curl(...clientFlags(own), `${gateway.url}/metrics`)).includes("etcd_server_is_leader 0"))
          return true;
      }
      return undefined;
    });
    const range = [`${first.url}/v3/kv/range`, "--data", JSON.stringify({ key: btoa("greeting") })];
    expect(await curl("--http1.1", ...clientFlags(own), ...range)).toContain(btoa("hello"));
    await expect(curl("--cacert", `${own}/ca.pem`, ...range)).rejects.toThrow();
    await expect(curl(...clientFlags(foreign), "--cacert", `${own}/ca.pem`, ...range)).rejects.toThrow();
    await first.waitFor(/the TLS handshake failed/);

    const watch = at(second).start("watch", "greeting", "--rev=1");
    await watch.waitFor(/hello/);
    expect(await second.kill("SIGTERM")).toMatchObject({ code: 0 });
    await at(first).run("put", "greeting", "again");
    // These writes wait for checkpoints and trim the log, so the restarted gateway must load segments.
    const large = join(cluster.directory, "large.json");
    writeFileSync(large, JSON.stringify({ key: btoa("large"), value: Buffer.alloc(2 ** 20).toString("base64") }));
    for (let count = 0; count < 10; count++) {
      expect(await curl(...clientFlags(own), `${first.url}/v3/kv/put`, "--data", `@${large}`)).toContain("revision");
    }
    await second.restart();
    await watch.waitFor(/again/);

    writeFileSync(join(own, "node.pem"), "incomplete");
    expect(await curl(...clientFlags(own), ...range)).toContain(btoa("again"));
    cpSync(foreign, own, { recursive: true });
    expect(await curl(...clientFlags(foreign), ...range)).toContain(btoa("again"));
  });
});

it("waits for its cluster, and exits with 1 when another cluster replaces it", async () => {
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    const freeUrl = async (): Promise<string> => `http://127.0.0.1:${await freePort()}`;
    const [nodeUrl, metricsUrl] = [await freeUrl(), await freeUrl()];
    const flags = [`--endpoints=${nodeUrl}`, "--listen-client-urls=http://127.0.0.1:0"];
    const [gateway, impatient] = [
      spawnQuorateEtcd([...flags, `--listen-metrics-urls=${metricsUrl}`]),
      spawnQuorateEtcd(flags),
    ];
    const statuses = () =>
      Promise.all(
        ["livez", "readyz", "v3/kv/range"].map(async (path) => (await fetch(`${metricsUrl}/${path}`)).status),
      );
    for (const each of [gateway, impatient]) await each.waitFor(/loading the namespace/);
    expect(await statuses()).toEqual([200, 503, 404]);
    expect(await impatient.kill("SIGTERM")).toMatchObject({ code: 0 });

    const node = await cluster.start("n1", ["--form", "--listen-url", nodeUrl]);
    await gateway.waitFor(/is ready/);
    expect(await statuses()).toEqual([200, 200, 404]);

    await node.kill();
    await cluster.start("other", ["--form", "--listen-url", nodeUrl]);
    expect(await gateway.waitForExit()).toMatchObject({ code: 1 });
    expect(gateway.output()).toMatch(/^error: .*cluster/m);
  });
});
