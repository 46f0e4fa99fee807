import { execFileSync } from "node:child_process";

const COMMAND_TIMEOUT_MS = 5_000;

/** The first line that a command prints; undefined if it fails. */
export function firstOutputLine(
  command: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
): string | undefined {
  try {
    const output = execFileSync(command, args, {
      env: { ...process.env, ...env },
      encoding: "utf8",
      timeout: COMMAND_TIMEOUT_MS,
      stdio: ["ignore", "pipe", "ignore"],
    });
    return output.split("\n", 1)[0]?.trim();
  } catch {
    return undefined;
  }
}
