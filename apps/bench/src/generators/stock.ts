import { delimiter, join } from "node:path";
import { createTempDirectory, runCommand } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { services } from "@quorate/protos";
import type { StoreNode } from "../clusters/cluster.ts";
import { etcd } from "../etcd/api.ts";
import type { System } from "../systems.ts";
import { OPERATION_TIMEOUT_MS } from "./driver.ts";
import type { Load, LoadReport } from "./load.ts";
import { formatKey, randomValue } from "./loops.ts";

/** Makes Go use the installed sources of grpc-go, by default Debian's, so that the build downloads nothing. */
export const goEnv = {
  GO111MODULE: "off",
  CGO_ENABLED: "0",
  GOPATH: [process.env["GOPATH"], "/usr/share/gocode"].filter(Boolean).join(delimiter),
};

/** Tells the user what to install. */
export const goRequirement =
  "the stock/* cells need Go and grpc-go (Debian packages: golang-go golang-google-grpc-dev)";

let build: Promise<string> | undefined;

/** Compiles the Go client once per process, and resolves with its path. */
export function buildStockClient(): Promise<string> {
  build ??= compile().catch((error: unknown) => {
    throw new Error(`${goRequirement}: ${String(error)}`, { cause: error });
  });
  return build;
}

async function compile(): Promise<string> {
  const program = join(createTempDirectory("stock-client").path, "stock-client");
  const options = { cwd: join(import.meta.dirname, "../../stock-client"), env: goEnv, timeoutMs: 5 * hangMs };
  const { code, stderr } = await runCommand("go", ["build", "-o", program], options);
  if (code !== 0) throw new Error(stderr);
  return program;
}

/** Runs a closed-loop load of `get`, `put` or `create` through the Go client, with one connection per node. */
export async function runStockLoad(
  program: string,
  { kind }: Pick<System, "kind">,
  nodes: readonly Pick<StoreNode, "endpoint">[],
  { operation, pace, keys, valueBytes, seed, warmUpMs, measureMs }: Load & { readonly pace: { kind: "closed" } },
): Promise<readonly [LoadReport]> {
  const [get, put] = kind === "quorate" ? [services.KV.Get, services.KV.Put] : [etcd.Range, etcd.Put];
  const input = JSON.stringify({
    addresses: nodes.map(({ endpoint }) => new URL(endpoint).host),
    method: (operation === "get" ? get : put).path,
    operation,
    callers: pace.inFlight,
    prefix: formatKey(keys, ""),
    keys: keys.count,
    value: randomValue(valueBytes).toString("base64"),
    seed,
    warmUpMs,
    measureMs,
    timeoutMs: OPERATION_TIMEOUT_MS,
  });
  const { code, stdout, stderr } = await runCommand(program, [], { input, timeoutMs: warmUpMs + measureMs + hangMs });
  if (code !== 0) throw new Error(`the grpc-go client failed: ${stderr}`);
  return [JSON.parse(stdout) as LoadReport];
}
