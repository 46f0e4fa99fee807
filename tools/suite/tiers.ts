import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { root } from "../workspace.ts";

/** What a test file may use: only memory, also sockets and the disk, or also processes. */
export type Tier = "memory" | "io" | "e2e";

export function tierOf(file: string): Tier {
  return file.endsWith(".e2e.test.ts") ? "e2e" : file.endsWith(".io.test.ts") ? "io" : "memory";
}

/** Every test file, relative to the repository, except the deployment rehearsals, which need a dedicated machine. */
export function findTestFiles(): string[] {
  const exclude = (path: string): boolean => ["node_modules", "dist", "rehearsal"].includes(basename(path));
  return globSync("{packages,apps,examples,protos,deploy,test,tools}/**/*.test.ts", { cwd: root, exclude }).toSorted();
}

/** Whether the first line of a file declares that it cannot share a process with other files. */
export function isIsolated(file: string): boolean {
  return readFileSync(join(root, file), "utf8").startsWith("// @isolated: ");
}
