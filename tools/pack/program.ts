import { cpSync, existsSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { join, posix } from "node:path";
import { captureOutput } from "../run.ts";
import { type Manifest, root, workspacePackages } from "../workspace.ts";

/** What our packages do not need to run. It is most of their files, and npm's time to install grows with their number. */
const ownExtras = ["src", "*.d.ts", "*.map", "README.md"];
/** The same for the folders of other packages. pnpm keeps its own links in `node_modules`. */
const otherExtras = /^(node_modules|\.github|benchmarks?|docs|examples|tests?)$/;

/** Extracts a package tarball into a folder, except for what matches a pattern, and returns its manifest. */
export async function extractPackage(
  tarball: string,
  folder: string,
  except: readonly string[] = [],
): Promise<Manifest> {
  mkdirSync(folder, { recursive: true });
  const exclusions = except.map((pattern) => `--exclude=${pattern}`);
  await captureOutput("tar", ["-xzf", tarball, "-C", folder, "--strip-components=1", ...exclusions]);
  return readManifestIn(folder);
}

/** Unpacks the program's tarball into a folder and adds its dependencies, as the lockfile pins them. */
export async function unpackProgram(tarball: string, folder: string): Promise<void> {
  const manifest = await extractPackage(tarball, folder, ownExtras);
  const modules = join(folder, "node_modules");
  for (const name of Object.keys(manifest.dependencies ?? {})) {
    if (!existsSync(join(modules, name))) copyPackage(findInWorkspace(name), name, modules, modules);
  }
  writeAlias(manifest, join(modules, manifest.name));
}

/**
 * Writes a package that re-exports each entry point of the program. The bundled `@quorate/etcd` imports them by name,
 * which otherwise resolves only if a package manager has installed the program.
 */
function writeAlias({ name, version, exports: entryPoints = {} }: Manifest, folder: string): void {
  mkdirSync(folder, { recursive: true });
  const exports: Record<string, string> = {};
  for (const [subpath, conditions] of Object.entries(entryPoints)) {
    const { default: target } = conditions as { readonly default?: string };
    if (target === undefined) continue;
    const file = `./${subpath === "." ? "index" : subpath.slice(2).replaceAll("/", "-")}.js`;
    exports[subpath] = file;
    writeFileSync(join(folder, file), `export * from "${posix.join("../../..", target)}";\n`);
  }
  writeFileSync(join(folder, "package.json"), JSON.stringify({ name, version, type: "module", exports }));
}

/**
 * Copies a package and its dependencies: into the common folder if the name is free there, otherwise into the folder of
 * the package that depends on it. `path` is the package's location in pnpm's store, which has its dependencies beside
 * it.
 */
function copyPackage(path: string, name: string, common: string, own: string): void {
  const destination = join(existsSync(join(common, name)) ? own : common, name);
  if (existsSync(destination)) return;
  cpSync(path, destination, { recursive: true, dereference: true, filter: (file) => shouldCopy(file, path) });
  const { dependencies = {}, optionalDependencies, peerDependencies } = readManifestIn(path);
  const beside = path.slice(0, -name.length - 1);
  // pnpm links a peer dependency beside the package if it has installed one. A compiler is needed only for types.
  const installed = Object.keys({ ...optionalDependencies, ...peerDependencies }).filter(
    (other) => other !== "typescript" && existsSync(join(beside, other)),
  );
  for (const needed of [...Object.keys(dependencies), ...installed]) {
    const found = realpathSync(join(beside, needed));
    const known = join(common, needed);
    if (existsSync(join(known, "package.json")) && readManifestIn(known).version === readManifestIn(found).version)
      continue;
    copyPackage(found, needed, common, join(destination, "node_modules"));
  }
}

/** Whether a file is copied. Extras, binaries for other platforms, type declarations and source maps are not. */
function shouldCopy(file: string, path: string): boolean {
  const [, folder = "", platform] = /^\/([^/]+)(?:\/([^/]+))?/.exec(file.slice(path.length)) ?? [];
  if (folder === "prebuilds") return platform === undefined || platform === `${process.platform}-${process.arch}`;
  return !otherExtras.test(folder) && !/\.(d\.[cm]?ts|map)$/.test(file);
}

function readManifestIn(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as Manifest;
}

function findInWorkspace(name: string): string {
  const places = workspacePackages().map(({ path }) => join(root, path, "node_modules", name));
  const found = places.find((place) => existsSync(place));
  if (found === undefined) throw new Error(`${name} is not installed in any workspace package; run npm run setup`);
  return realpathSync(found);
}
