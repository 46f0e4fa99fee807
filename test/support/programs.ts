import { spawnSync } from "node:child_process";
import { accessSync, constants } from "node:fs";
import { delimiter, join } from "node:path";
import type { TestContext } from "vitest";

/** Debian installs servers here, and leaves the folder out of an ordinary user's PATH. */
const systemFolder = "/usr/sbin";

/**
 * Returns the path of a program that a test needs, or skips the test if the program is not installed. In CI a skipped
 * test fails the run, so `.ci/install-tools` must install every program that is named here.
 */
export function requireProgram({ skip }: Pick<TestContext, "skip">, name: string): string {
  const folders = [...(process.env["PATH"] ?? "").split(delimiter), systemFolder].filter((folder) => folder !== "");
  return folders.map((folder) => join(folder, name)).find(isExecutable) ?? skip(`${name} is not installed`);
}

/** Returns the flags with which `unshare` creates a network namespace, or skips the test if the host allows none. */
export function requireNetworkNamespace({ skip }: Pick<TestContext, "skip">): readonly string[] {
  const flags = process.getuid?.() === 0 ? ["--net"] : ["--net", "--map-root-user"];
  return spawnSync("unshare", [...flags, "true"]).status === 0 ? flags : skip("network namespaces are not available");
}

export function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
