import { hash } from "node:crypto";
import { globSync, lstatSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { captureOutput } from "../run.ts";
import { root } from "../workspace.ts";
import { InputFinder, unitOf } from "./inputs.ts";
import type { Group } from "./plan.ts";

/** The current inputs of a shard: files of the checkout, and the built files of the packages among them. */
export async function listInputs({ files: tests, readsEverything }: Group, folder = root): Promise<string[]> {
  const listing = await captureOutput("git", ["-C", folder, "ls-files", "-z", "-co", "--exclude-standard"]);
  // Git also lists deleted files until the deletion is staged.
  const isFile = (path: string) => lstatSync(join(folder, path), { throwIfNoEntry: false })?.isDirectory() === false;
  const files = [...new Set(listing.split("\0"))].filter(isFile);
  const read = (file: string): string => readFileSync(join(folder, file), "utf8");
  const sources = readsEverything ? files : new InputFinder({ files, read }).inputsOf(tests);
  // The build can be older than the source. The compiler's own records are not part of any program.
  const patterns = [...new Set(sources.flatMap((file) => unitOf(file) ?? []))].map((unit) => `${unit}/dist/**`);
  const built = globSync(patterns, { cwd: folder }).filter((file) => isFile(file) && !file.endsWith(".tsbuildinfo"));
  return [...sources, ...built].toSorted();
}

/** A hash that changes with the list of a shard's tests, the version of Node.js, and the name, mode or content of an input. */
export async function fingerprintOf(shard: Group, folder = root): Promise<string> {
  const entries = (await listInputs(shard, folder)).map((file) => {
    const path = join(folder, file);
    const stats = lstatSync(path);
    return [file, stats.mode, hash("sha256", stats.isSymbolicLink() ? readlinkSync(path) : readFileSync(path))];
  });
  return hash("sha256", JSON.stringify([process.version, shard.files, entries])).slice(0, 24);
}
