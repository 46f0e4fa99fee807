import { type ManagedProcess, spawnEtcd } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import type { TestContext } from "vitest";
import { captureOutput } from "../../../tools/run.ts";
import { requireProgram } from "../../support/programs.ts";
import { endWithTest, startProcess, temporaryDirectory } from "./server-process.ts";

/** Runs a single-member etcd 3.5, without fsync, until the test ends. Skips the test if that is not installed. */
export async function startEtcd(
  context: Pick<TestContext, "skip">,
  flags: readonly string[] = [],
): Promise<ManagedProcess & { readonly url: string }> {
  const program = requireProgram(context, "etcd");
  if (!(await captureOutput(program, ["--version"])).includes("Version: 3.5."))
    context.skip(`${program} is not etcd 3.5`);
  const members = await spawnEtcd({ program, directory: temporaryDirectory(), flags: ["--unsafe-no-fsync", ...flags] });
  const etcd = endWithTest(members.at(0)!);
  await etcd.waitFor(/serving client traffic/);
  return etcd;
}

/** Runs etcdctl against fixed endpoints. */
export interface Etcdctl {
  /** Resolves with the trimmed standard output, and rejects unless etcdctl exits with 0. */
  run(...args: readonly string[]): Promise<string>;
  /** Starts a command that keeps running, such as `watch`. */
  start(...args: readonly string[]): ManagedProcess;
}

/** Skips the test if etcdctl is not installed. */
export function etcdctl(context: Pick<TestContext, "skip">, urls: readonly string[], ...flags: string[]): Etcdctl {
  const program = requireProgram(context, "etcdctl");
  const timeouts = [`--dial-timeout=${hangMs}ms`, `--command-timeout=${hangMs}ms`];
  const common = [`--endpoints=${urls.join(",")}`, ...timeouts, ...flags];
  return {
    run: async (...args) => (await captureOutput(program, [...common, ...args])).trim(),
    start: (...args) => startProcess(program, [...common, ...args]),
  };
}
