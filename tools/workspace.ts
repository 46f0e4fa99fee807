import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** The absolute path of the repository. */
export const root: string = join(import.meta.dirname, "..");

/** The fields of a package.json that the checks read. */
export interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly private?: boolean;
  readonly license?: string;
  readonly repository?: { readonly url: string };
  readonly homepage?: string;
  readonly bugs?: string;
  readonly packageManager?: string;
  readonly scripts?: Readonly<Record<string, string>>;
  readonly exports?: Readonly<Record<string, unknown>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

/** A package of the workspace; `path` is its folder relative to the repository. */
export interface WorkspacePackage {
  readonly path: string;
  readonly manifest: Manifest;
}

/** Reads the package.json of a folder relative to the repository. */
export function readManifest(path: string): Manifest {
  const manifest: Manifest = JSON.parse(readFileSync(join(root, path, "package.json"), "utf8"));
  return manifest;
}

/** All packages of the workspace except the root, sorted by folder. */
export function workspacePackages(): readonly WorkspacePackage[] {
  return globSync("{packages/*,apps/*,examples/*,protos,deploy,test}", { cwd: root })
    .filter((path) => existsSync(join(root, path, "package.json")))
    .toSorted()
    .map((path) => ({ path, manifest: readManifest(path) }));
}

export function publishedPackages(): readonly WorkspacePackage[] {
  return workspacePackages().filter((found) => found.manifest.private !== true);
}

/** The version of a dependency that the catalog of the workspace pins, undefined if it is not listed. */
export function catalogVersion(name: string): string | undefined {
  const text = readFileSync(join(root, "pnpm-workspace.yaml"), "utf8");
  for (const line of text.split("\n")) {
    const [, key, version] = /^ {2}"?([^":]+)"?: (\S+)$/.exec(line) ?? [];
    if (key === name) return version;
  }
  return undefined;
}
