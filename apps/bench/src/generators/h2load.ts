import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createTempDirectory, runCommand } from "@quorate/harness";
import { type H2loadReport, parseH2load, mergeReports } from "./h2load-output.ts";

/** A unary gRPC request that h2load sends repeatedly. */
export interface H2loadCall {
  /** `http://host:port/package.Service/Method`. */
  readonly url: string;
  /** The encoded message. */
  readonly message: Uint8Array;
}

/** A load that h2load processes generate. */
export interface H2loadOptions {
  /** Each call gets its own process. */
  readonly calls: readonly H2loadCall[];
  /** The total number of requests in flight, divided evenly among the h2load processes. */
  readonly inFlight: number;
  readonly warmUpMs: number;
  readonly measureMs: number;
}

const SLACK_MS = 20_000;

/** Runs one h2load process per call concurrently, and combines their reports. */
export async function runH2load(load: H2loadOptions): Promise<H2loadReport> {
  const { path: folder, remove } = createTempDirectory("h2load");
  try {
    const shares = splitConcurrency(load.inFlight, load.calls.length);
    const runs = load.calls.slice(0, shares.length).map(async (call, index) => {
      const body = join(folder, `body-${index}`);
      await writeFile(body, frameGrpcMessage(call.message));
      return await runProcess(call.url, body, shares[index] ?? 1, load);
    });
    return mergeReports(await Promise.all(runs));
  } finally {
    remove();
  }
}

/** Adds the gRPC frame header: the compression flag (off) and the length. */
export function frameGrpcMessage(message: Uint8Array): Buffer {
  const head = Buffer.alloc(5);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, message]);
}

/** Divides `inFlight` among at most `processes` processes, so that each gets at least one. */
export function splitConcurrency(inFlight: number, processes: number): readonly number[] {
  const count = Math.min(inFlight, processes);
  const [least, more] = [Math.floor(inFlight / count), inFlight % count];
  return Array.from({ length: count }, (_, index) => least + (index < more ? 1 : 0));
}

async function runProcess(
  url: string,
  body: string,
  inFlight: number,
  { warmUpMs, measureMs }: H2loadOptions,
): Promise<H2loadReport> {
  const args = ["-c", "1", "-t", "1", "-m", String(inFlight), "-d", body];
  const time = ["-D", `${measureMs}ms`, "--warm-up-time", `${warmUpMs}ms`];
  const headers = ["-H", "content-type: application/grpc", "-H", "te: trailers"];
  const timeoutMs = warmUpMs + measureMs + SLACK_MS;
  const { stdout, stderr } = await runCommand("h2load", [...args, ...time, ...headers, url], { timeoutMs });
  return parseH2load(stdout + stderr);
}
