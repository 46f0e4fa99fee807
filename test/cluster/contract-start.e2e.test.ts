import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { type Socket, connect as dial } from "node:net";
import { join } from "node:path";
import { connect } from "@quorate/client";
import { type Cluster, quorate } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { withTimeout, eventually, hangMs } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { withEmptyCluster } from "./support/cluster-fixture.ts";
import { fetchView } from "./support/raw.ts";
import { openShell } from "./support/shell.ts";

const anyPorts = ["--listen-url", "http://127.0.0.1:0", "--listen-http-url", "http://127.0.0.1:0"];

describe("quorate start", () => {
  it("prints one line of JSON when it is ready", async () => {
    await withEmptyCluster({ flags: [] }, async ({ directory }) => {
      const shell = await openShell(directory);
      const line = `quorate start --form --name n1 --data-dir ${directory}/n1 ${anyPorts.join(" ")}`;
      const node = shell.type(line);
      await eventually("the ready line", () => node.stdout().includes("\n"));
      const { grpcUrl, httpUrl, ...rest } = JSON.parse(node.stdout()) as Record<string, string>;
      expect(rest).toEqual({ ready: true, name: "n1", clusterId: expect.any(String), storeId: expect.any(String) });
      for (const url of [grpcUrl, httpUrl]) expect(url).toMatch(/^http:\/\/127\.0\.0\.1:\d+$/);
      expect((await node.stop()).code).toBe(0);
    });
  });

  it("prefers flags to environment variables, and environment variables to the configuration file", async () => {
    await withEmptyCluster({ flags: [] }, async (cluster) => {
      const file = join(cluster.directory, "config.json");
      await writeFile(file, JSON.stringify({ "log-level": "error", "log-format": "console", form: true }));
      const node = await cluster.start("n1", ["--config-file", file, "--log-format", "json"], {
        env: { QUORATE_LOG_LEVEL: "info" },
      });
      await node.stop();
      // The log level comes from the variable, the format from the flag, and the bootstrap option from the file.
      expect(node.logs().map((line) => (JSON.parse(line) as { level: number }).level)).toContain(30);
      const unknown = await quorate(["start", "--config-file", file, "--form"], { env: { QUORATE_LOG_LEVEL: "loud" } });
      expect(unknown.code).toBe(64);
      expect(unknown.stderr).toContain("QUORATE_LOG_LEVEL");
    });
  });

  it("forms one cluster if every node has the same --initial-cluster list", async () => {
    await withEmptyCluster({ flags: [] }, async (cluster) => {
      const names = ["n3", "n1", "n2"];
      const urls = new Map<string, string>();
      for (const name of names) urls.set(name, `http://127.0.0.1:${await freePort()}`);
      const list = names.map((name) => `${name}=${urls.get(name)}`).join(",");
      const flagsOf = (name: string) => ["--listen-url", urls.get(name) ?? "", "--initial-cluster", list];
      const nodes = await Promise.all(names.map((name) => cluster.start(name, flagsOf(name))));
      expect(new Set(nodes.map(({ info }) => info.clusterId)).size).toBe(1);
      for (const { info } of nodes) expect((await fetchView(info.grpcUrl)).members).toEqual(["n1", "n2", "n3"]);
    });
  });

  it("logs a warning for --insecure and shows it in endpoint status", async () => {
    await withEmptyCluster({ flags: [] }, async (cluster) => {
      const flags = ["--form", "--insecure", "--listen-url", "http://0.0.0.0:0", "--advertise-url"];
      const port = await freePort();
      flags[3] = `http://0.0.0.0:${port}`;
      const node = await cluster.start("n1", [...flags, `http://127.0.0.1:${port}`]);
      const isWarning = (line: string) => line.includes("--insecure") && line.includes('"level":40');
      await eventually(() => expect(node.logs().some(isWarning)).toBe(true));
      const status = await quorate(["endpoint", "status", "-w", "json", "--endpoints", node.info.grpcUrl]);
      expect(JSON.parse(status.stdout)).toMatchObject([{ member: "n1", insecure: true }]);
    });
  });
});

