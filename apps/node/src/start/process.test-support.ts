import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import type { Readable } from "node:stream";
import { fileURLToPath } from "node:url";
import { withTimeout } from "@quorate/primitives";
import { systemClock } from "@quorate/transport-grpc/system";

const main = fileURLToPath(new URL("../../dist/main.js", import.meta.url));
const timeoutMs = 45_000;

/** The line that a node prints on stdout when it is ready. */
export interface ReadyLine {
  readonly ready: true;
  readonly name: string;
  readonly grpcUrl: string;
  readonly httpUrl: string;
  readonly clusterId: string | null;
  readonly storeId: string;
}

/** A real process of `quorate start`. */
export interface NodeProcess {
  readonly child: ChildProcess;
  /** Resolves with the ready line. Rejects if the process exits or times out. */
  ready(): Promise<ReadyLine>;
  /** The exit code, or the signal that ended it. */
  ended(): Promise<number | string>;
  readonly stdout: () => string;
  readonly stderr: () => string;
}

/** Starts a node on free ports, with `environment` added to the test's own environment. */
export function startNode(
  flags: readonly string[],
  environment: Readonly<Record<string, string>> = {},
  log: "pipe" | number = "pipe",
): NodeProcess {
  const ports = ["--listen-url", "http://127.0.0.1:0", "--listen-http-url", "http://127.0.0.1:0"];
  return startWithFlags([...ports, ...flags], environment, log);
}

/** Starts `quorate start` with exactly these flags. `log` can redirect its stderr to a file descriptor. */
export function startWithFlags(
  flags: readonly string[],
  environment: Readonly<Record<string, string>> = {},
  log: "pipe" | number = "pipe",
): NodeProcess {
  const child = spawn(process.execPath, [main, "start", ...flags], {
    env: { ...process.env, ...environment },
    stdio: ["ignore", "pipe", log],
  });
  const output = child.stdout;
  if (output === null) throw new Error("the ready line needs a pipe");
  let [stdout, stderr] = ["", ""];
  output.setEncoding("utf8").on("data", (part: string) => void (stdout += part));
  child.stderr?.setEncoding("utf8").on("data", (part: string) => void (stderr += part));
  const exited = once(child, "close").then(([code, signal]) => (code ?? signal) as number | string);
  const waitFor = <Result>(what: string, task: Promise<Result>): Promise<Result> =>
    withTimeout(systemClock, timeoutMs, task, () => {
      throw new Error(`timed out after ${timeoutMs} ms waiting for ${what}:\n${stderr}`);
    });
  return {
    child,
    stdout: () => stdout,
    stderr: () => stderr,
    ended: () => waitFor("the exit", exited),
    ready: () => waitFor("the ready line", Promise.race([readReadyLine(output), exited.then(throwExitedEarly)])),
  };

  async function readReadyLine(output: Readable): Promise<ReadyLine> {
    while (!stdout.includes("\n")) await once(output, "data");
    return JSON.parse(stdout.split("\n", 1)[0] ?? "") as ReadyLine;
  }

  function throwExitedEarly(code: number | string): never {
    throw new Error(`the node ended with ${code} before it was ready:\n${stderr}`);
  }
}
