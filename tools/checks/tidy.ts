import { existsSync, globSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { type Folder, folders } from "../layout.ts";
import { findFolderCycles } from "./folder-cycles.ts";
import { findBrokenLinks } from "./links.ts";
import { checkRepositoryLinks, findRemoteInstalls } from "./publication.ts";
import { findRuleProblems } from "./rules.ts";
import { readManifest, root, type WorkspacePackage, workspacePackages } from "../workspace.ts";

// Checks that no other tool covers: the workspace structure, the READMEs, and forbidden patterns in files.

const forbiddenPatterns: readonly { readonly pattern: RegExp; readonly advice: string }[] = [
  { pattern: /\b(TO[D]O|FI[X]ME|X[X]X|HA[C]K)\b/, advice: "resolve it or file an issue" },
  { pattern: /\b(describe|it|test)\.only\(/, advice: "remove .only" },
  // `export *` is allowed only in protos, whose entry points re-export each other and the generated message types.
  {
    pattern: /^export (type )?\* from "(?!\.\/(gen\/|(calls|codecs|contract)\.ts))/,
    advice: "list the exported names",
  },
  { pattern: /\.localeCompare\(/, advice: "use < instead, which does not depend on the locale" },
  { pattern: /(^|[\s"'`(])\/(home|root|Users)\//, advice: "remove the machine-specific path" },
];

/** Finds the forbidden patterns in one file, as "file:line: text: advice". */
export function findForbiddenPatterns(file: string, text: string): readonly string[] {
  return text
    .split("\n")
    .flatMap((line, index) =>
      forbiddenPatterns
        .filter(({ pattern }) => pattern.test(line))
        .map(({ advice }) => `${file}:${index + 1}: ${line.trim().slice(0, 80)}: ${advice}`),
    );
}

/** Finds source paths that a documentation page mentions but that do not exist. */
export function findMissingPaths(file: string, text: string, exists: (path: string) => boolean): readonly string[] {
  const named = text.matchAll(/`((?:apps|deploy|examples|packages|protos|test|tools)\/[^`*]+)`/g);
  return [...named].flatMap(([, path = ""]) => (exists(path) ? [] : [`${file}: ${path} does not exist`]));
}

/** Checks the manifest of a package. `version` is the version that all packages share. */
export function checkManifest({ path, manifest }: WorkspacePackage, version: string): readonly string[] {
  const internal = Object.entries({ ...manifest.dependencies, ...manifest.devDependencies });
  const loose = internal.filter(
    ([name, range]) => range !== (name.startsWith("@quorate/") ? "workspace:*" : "catalog:"),
  );
  return [
    ...(manifest.version === version
      ? []
      : [`${path}: version must be ${version} like the other packages, got ${manifest.version}`]),
    ...(manifest.license === "Apache-2.0" ? [] : [`${path}: the license is not Apache-2.0`]),
    ...loose.map(([name, range]) => `${path}: ${name} is "${range}"; use workspace:* or catalog:`),
  ];
}

/**
 * Checks that a tsconfig's references match its package's workspace dependencies. For a package that Vite bundles,
 * these include the development dependencies.
 */
export function checkReferences(found: WorkspacePackage, all: readonly WorkspacePackage[]): readonly string[] {
  const file = join(root, found.path, "tsconfig.json");
  if (!existsSync(file)) return [];
  const config: { references?: { path: string }[] } = JSON.parse(readFileSync(file, "utf8"));
  const actual = (config.references ?? []).map(({ path }) => join(found.path, path)).toSorted(byCodeUnits);
  const { dependencies, devDependencies, scripts } = found.manifest;
  const needed = { ...dependencies, ...(scripts?.["build"]?.includes("vite build") && devDependencies) };
  const expected = all
    .filter(({ manifest }) => manifest.name in needed)
    .map(({ path }) => path)
    .toSorted(byCodeUnits);
  return actual.join() === expected.join()
    ? []
    : [`${found.path}/tsconfig.json: references ${actual.join(", ")}, the dependencies are ${expected.join(", ")}`];
}

/** Finds the folders under `src` that are missing from a package's layers, whose imports the linter would not check. */
export function findUnlistedLayers(
  { path, layers }: Pick<Folder, "path" | "layers">,
  files: Iterable<string>,
): readonly string[] {
  if (layers === undefined) return [];
  const prefix = `${path}/src/`;
  const names = Iterator.from(files)
    .filter((file) => file.startsWith(prefix) && /(?<!\.test|\.test-support)\.tsx?$/.test(file))
    .flatMap((file) => file.slice(prefix.length).split("/").slice(0, -1).slice(0, 1));
  return [...new Set(names).difference(new Set(layers))].map(
    (name) => `${prefix}${name}: add the folder to the package's layers in tools/layout.ts`,
  );
}

function byCodeUnits(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}

function readText(path: string): string | undefined {
  const isFile = statSync(join(root, path), { throwIfNoEntry: false })?.isFile() === true;
  return isFile ? readFileSync(join(root, path), "utf8") : undefined;
}

function isPresent(path: string): boolean {
  return existsSync(join(root, path));
}

function findProblems(): readonly string[] {
  const all = workspacePackages();
  const repository = readManifest(".");
  const repositoryUrl = repository.repository?.url;
  if (repositoryUrl === undefined) return ["package.json: repository.url is missing"];
  const texts = globSync(
    "{*,{packages,apps,examples,protos,deploy,docs,test,tools}/**/*}.{ts,tsx,css,cjs,md,proto,yaml}",
    {
      cwd: root,
      exclude: (path) => /(^|\/)(node_modules|dist|gen|pnpm-lock\.yaml)$/.test(path),
    },
  );
  const sources = new Map(texts.map((file) => [file, readText(file) ?? ""]));
  const pages = [...sources.keys(), ...globSync(".{changeset,github}/**/*.md", { cwd: root })].filter((file) =>
    file.endsWith(".md"),
  );
  return [
    ...(repository.scripts?.["pnpm"]?.endsWith(` ${repository.packageManager}`)
      ? []
      : ["package.json: the script pnpm and packageManager name different versions"]),
    ...[...sources].flatMap(([file, text]) => findForbiddenPatterns(file, text)),
    ...pages
      .filter((file) => file.startsWith("docs/"))
      .flatMap((file) => findMissingPaths(file, readText(file) ?? "", isPresent)),
    ...pages.flatMap((file) => findBrokenLinks(file, { exists: isPresent, read: readText })),
    ...pages.flatMap((file) => findRemoteInstalls(file, readText(file) ?? "", repositoryUrl)),
    ...all.flatMap((found) => checkRepositoryLinks(found, repositoryUrl)),
    ...findRuleProblems(sources),
    ...findFolderCycles(sources),
    ...folders.flatMap((folder) => findUnlistedLayers(folder, sources.keys())),
    ...[".", ...all.map(({ path }) => path).filter((path) => path !== "test")].flatMap((path) =>
      existsSync(join(root, path, "README.md")) ? [] : [`${path}: README.md is missing`],
    ),
    ...all.flatMap((found) => checkManifest(found, repository.version)),
    ...all.flatMap((found) => checkReferences(found, all)),
    ...all
      .filter(({ path }) => path !== "test" && !folders.some((folder) => folder.path === path))
      .map(({ path }) => `${path}: add the package and its allowed imports to tools/layout.ts`),
  ];
}

if (import.meta.main) {
  const found = findProblems();
  for (const problem of found) console.log(problem);
  process.exitCode = found.length === 0 ? 0 : 1;
}
