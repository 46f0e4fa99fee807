import { type ManagedProcess, type ReadyInfo, readReadyLine, resolveCliScript, spawnProcess } from "@quorate/harness";

/** A real process of `quorate start`. */
export interface NodeProcess extends ManagedProcess {
  /** Resolves with the ready line. Rejects if the process exits or times out. */
  ready(): Promise<ReadyInfo>;
  /** The exit code, or the signal that ended it. */
  ended(): Promise<number | string | null>;
}

/** Starts a node on free ports, with `environment` added to the test's own environment. */
export const startNode: typeof startWithFlags = (flags, ...rest) =>
  startWithFlags(["--listen-url", "http://127.0.0.1:0", "--listen-http-url", "http://127.0.0.1:0", ...flags], ...rest);

/** Starts `quorate start` with exactly these flags. `log` can redirect its stderr to a file descriptor. */
export function startWithFlags(
  flags: readonly string[],
  environment: Readonly<Record<string, string>> = {},
  log: "pipe" | number = "pipe",
): NodeProcess {
  const args = [resolveCliScript(), "start", ...flags];
  const node = spawnProcess(process.execPath, args, { env: environment, stdio: ["ignore", "pipe", log] });
  const ended = () => node.waitForExit().then(({ code, signal }) => code ?? signal);
  return { ...node, ready: () => readReadyLine(node), ended };
}
