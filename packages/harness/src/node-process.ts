import { spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { DeadlineError, withTimeout } from "./wait.ts";

/** The line a node prints when it is ready. */
export interface ReadyInfo {
  readonly name: string;
  readonly grpcUrl: string;
  readonly httpUrl: string;
  readonly clusterId: string;
  readonly storeId: string;
}

/** How a process ended: with a code, or by a signal. */
export interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

export interface NodeOptions {
  readonly name: string;
  readonly directory: string;
  /** The flags besides `--name`, `--data-dir` and the listen URLs, which default to port 0 on loopback. */
  readonly flags: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** The script of another release's `quorate`; by default that of this workspace. */
  readonly script?: string | undefined;
  /** A wrapper command that execs the node, such as `nsenter` with its flags. */
  readonly by?: readonly string[];
}

/** A node running as a child process. */
export interface NodeProcess {
  readonly name: string;
  readonly directory: string;
  readonly pid: number | undefined;
  /** Rejects if the process ends first; its last log lines are in the message. */
  readonly ready: Promise<ReadyInfo>;
  readonly exited: Promise<Exit>;
  running(): boolean;
  /** The last lines of its log. */
  logs(): readonly string[];
  /** Sends SIGKILL. */
  kill(): Promise<Exit>;
  /** Sends SIGTERM, then SIGKILL after 15 s. */
  stop(): Promise<Exit>;
  /** Sends SIGSTOP. */
  pause(): void;
  /** Sends SIGCONT. */
  resume(): void;
}

/** A node that has printed its ready line. */
export interface ReadyNode extends NodeProcess {
  readonly info: ReadyInfo;
}

const LOG_LINES_MAX = 200;
const LOG_LINE_LENGTH_MAX = 2_000;
const LOG_LINES_SHOWN = 15;
const READY_WITHIN_MS = 60_000;
const STOP_WITHIN_MS = 15_000;
const KILL_WITHIN_MS = 15_000;

/** The script of the binary `quorate`, to be run with `process.execPath`. */
export function resolveCliScript(): string {
  // By path, because the tests of that package depend on this one.
  return join(import.meta.dirname, "../../../apps/node/dist/main.js");
}

/** Starts a node and does not wait; for nodes that are expected not to become ready. */
export function spawnNode(options: NodeOptions): NodeProcess {
  const { name, directory, script = resolveCliScript(), by = [] } = options;
  const [command = "", ...args] = [...by, process.execPath, script, "start", ...nodeFlags(options)];
  const child = spawn(command, args, {
    stdio: ["ignore", "pipe", "pipe"],
    env: { ...withoutQuorateVariables(process.env), ...options.env },
  });
  const logs: string[] = [];
  const log = (line: string): void => {
    logs.push(line.slice(0, LOG_LINE_LENGTH_MAX));
    if (logs.length > LOG_LINES_MAX) logs.shift();
  };
  const exited = new Promise<Exit>((resolve) => {
    child.once("error", (error) => {
      log(error.message);
      resolve({ code: null, signal: null });
    });
    child.once("close", (code, signal) => resolve({ code, signal }));
  });
  const ready = waitForReadyLine(child.stdout, log);
  forEachLine(child.stderr, log);
  const signalAndWait = async (chosen: NodeJS.Signals, withinMs: number): Promise<Exit> => {
    child.kill(chosen);
    return await withTimeout(`${name} to exit after ${chosen}`, withinMs, exited);
  };
  const node: NodeProcess = {
    name,
    directory,
    pid: child.pid,
    ready: Promise.race([ready, exited.then((exit) => Promise.reject(earlyExitError(name, exit, logs)))]),
    exited,
    running: () => child.exitCode === null && child.signalCode === null && child.pid !== undefined,
    logs: () => logs,
    kill: () => signalAndWait("SIGKILL", KILL_WITHIN_MS),
    async stop() {
      try {
        return await signalAndWait("SIGTERM", STOP_WITHIN_MS);
      } catch (error) {
        if (!(error instanceof DeadlineError)) throw error;
        return await signalAndWait("SIGKILL", KILL_WITHIN_MS);
      }
    },
    pause: () => void child.kill("SIGSTOP"),
    resume: () => void child.kill("SIGCONT"),
  };
  // Avoids an unhandled rejection if the caller never awaits `ready`.
  node.ready.catch(() => undefined);
  return node;
}

/** Starts a node and resolves when it is ready; see {@link waitUntilReady}. */
export async function startNode(options: NodeOptions): Promise<ReadyNode> {
  return await waitUntilReady(spawnNode(options));
}

/** Waits up to a minute for the node to become ready. Otherwise kills it, and rejects with its last log lines. */
export async function waitUntilReady(node: NodeProcess): Promise<ReadyNode> {
  try {
    return { ...node, info: await withTimeout(`${node.name} to become ready`, READY_WITHIN_MS, node.ready) };
  } catch (error) {
    if (node.running()) await node.kill();
    if (error instanceof DeadlineError)
      throw new Error(`${error.message}${formatLastLogLines(node.logs())}`, { cause: error });
    throw error;
  }
}

/** Formats the last log lines as the suffix of an error message. */
export function formatLastLogLines(logs: readonly string[]): string {
  return logs.length === 0 ? "; it logged nothing" : `; last log lines:\n${logs.slice(-LOG_LINES_SHOWN).join("\n")}`;
}

/** Formats an exit status, such as `SIGKILL` or `exit code 5`. */
export function formatExit({ code, signal }: Exit): string {
  return signal ?? `exit code ${code}`;
}

function nodeFlags({ name, directory, flags }: NodeOptions): string[] {
  const given = new Set(flags.map((flag) => flag.split("=", 1)[0]));
  const urls = ["--listen-url", "--listen-http-url"].filter((flag) => !given.has(flag));
  const scheme = given.has("--cert-file") ? "https" : "http";
  const anyPort = urls.flatMap((flag) => [flag, `${scheme}://127.0.0.1:0`]);
  return ["--name", name, "--data-dir", directory, ...anyPort, ...flags];
}

/** Every server flag is also an environment variable, so inherited variables would change the node's settings. */
function withoutQuorateVariables(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(
    Object.entries(env).filter(([name]) => !name.startsWith("QUORATE_") && name !== "NODE_OPTIONS"),
  );
}

function waitForReadyLine(stdout: Readable, log: (line: string) => void): Promise<ReadyInfo> {
  return new Promise((resolve) => {
    forEachLine(stdout, (line) => {
      const info = parseReady(line);
      if (info === undefined) log(line);
      else resolve(info);
    });
  });
}

function parseReady(line: string): ReadyInfo | undefined {
  try {
    const parsed = JSON.parse(line) as Partial<ReadyInfo> & { readonly ready?: unknown };
    return parsed.ready === true ? (parsed as ReadyInfo) : undefined;
  } catch {
    return undefined;
  }
}

function forEachLine(stream: Readable, act: (line: string) => void): void {
  createInterface({ input: stream }).on("line", act);
}

function earlyExitError(name: string, exit: Exit, logs: readonly string[]): Error {
  return new Error(`${name} exited before it was ready (${formatExit(exit)})${formatLastLogLines(logs)}`);
}
