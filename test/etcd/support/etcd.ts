import { execFileSync } from "node:child_process";
import { freePort } from "@quorate/harness/ports";
import type { TestContext } from "vitest";
import { captureOutput } from "../../../tools/run.ts";
import { requireProgram } from "../../support/programs.ts";
import { patienceMs, type ServerProcess, startProcess, temporaryDirectory } from "./server-process.ts";

/** Runs a single-member etcd 3.5, without fsync, until the test ends. Skips the test if that is not installed. */
export async function startEtcd(
  context: Pick<TestContext, "skip">,
  flags: readonly string[] = [],
): Promise<ServerProcess & { readonly url: string }> {
  const program = requireProgram(context, "etcd");
  if (!execFileSync(program, ["--version"]).includes("Version: 3.5.")) context.skip(`${program} is not etcd 3.5`);
  const scheme = flags.some((flag) => flag.startsWith("--cert-file")) ? "https" : "http";
  const [url, peerUrl] = [`${scheme}://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
  const etcd = startProcess(program, [
    `--data-dir=${temporaryDirectory()}`,
    `--listen-client-urls=${url}`,
    `--advertise-client-urls=${url}`,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=default=${peerUrl}`,
    "--unsafe-no-fsync",
    ...flags,
  ]);
  await etcd.waitFor(/serving client traffic/);
  return { ...etcd, url };
}

/** Runs etcdctl against fixed endpoints. */
export interface Etcdctl {
  /** Resolves with the trimmed standard output, and rejects unless etcdctl exits with 0. */
  run(...args: readonly string[]): Promise<string>;
  /** Starts a command that keeps running, such as `watch`. */
  start(...args: readonly string[]): ServerProcess;
}

/** Skips the test if etcdctl is not installed. */
export function etcdctl(context: Pick<TestContext, "skip">, urls: readonly string[], ...flags: string[]): Etcdctl {
  const program = requireProgram(context, "etcdctl");
  const timeouts = [`--dial-timeout=${patienceMs}ms`, `--command-timeout=${patienceMs}ms`];
  const common = [`--endpoints=${urls.join(",")}`, ...timeouts, ...flags];
  return {
    run: async (...args) => (await captureOutput(program, [...common, ...args])).trim(),
    start: (...args) => startProcess(program, [...common, ...args]),
  };
}
