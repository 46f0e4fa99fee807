import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "@quorate/client";
import { resolveCliScript, runCommand, spawnProcess } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually, hangMs } from "@quorate/harness/wait";
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { requireProgram } from "../support/programs.ts";
import { withCluster } from "./support/cluster-fixture.ts";
import { longTimeoutFlags } from "./support/flags.ts";

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-import-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
});

/** Runs a server until the test ends. */
function startServer(program: string, args: readonly string[]): void {
  const server = spawnProcess(program, args);
  onTestFinished(async () => void (await server.kill()));
}

/** Resolves with the standard output of a program, and rejects unless it exits with 0. */
async function runProgram(program: string, args: readonly string[], input = ""): Promise<string> {
  // Importing 100,000 keys can take minutes on a busy host.
  const { code, stdout, stderr } = await runCommand(program, args, { input, cwd: folder, timeoutMs: 4 * hangMs });
  expect(code, stderr).toBe(0);
  return stdout;
}

/** Runs `quorate` with a heap that is too small for the parsed input, and logs its time and peak memory. */
async function quorate(args: readonly string[], input = ""): Promise<string> {
  const report = `process.on("exit", () => require("fs").writeFileSync("rss", String(process.resourceUsage().maxRSS)));`;
  writeFileSync(join(folder, "report.cjs"), report);
  const startedAt = performance.now();
  const node = ["--max-old-space-size=40", "--require=./report.cjs"];
  const stdout = await runProgram(process.execPath, [...node, resolveCliScript(), ...args], input);
  const mebibytes = Math.round(Number(readFileSync(join(folder, "rss"), "utf8")) / 1024);
  console.log(`quorate ${args[0]}: ${Math.round(performance.now() - startedAt)} ms, peak RSS ${mebibytes} MiB`);
  return stdout;
}

/** Converts an export to "KEY VALUE" lines, both in base64. */
function parseExport(text: string): readonly string[] {
  return text
    .trimEnd()
    .split("\n")
    .map((line) => {
      const { key, value = "", valueBase64 } = JSON.parse(line) as Record<string, string | undefined>;
      return `${base64(key ?? "")} ${valueBase64 ?? base64(value)}`;
    });
}

function base64(data: string | Uint8Array): string {
  return Buffer.from(data).toString("base64");
}

/** Text, binary and empty values, and one of 1 MiB. */
function sampleValue(index: number): string | Uint8Array {
  if (index === 7) return Buffer.alloc(1024 ** 2, 0xfe);
  if (index % 100 === 0) return "";
  return index % 10 === 1 ? Buffer.alloc(200, index % 256) : `{"größe":${index}}\n`.repeat(10);
}

