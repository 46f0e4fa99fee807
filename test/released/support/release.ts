import { existsSync, globSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createTempDirectory } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { publishedPackages, root, workspacePackages } from "../../../tools/workspace.ts";
import { readPackage, unpack } from "./archive.ts";

const here = join(import.meta.dirname, "..");

/** The releases whose data must open (R26). Each has a directory next to this one. */
export const releases: readonly string[] = globSync("*/data.tar.gz", { cwd: here })
  .map((file) => dirname(file))
  .toSorted();

/** The only release whose programs are archived, because no other can share a cluster with the current code. */
export const previousRelease: string = releases.at(-1) ?? "";

/** The format level to which the current code upgrades a cluster. */
export const currentLevel = 9;

/** Flags that keep a node of any release from timing out on a slow host. */
export const timeoutFlags: readonly string[] = [`--request-timeout=${hangMs}ms`, `--reconfig-timeout=${hangMs}ms`];

/** The archive of a release's data directories and the responses that its nodes gave. */
export function dataArchivePath(release: string): string {
  return join(here, release, "data.tar.gz");
}

/** The archive of a further cluster of a release. README.md describes them. */
export function extraArchivePath(release: string, name: string): string {
  return join(here, release, `${name}.tar.gz`);
}

/** The environment of a process that connects only to the current ports, also when it dials a stored URL. */
export function redirectionEnv(moved: readonly { url: string; port: number }[]): Record<string, string> {
  const ports = [...moved.map(({ port }) => [port, port]), ...moved.map(({ url, port }) => [new URL(url).port, port])];
  return {
    NODE_OPTIONS: `--import=${join(import.meta.dirname, "stored-addresses.ts")}`,
    PORTS_TODAY: JSON.stringify(Object.fromEntries(ports)),
  };
}

/** The archive of a release's packages. */
export function packagesArchivePath(release: string): string {
  return join(here, release, "packages.tar.gz");
}

/** Creates a project with the packages of a release, or with those of this workspace, and returns its directory. */
export async function createProject(release?: string): Promise<string> {
  const folder = createTempDirectory("released").path;
  const modules = join(folder, "node_modules");
  mkdirSync(modules);
  writeFileSync(join(folder, "package.json"), JSON.stringify({ name: "old", private: true, type: "module" }));
  if (release !== undefined) await unpack(packagesArchivePath(release), modules);
  else for (const { path, manifest } of publishedPackages()) link(join(root, path), join(modules, manifest.name));
  const installed = globSync("@quorate/*", { cwd: modules }).map((name) => readPackage(join(modules, name)));
  // The examples also import packages that users install themselves.
  const wanted = ["zod", "xstate", ...installed.flatMap(({ dependencies = {} }) => Object.keys(dependencies))];
  for (const name of new Set(wanted)) {
    if (!name.startsWith("@quorate/")) link(findWorkspaceDependency(name), join(modules, name));
  }
  return folder;
}

/** Finds a third-party package in this workspace. An old release runs with the current versions of its dependencies. */
function findWorkspaceDependency(name: string): string {
  const places = workspacePackages().map(({ path }) => join(root, path, "node_modules", name));
  const found = places.find((place) => existsSync(place));
  if (found === undefined) throw new Error(`no package of the workspace has ${name} any more`);
  return found;
}

function link(target: string, path: string): void {
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(target, path);
}
