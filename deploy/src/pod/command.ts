import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";

export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a subcommand with JSON output and the pod's credentials. */
export type Cli = (args: readonly string[], endpoints: readonly string[], timeoutMs?: number) => Promise<CommandResult>;

export interface CliOptions {
  /** The path of the `quorate` script. */
  readonly program: string;
  /** The node's environment. */
  readonly env: NodeJS.ProcessEnv;
  readonly directory: string;
  /** A file with an administrator's token. It need not exist. */
  readonly adminTokenFile: string;
}

export interface Member {
  readonly name: string;
  readonly peerUrl: string;
}

const readTimeoutMs = 3_000;
const changeTimeoutMs = 60_000;

/**
 * With a CA, the node's certificate authenticates the pod. Otherwise the member token in the data directory does, or, if
 * the volume is empty, an administrator's token.
 */
export function createCli({ program, env, directory, adminTokenFile }: CliOptions): Cli {
  const run = (args: readonly string[], timeoutMs: number): Promise<CommandResult> =>
    new Promise((resolve) => {
      const flags = [...certificateFlags(env), "--timeout", `${timeoutMs}ms`, "--write-out", "json"];
      // The margin covers the start of a process whose CPU is throttled.
      const options = { env, timeout: timeoutMs + 20_000, killSignal: "SIGKILL" as const };
      execFile(process.execPath, [program, ...args, ...flags], options, (error, stdout, stderr) => {
        resolve({ code: error === null ? 0 : typeof error.code === "number" ? error.code : 1, stdout, stderr });
      });
    });
  return async (args, endpoints, timeoutMs = readTimeoutMs) => {
    const command = [...args, "--endpoints", endpoints.join(",")];
    for (const file of [join(directory, "quorate-pass"), adminTokenFile].filter((path) => existsSync(path))) {
      const result = await run([...command, "--token-file", file], timeoutMs);
      if (!isAccessDenied(result)) return result;
    }
    return await run(command, timeoutMs);
  };
}

function certificateFlags(env: NodeJS.ProcessEnv): readonly string[] {
  const [ca, cert, key] = ["TRUSTED_CA_FILE", "CERT_FILE", "KEY_FILE"].map(
    (name) => env[`QUORATE_PEER_${name}`] || env[`QUORATE_${name}`],
  );
  return ca && cert && key ? ["--as-node", "--cacert", ca, "--cert", cert, "--key", key] : [];
}

/** Whether a node rejected the credentials. */
export function isAccessDenied({ code, stdout, stderr }: CommandResult): boolean {
  return code !== 0 && /\b(UNAUTHENTICATED|PERMISSION_DENIED)\b/.test(stdout + stderr);
}

export async function listMembers(quorate: Cli, endpoints: readonly string[]): Promise<readonly Member[]> {
  const result = await quorate(["member", "list"], endpoints);
  if (result.code !== 0) throw commandError("cannot list the members", result);
  return (JSON.parse(result.stdout) as { readonly members: readonly Member[] }).members;
}

/** Removes a member. Also resolves if there is no such member. */
export async function removeMember(quorate: Cli, endpoints: readonly string[], name: string): Promise<void> {
  const result = await quorate(["member", "remove", name], endpoints, changeTimeoutMs);
  if (result.code !== 0 && !result.stderr.includes("MEMBER_NOT_FOUND"))
    throw commandError(`cannot remove ${name}`, result);
}

function commandError(problem: string, result: CommandResult): Error {
  const advice =
    "the cluster requires authentication; use the TLS component, or run " +
    "`kubectl create secret generic quorate-admin --from-file token=FILE` with an administrator's token";
  return new Error(`${problem}: ${isAccessDenied(result) ? advice : result.stderr}`);
}
