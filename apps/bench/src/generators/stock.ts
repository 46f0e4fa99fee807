import { cpSync, globSync, mkdirSync } from "node:fs";
import { delimiter, join } from "node:path";
import { createTempDirectory, runCommand } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { services } from "@quorate/protos";
import type { StoreNode } from "../clusters/cluster.ts";
import { etcd } from "../etcd/api.ts";
import { connectGrpc } from "../grpc.ts";
import type { System } from "../systems.ts";
import { OPERATION_TIMEOUT_MS } from "./driver.ts";
import { durationMsOf, type Load, type LoadReport, type Surge, type SurgeReport } from "./load.ts";
import { formatKey, randomValue } from "./loops.ts";

/** Makes Go use the installed sources of grpc-go, by default Debian's, so that the build downloads nothing. */
export const goEnv = {
  GO111MODULE: "off",
  CGO_ENABLED: "0",
  GOPATH: [process.env["GOPATH"], "/usr/share/gocode"].filter(Boolean).join(delimiter),
};

/** Tells the user what to install. */
export const goRequirement =
  "the cells with grpc-go need Go and grpc-go (Debian packages: golang-go golang-google-grpc-dev)";

export const exampleRequirement =
  "the cell with the Go example needs protoc and go-with-grpc, which .ci/install-tools installs";

const root = join(import.meta.dirname, "../../../..");
const sourceFolder = join(root, "apps/bench/stock-client");

let build: Promise<string> | undefined;
let exampleBuild: Promise<string> | undefined;

/** Compiles the Go client once per process, and resolves with its path. */
export function buildStockClient(): Promise<string> {
  build ??= compile().catch((error: unknown) => {
    throw new Error(`${goRequirement}: ${String(error)}`, { cause: error });
  });
  return build;
}

async function compile(): Promise<string> {
  const program = join(createTempDirectory("stock-client").path, "stock-client");
  await runTool("go", ["build", "-o", program], sourceFolder, goEnv);
  return program;
}

/** Like {@link buildStockClient}, with the batching client of the Go example. */
export function buildExampleClient(): Promise<string> {
  exampleBuild ??= compileWithExample().catch((error: unknown) => {
    throw new Error(`${exampleRequirement}: ${String(error)}`, { cause: error });
  });
  return exampleBuild;
}

async function compileWithExample(): Promise<string> {
  const { path: GOPATH } = createTempDirectory("example-client");
  const [module, protos] = [join(GOPATH, "src/example.com/quorate"), join(root, "protos")];
  for (const part of ["go.mod", "cluster"])
    cpSync(join(root, "examples/go", part), join(module, part), { recursive: true });
  cpSync(sourceFolder, join(module, "bench"), { recursive: true });
  mkdirSync(join(module, "gen"));
  const outputs = ["go", "go-grpc"].map((plugin) => `--${plugin}_out=paths=source_relative:${module}/gen`);
  await runTool("protoc", [...outputs, ...globSync("quorate/v1/*.proto", { cwd: protos })], protos, {});
  await runTool("go-with-grpc", ["build", "-trimpath", "-tags=example", "-o", "client", "./bench"], module, { GOPATH });
  return join(module, "client");
}

async function runTool(tool: string, args: readonly string[], cwd: string, env: Record<string, string>): Promise<void> {
  const { code, stderr } = await runCommand(tool, args, { cwd, env, timeoutMs: 10 * hangMs });
  if (code !== 0) throw new Error(stderr);
}

/** Runs a closed-loop load of `get`, `put` or `create` through the Go client, with one connection per node. */
export async function runStockLoad(
  program: string,
  { kind }: Pick<System, "kind">,
  nodes: readonly Pick<StoreNode, "endpoint">[],
  load: Load & { readonly pace: { kind: "closed" }; readonly client?: string },
): Promise<readonly [LoadReport]> {
  const { operation, pace, keys, valueBytes, seed, warmUpMs, measureMs } = load;
  const [get, put] = kind === "quorate" ? [services.KV.Get, services.KV.Put] : [etcd.Range, etcd.Put];
  const report = await runProgram(program, nodes, warmUpMs + measureMs, {
    method: (operation === "get" ? get : put).path,
    operation,
    // etcd has no batches, so it gets unary calls at all nodes.
    batched: load.client === "go-example" && kind === "quorate",
    callers: pace.inFlight,
    prefix: formatKey(keys, ""),
    keys: keys.count,
    value: randomValue(valueBytes).toString("base64"),
    seed,
    warmUpMs,
    measureMs,
    timeoutMs: OPERATION_TIMEOUT_MS,
  });
  return [report as LoadReport];
}

/** Runs a surge through the Go client, with one connection and one lease per node. */
export async function runStockSurge(
  program: string,
  { kind }: Pick<System, "kind">,
  nodes: readonly Pick<StoreNode, "endpoint">[],
  { valueBytes, timeoutMs, ...surge }: Surge & { readonly timeoutMs: number },
): Promise<SurgeReport> {
  const { Grant, KeepAlive } = services.Lease;
  const [put, renew] = kind === "quorate" ? [services.KV.Put, KeepAlive] : [etcd.Put, etcd.LeaseKeepAlive];
  const grantAndEncodeRenewal = async ({ endpoint }: Pick<StoreNode, "endpoint">): Promise<string> => {
    const connection = connectGrpc(endpoint);
    const renewal =
      kind === "quorate"
        ? connection.call(Grant, { ttlMs: surge.leaseTtlMs }, hangMs).then(KeepAlive.requestSerialize)
        : connection
            .call(etcd.LeaseGrant, { TTL: surge.leaseTtlMs / 1_000 }, hangMs)
            .then(etcd.LeaseKeepAlive.requestSerialize);
    return Buffer.from(await renewal.finally(() => connection.close())).toString("base64");
  };
  const renewals = await Promise.all(nodes.map(grantAndEncodeRenewal));
  const report = await runProgram(program, nodes, durationMsOf(surge), {
    method: put.path,
    operation: "create",
    prefix: "surge/",
    value: randomValue(valueBytes).toString("base64"),
    timeoutMs,
    surge: { ...surge, renewalMethod: renew.path, renewals },
  });
  return report as SurgeReport;
}

async function runProgram(
  program: string,
  nodes: readonly Pick<StoreNode, "endpoint">[],
  durationMs: number,
  load: object,
): Promise<unknown> {
  const input = JSON.stringify({ ...load, addresses: nodes.map(({ endpoint }) => new URL(endpoint).host) });
  const { code, stdout, stderr } = await runCommand(program, [], { input, timeoutMs: durationMs + hangMs });
  if (code !== 0) throw new Error(`the grpc-go client failed: ${stderr}`);
  return JSON.parse(stdout);
}