it("the CLI imports 100,000 keys from etcd and exports identical keys and values", async (context) => {
  const [etcd, etcdctl] = [requireProgram(context, "etcd"), requireProgram(context, "etcdctl")];
  const [keys, batch] = [100_000, 2_000];
  const [url, peerUrl] = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
  startServer(etcd, [
    `--data-dir=${join(folder, "etcd")}`,
    `--listen-client-urls=${url}`,
    `--advertise-client-urls=${url}`,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=default=${peerUrl}`,
    `--max-txn-ops=${batch}`,
    "--max-request-bytes=4000000",
  ]);
  const etcdArgs = [`--endpoints=${url}`, "--command-timeout=60s"];
  const granted = await eventually("etcd", () => runProgram(etcdctl, [...etcdArgs, "lease", "grant", "3600"]));
  const lease = BigInt(`0x${granted.split(" ")[1]}`).toString();
  for (let from = 0; from < keys; from += batch) {
    const success = Array.from({ length: batch }, (_, offset) => from + offset).map((index) => ({
      requestPut: {
        key: base64(`app/ü/${index}`),
        value: base64(sampleValue(index)),
        lease: index % 1_000 === 5 ? lease : "0",
      },
    }));
    const response = await fetch(`${url}/v3/kv/txn`, { method: "POST", body: JSON.stringify({ success }) });
    expect(await response.json()).toMatchObject({ succeeded: true });
  }
  const dump = await runProgram(etcdctl, [...etcdArgs, "get", "", "--prefix", "-w", "json"]);
  const { kvs } = JSON.parse(dump) as { readonly kvs: readonly { key: string; value?: string }[] };
  expect(kvs).toHaveLength(keys);

  const checkRoundTrip = async (endpoints: string): Promise<void> => {
    const summary = await quorate(["import", "-", "--etcd-leases=1h", "-wjson", endpoints], dump);
    expect(JSON.parse(summary)).toMatchObject({ format: "etcd", written: keys });
    const exported = await quorate(["export", endpoints]);
    const pairs = parseExport(exported);
    expect(pairs).toHaveLength(keys);
    expect(kvs.filter(({ key, value = "" }, index) => pairs[index] !== `${key} ${value}`).slice(0, 3)).toEqual([]);
    expect(exported.match(/,"ttlMs":\d+,"expiresAt":"[^"]+"\t?\}\n/g)).toHaveLength(keys / 1_000);
  };
  const options = { names: ["n1", "n2", "n3"], flags: longTimeoutFlags };
  await withCluster(options, (cluster) => checkRoundTrip(`--endpoints=${cluster.endpoints().join(",")}`), 480_000);
});

it("the CLI imports a Consul export over TLS while a node is killed", async (context) => {
  const consul = requireProgram(context, "consul");
  const [http, serf, rpc] = [await freePort(), await freePort(), await freePort()];
  const ports = `ports { http=${http} serf_lan=${serf} server=${rpc} dns=-1 grpc=-1 serf_wan=-1 }`;
  startServer(consul, [
    "agent",
    "-dev",
    "-bind=127.0.0.1",
    `-hcl=disable_update_check=true connect { enabled=false } ${ports}`,
  ]);
  const consulKv = (command: string, ...args: readonly string[]): Promise<string> =>
    runProgram(consul, ["kv", command, `-http-addr=127.0.0.1:${http}`, ...args]);
  await eventually("Consul", () => consulKv("put", "-flags=18446744073709551615", "flagged", "x"));
  await consulKv("put", "folder/");
  for (let from = 0; from < 6_400; from += 64) {
    const operations = Array.from({ length: 64 }, (_, offset) => ({
      KV: { Verb: "set", Key: `folder/${from + offset}`, Value: base64(sampleValue(10 + from + offset)) },
    }));
    const response = await fetch(`http://127.0.0.1:${http}/v1/txn`, {
      method: "PUT",
      body: JSON.stringify(operations),
    });
    expect(await response.json()).toMatchObject({ Errors: null });
  }
  const dump = await consulKv("export");
  writeFileSync(join(folder, "consul.json"), dump);
  const expected = (JSON.parse(dump) as { key: string; value: string }[]).map(
    (one) => `${base64(one.key)} ${one.value}`,
  );
  expect(expected).toHaveLength(6_402);

  await withCluster({ names: ["n1", "n2", "n3"], flags: longTimeoutFlags, tls: true }, async (cluster) => {
    const { ca, cert, key } = cluster.tls ?? {};
    const flags = [
      `--endpoints=${cluster.endpoints("n1").join(",")}`,
      `--cacert=${ca}`,
      `--cert=${cert}`,
      `--key=${key}`,
    ];
    const client = connect({ endpoints: cluster.endpoints("n2"), tls: cluster.tls, timeoutMs: hangMs });
    onTestFinished(() => client.close());
    const killed = (async () => {
      for await (const event of client.watch({ prefix: "folder/" })) if (event.type === "put") break;
      await cluster.node("n1").kill();
    })();
    const [summary] = await Promise.all([
      quorate(["import", "consul.json", "--ignore-consul-flags", "-wjson", ...flags]),
      killed,
    ]);
    expect(JSON.parse(summary)).toMatchObject({ format: "consul", written: expected.length });
    expect(parseExport(await quorate(["export", ...flags]))).toEqual(expected);
  });
});
