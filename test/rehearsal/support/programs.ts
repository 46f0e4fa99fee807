import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { run } from "../../../tools/run.ts";
import { root } from "../../../tools/workspace.ts";
import { isExecutable } from "../../support/programs.ts";

const installMs = 300_000;

/** Returns the directory on the PATH that contains a program, or undefined if there is none. */
function findOnPath(name: string, path: string = process.env["PATH"] ?? ""): string | undefined {
  return path.split(delimiter).find((folder) => folder !== "" && isExecutable(join(folder, name)));
}

/**
 * Installs the packages with apt-get if any of these programs is missing. Rejects with a one-line message if that is
 * impossible.
 */
export async function ensureDebianPrograms(programs: readonly string[], packages: readonly string[]): Promise<void> {
  const missing = programs.filter((name) => findOnPath(name) === undefined);
  if (missing.length === 0) return;
  const advice = `${missing.join(", ")} missing: apt-get install ${packages.join(" ")}, as root`;
  if (findOnPath("apt-get") === undefined || process.getuid?.() !== 0) throw new Error(advice);
  for (const args of [["update"], ["install", "-y", "--no-install-recommends", ...packages]]) {
    const env = { DEBIAN_FRONTEND: "noninteractive" };
    const { code, output } = await run("apt-get", args, { env, deadlineMs: installMs });
    if (code !== 0) throw new Error(`${advice}; apt-get failed: ${output.trim().split("\n").at(-1)}`);
  }
}

/** Returns the directory of these conda-forge programs, and installs them with micromamba if they are missing. */
export async function ensureCondaPrograms(programs: readonly string[], packages: readonly string[]): Promise<string> {
  const prefix = join(root, "node_modules/.cache/rehearsal");
  const folder = join(prefix, "bin");
  const missing = programs.filter((name) => findOnPath(name, folder) === undefined);
  if (missing.length === 0) return folder;
  const advice = `${missing.join(", ")} missing: they come from conda-forge, by micromamba`;
  if (findOnPath("micromamba") === undefined) throw new Error(`${advice}, which is not installed`);
  const action = existsSync(join(prefix, "conda-meta")) ? "install" : "create";
  const args = [action, "--yes", "--prefix", prefix, "--channel", "conda-forge", ...packages];
  const { code, output } = await run("micromamba", args, { deadlineMs: installMs });
  if (code !== 0) throw new Error(`${advice}, which failed: ${output.trim().split("\n").at(-1)}`);
  return folder;
}