describe("data directory validation at startup", () => {
  it("fails with CORRUPT if a byte of the log has changed", async () => {
    await withEmptyCluster({ flags: [] }, async (cluster) => {
      const node = await cluster.start("n1", ["--form"]);
      const client = connect({ endpoints: [node.info.grpcUrl], timeoutMs: hangMs });
      for (let index = 0; index < 20; index++) await client.put(`key/${index}`, "x".repeat(1_000));
      client.close();
      await node.kill();
      await damageLog(node.directory);
      await expectStartupFailure(cluster, "n1", "CORRUPT");
    });
  });

  it("fails with INCOMPLETE if LevelDB's CURRENT file is missing", async () => {
    await withEmptyCluster({ flags: [] }, async (cluster) => {
      const node = await cluster.start("n1", ["--form"]);
      await node.kill();
      await rm(join(node.directory, "CURRENT"));
      await expectStartupFailure(cluster, "n1", "INCOMPLETE");
    });
  });

  it("recreates a store whose creation was interrupted", async () => {
    await withEmptyCluster({ flags: [] }, async (cluster) => {
      const directory = join(cluster.directory, "n1");
      await mkdir(directory);
      for (const name of ["LOCK", "LOG", "000001.dbtmp"]) await writeFile(join(directory, name), "");
      expect((await cluster.start("n1", ["--form"])).info.clusterId).toMatch(/^[0-9a-f]{24}$/);
    });
  });
});

describe("a node with a limit of 128 open files and 200 unfinished requests", () => {
  it("serves existing clients, rejects new ones with OVERLOADED, and accepts them again once sockets are free", async () => {
    await withEmptyCluster({ flags: [] }, async ({ directory }) => {
      const shell = await openShell(directory);
      const start = `quorate start --form --name n1 --data-dir ${directory}/n1 ${anyPorts.join(" ")}`;
      const node = shell.type(`bash -c 'ulimit -n 128 && exec ${start}'`);
      await eventually("the ready line", () => node.stdout().includes("\n"));
      const { grpcUrl, httpUrl } = JSON.parse(node.stdout()) as Record<"grpcUrl" | "httpUrl", string>;
      const client = connect({ endpoints: [grpcUrl], timeoutMs: hangMs });
      await client.put("key", "value");
      const sockets = Array.from({ length: 200 }, () => startUnfinishedRequest(httpUrl));
      const read = () => fetch(`${httpUrl}/v1/kv/key`);
      const rejection = await eventually("a refusal", async () => {
        const response = await read();
        return response.status === 429 ? ((await response.json()) as unknown) : undefined;
      });
      expect(rejection).toMatchObject({ reason: "OVERLOADED", outcome: "not-applied" });
      // Write enough data that the store must open new files.
      for (let index = 0; index < 20; index++) await client.put(`key/${index}`, "x".repeat(1_000_000));
      for (const socket of sockets) socket.destroy();
      await eventually("an answer", async () => (await read()).status === 200);
      client.close();
      expect((await node.stop()).code).toBe(0);
    });
  });
});

function startUnfinishedRequest(httpUrl: string): Socket {
  const { hostname, port } = new URL(httpUrl);
  const socket = dial(Number(port), hostname);
  // The node closes connections beyond its limit.
  socket.on("error", () => undefined);
  socket.write(`PUT /v1/kv/other HTTP/1.1\r\nhost: ${hostname}\r\ncontent-length: 5\r\n\r\n`);
  return socket;
}

async function expectStartupFailure(cluster: Cluster, name: string, reason: string): Promise<void> {
  const node = cluster.spawn(name, ["--form"]);
  const exit = await withTimeout("the refusal", hangMs, node.exited);
  expect(node.logs().join("\n")).toContain(reason);
  expect(exit).toEqual({ code: 1, signal: null });
}

/** Changes a byte in the middle of the database's log. */
async function damageLog(directory: string): Promise<void> {
  const [name = ""] = (await readdir(directory)).filter((file) => /^\d+\.log$/.test(file));
  const file = join(directory, name);
  const bytes = await readFile(file);
  const middle = Math.floor(bytes.length / 2);
  bytes[middle] = (bytes[middle] ?? 0) ^ 0xff;
  await writeFile(file, bytes);
}
