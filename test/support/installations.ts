import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { hangMs } from "@quorate/harness/wait";
import { packOnce } from "../../tools/pack/pack.ts";
import { run } from "../../tools/run.ts";

/** Detects a hung installation, which may download and build everything. */
export const installMs = 9 * hangMs;

/** Creates a project, and installs the tarballs of all published packages and `others` into it with npm. */
export async function installPackages(project: string, others: readonly string[] = []): Promise<void> {
  mkdirSync(project, { recursive: true });
  writeFileSync(join(project, "package.json"), JSON.stringify({ name: "user", private: true, type: "module" }));
  const args = ["install", "--prefer-offline", "--no-audit", "--no-fund", ...(await packOnce(project)), ...others];
  const { code, output } = await run("npm", args, { cwd: project, deadlineMs: installMs });
  if (code !== 0) throw new Error(`npm install exited with ${code}:\n${output}`);
}

/**
 * Deletes a folder of installed packages, except on a CI machine, which is discarded anyway. On a slow disk the deletion
 * takes minutes.
 */
export function removeInstallations(folder: string): void {
  if (process.env["CI"] !== "true") rmSync(folder, { recursive: true, force: true });
}
