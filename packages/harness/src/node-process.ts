import { join } from "node:path";
import {
  type CommandOptions,
  type CommandResult,
  formatExit,
  formatLastLogLines,
  killOnFailure,
  type ManagedProcess,
  type ProcessOptions,
  runCommand,
  spawnProcess,
} from "./process.ts";

/** The line a node prints when it is ready. */
export interface ReadyInfo {
  readonly name: string;
  readonly grpcUrl: string;
  readonly httpUrl: string;
  readonly clusterId: string;
  readonly storeId: string;
}

export interface NodeOptions extends ProcessOptions {
  readonly name: string;
  readonly directory: string;
  /** The flags besides `--name`, `--data-dir` and the listen URLs, which default to port 0 on loopback. */
  readonly flags: readonly string[];
  /** The script of another `quorate`; by default that of this workspace. */
  readonly script?: string | undefined;
}

/** A node running as a child process. Its `logs` are the complete lines of its standard error. */
export interface NodeProcess extends ManagedProcess {
  readonly directory: string;
  readonly options: NodeOptions;
  /** Has no deadline. Rejects if the process ends first; its last log lines are in the message. */
  readonly ready: Promise<ReadyInfo>;
}

/** A node that has printed its ready line. */
export interface ReadyNode extends NodeProcess {
  readonly info: ReadyInfo;
}

const timerMsMax = 2 ** 31 - 1;

/** The script of the binary `quorate`, to be run with `process.execPath`. */
export function resolveCliScript(): string {
  // By path, because the tests of that package depend on this one.
  return join(import.meta.dirname, "../../../apps/node/dist/main.js");
}

/** Runs `quorate` to completion. */
export function quorate(
  args: readonly string[],
  options: CommandOptions & Pick<NodeOptions, "script"> = {},
): Promise<CommandResult> {
  return runCommand(process.execPath, [options.script ?? resolveCliScript(), ...args], { name: "quorate", ...options });
}

/** Starts a node and does not wait; for nodes that are expected not to become ready. */
export function spawnNode(options: NodeOptions): NodeProcess {
  const { name, directory, script = resolveCliScript() } = options;
  const node = spawnProcess(process.execPath, [script, "start", ...nodeFlags(options)], options);
  const ready = readReadyLine(node, timerMsMax).catch(async () => {
    throw new Error(
      `${name} exited before it was ready (${formatExit(await node.exited)})${formatLastLogLines(node.logs())}`,
    );
  });
  // Avoids an unhandled rejection if the caller never awaits `ready`.
  ready.catch(() => undefined);
  return { ...node, directory, options, ready, logs: () => node.stderr().split("\n").slice(0, -1) };
}

/** Starts a node and resolves when it is ready; see {@link waitUntilReady}. */
export async function startNode(options: NodeOptions): Promise<ReadyNode> {
  return await waitUntilReady(spawnNode(options));
}

/** Waits for the node to become ready. If it hangs, kills it and rejects with its last log lines. */
export async function waitUntilReady(node: NodeProcess): Promise<ReadyNode> {
  const ready = readReadyLine(node).catch((error: unknown) => {
    if (node.running()) throw error;
    return node.ready;
  });
  return { ...node, info: await killOnFailure(node, ready) };
}

/** Waits for the ready line of any process that runs `quorate start`. */
export async function readReadyLine(node: ManagedProcess, withinMs?: number): Promise<ReadyInfo> {
  const [line] = await node.waitFor(/^\{"ready":true.*\n/m, withinMs);
  return JSON.parse(line) as ReadyInfo;
}

function nodeFlags({ name, directory, flags }: NodeOptions): string[] {
  const given = new Set(flags.map((flag) => flag.split("=", 1)[0]));
  const urls = ["--listen-url", "--listen-http-url"].filter((flag) => !given.has(flag));
  const scheme = given.has("--cert-file") ? "https" : "http";
  const anyPort = urls.flatMap((flag) => [flag, `${scheme}://127.0.0.1:0`]);
  return ["--name", name, "--data-dir", directory, ...anyPort, ...flags];
}
