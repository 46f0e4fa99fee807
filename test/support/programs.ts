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

export function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
