import { X509Certificate } from "node:crypto";
import { copyFileSync, readFileSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { quorate, spawnProcess } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { root } from "../../tools/workspace.ts";
import { requireProgram } from "../support/programs.ts";
import { withEmptyCluster } from "./support/cluster-fixture.ts";

async function cli(...args: readonly string[]): Promise<void> {
  expect(await quorate(args)).toMatchObject({ code: 0 });
}

it("Prometheus scrapes a node with TLS and authentication, and notices when it is down", async (context) => {
  const program = requireProgram(context, "prometheus");
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    const pathOf = (name: string): string => join(cluster.directory, name);
    await cli("cert", "n1=127.0.0.1", "--out", cluster.directory);
    const node = await cluster.start("n1", [
      "--form",
      "--listen-url",
      "https://127.0.0.1:0",
      "--listen-http-url",
      "https://127.0.0.1:0",
      "--cert-file",
      pathOf("n1.pem"),
      "--key-file",
      pathOf("n1.key"),
      "--trusted-ca-file",
      pathOf("ca.pem"),
    ]);
    const own = ["--cert", pathOf("client.pem"), "--key", pathOf("client.key")];
    const flags = ["--endpoints", node.info.grpcUrl, "--cacert", pathOf("ca.pem"), ...own, "--timeout", `${hangMs}ms`];
    await cli("user", "add", "prometheus", "--out", pathOf("prometheus.token"), ...flags);
    await cli("user", "add", "alice", "--role", "admin", "--out", pathOf("alice.token"), ...flags);
    await cli("auth", "enable", "--token-file", pathOf("alice.token"), ...flags);

    copyFileSync(join(root, "deploy/monitoring/alerts.yaml"), pathOf("alerts.yaml"));
    const config = readFileSync(join(root, "deploy/monitoring/prometheus.yaml"), "utf8");
    const targets = `targets: ["${new URL(node.info.httpUrl).host}"]`;
    const intervals = "global: { scrape_interval: 2s, evaluation_interval: 1s }\n";
    writeFileSync(pathOf("prometheus.yaml"), intervals + config.replace(/targets: .*/, targets));
    const address = `127.0.0.1:${await freePort()}`;
    const paths = ["--config.file", pathOf("prometheus.yaml"), "--storage.tsdb.path", pathOf("tsdb")];
    cluster.adopt(spawnProcess(program, [...paths, "--web.listen-address", address]));
    const queryValue = (query: string): Promise<number> =>
      eventually(query, async () => {
        const response = await fetch(`http://${address}/api/v1/query?${new URLSearchParams({ query })}`);
        const { data } = (await response.json()) as { data: { result: { value: [number, string] }[] } };
        return data.result.map(({ value }) => Number(value[1]))[0];
      });
    const { blocks, bsize } = statfsSync(node.directory);
    expect(await queryValue("quorate_disk_size_bytes")).toBe(blocks * bsize);
    expect(await queryValue("quorate_disk_available_bytes")).toBeGreaterThan(0);
    for (const name of ["n1.pem", "ca.pem"]) {
      const { serialNumber, validTo } = new X509Certificate(readFileSync(pathOf(name)));
      const expiry = await queryValue(`quorate_tls_certificate_expiry_timestamp_seconds{serial="${serialNumber}"}`);
      expect(expiry * 1_000).toBe(Date.parse(validTo));
    }
    await node.kill();
    expect(await queryValue('ALERTS{alertname="QuorateAllTargetsDown",job="quorate"}')).toBe(1);
  });
});
