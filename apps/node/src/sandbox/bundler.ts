import { existsSync, readFileSync, realpathSync } from "node:fs";
import { dirname, relative, resolve, sep } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import {
  type BuildFailure,
  type Message,
  type Metafile,
  type OnResolveArgs,
  type OnResolveResult,
  type Plugin,
  build,
} from "esbuild";
import { tryOrUndefined } from "../base/try.ts";
import { type BundledModule, encodeBundle, urlInBundle } from "./bundle-format.ts";
import { machinePackage } from "./module-hooks.ts";
import { isTypeScriptFile, isUserFile, requireUtf8Source } from "./module-record.ts";
import { resolveImport, resolveRequire } from "./resolver.ts";
import { compile, isPathSpecifier } from "./typescript.ts";

// esbuild only finds the imports. The modules are stored separately, not merged. Merging renames variables, and the
// XState adapter identifies inline functions by their source, across deployments and between nodes and workers (R30).

/** Packages that find an addon at run time, which hides its file from the bundler. */
const addonLoaders = /^(bindings|node-gyp-build(-optional-packages)?|(@mapbox\/)?node-pre-gyp)$/;

const moduleFiles = /\.([cm]?[jt]s|json)$/;

const sandboxRules: Plugin = {
  name: "quorate",
  setup(bundler) {
    bundler.onResolve({ filter: /./ }, resolveAsSandbox);
    bundler.onLoad({ filter: /\.node$/ }, ({ path }) => rejectAddon(path));
    // The sandbox's compiler decides which imports are only types.
    bundler.onLoad({ filter: /\.[cm]?ts$/ }, ({ path }) => {
      try {
        return { contents: compile(readFileSync(path, "utf8"), pathToFileURL(path).href), loader: "js" };
      } catch (error) {
        return { errors: [{ text: (error as Error).message }] };
      }
    });
    // A computed module name also matches files that are not modules, such as a README.
    bundler.onLoad({ filter: /./, namespace: "file" }, ({ path }) =>
      moduleFiles.test(path) ? undefined : { contents: "" },
    );
  },
};

function resolveAsSandbox({ path, kind, importer }: OnResolveArgs): OnResolveResult {
  if (kind === "entry-point") return { path };
  if (addonLoaders.test(path)) return rejectAddon(importer);
  // Effect handlers use `import()` for packages that only workers have.
  if (path === machinePackage || (kind === "dynamic-import" && !isPathSpecifier(path))) return { external: true };
  const parentUrl = pathToFileURL(importer).href;
  const url = tryOrUndefined(() => (kind.startsWith("require") ? resolveRequire : resolveImport)(path, parentUrl).url);
  if (url?.startsWith("file:")) return { path: fileURLToPath(url), suffix: /[?#].*/.exec(url)?.[0] ?? "" };
  if (url !== undefined) return { external: true };
  const text = `Could not resolve ${JSON.stringify(path)}`;
  if (kind === "import-statement") return { errors: [{ text }] };
  // As in the sandbox, a call fails only when it runs. Installed packages often have optional dependencies.
  return { external: true, warnings: isUserFile(parentUrl) ? [{ text: `${text}; that call fails if it runs` }] : [] };
}

/** The extension or a package.json can make a file an ES module although it has neither imports nor exports. */
function isDeclaredModule(file: string): boolean {
  const url = pathToFileURL(file).href;
  return resolveImport(url, url).format?.startsWith("module") === true;
}

function rejectAddon(file: string): { errors: { text: string }[] } {
  const name = /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file)?.[1] ?? file;
  const advice = "if only effect handlers need it, load its package there with import()";
  return { errors: [{ text: `the native addon ${name} cannot be deployed; ${advice}` }] };
}

/** Bundles state machine files and their dependencies, without running them. Rejects with the cause and its location. */
export async function bundleMachines(files: readonly string[], warn?: (message: string) => void): Promise<Uint8Array> {
  const missing = files.find((file) => !existsSync(file));
  if (missing !== undefined) throw new Error(`${missing}: no such file`);
  const entries = files.map((file) => realpathSync(file));
  const inputs = importedModules(await findModules(entries, warn), entries);
  for (const [file, { imports }] of inputs) {
    for (const { path } of imports)
      if (path.includes("*")) warn?.(`${file} computes the module name ${path}; such modules are not deployed`);
  }
  // Relative paths give the same hash in every checkout.
  const root = commonDirectory(inputs.map(([file]) => resolve(file)));
  // esbuild appends the import attributes to a file that is imported both with and without them.
  const pathOf = (file: string): string => relative(root, file.replace(/ with \{.*\}$/, ""));
  const modules = inputs.map(([file, { format, imports }]): BundledModule => {
    const path = pathOf(file);
    if (!moduleFiles.test(path)) throw new Error(`${file}: only TypeScript, JavaScript and JSON files can be deployed`);
    const bytes = readFileSync(resolve(root, path));
    requireUtf8Source(pathToFileURL(resolve(root, path)).href, bytes);
    const text = bytes.toString();
    return {
      path,
      format: path.endsWith(".json")
        ? "json"
        : format === "esm" || isDeclaredModule(resolve(root, path))
          ? "module"
          : "commonjs",
      source: isTypeScriptFile(path) ? compile(text, urlInBundle(path)) : text,
      imports: imports
        .filter(({ external }) => external !== true)
        .map(({ path: target, original = target, kind }) => ({
          specifier: original,
          isRequire: kind.startsWith("require"),
          path: pathOf(target),
        })),
    };
  });
  return encodeBundle({ entries: entries.map(pathOf), modules });
}

async function findModules(entries: readonly string[], warn?: (message: string) => void): Promise<Metafile["inputs"]> {
  try {
    const { metafile, warnings } = await build({
      entryPoints: entries.map((file, index) => ({ in: file, out: String(index) })),
      absWorkingDir: process.cwd(),
      outdir: "unused",
      write: false,
      bundle: true,
      metafile: true,
      format: "esm",
      logLevel: "silent",
      platform: "node",
      // Keep the modules that Node.js would load although nothing uses them.
      ignoreAnnotations: true,
      plugins: [sandboxRules],
    });
    for (const warning of warnings) if (warning.pluginName === sandboxRules.name) warn?.(formatMessage(warning));
    return metafile.inputs;
  } catch (cause) {
    const [first] = (cause as Partial<BuildFailure>).errors ?? [];
    if (first === undefined) throw cause;
    throw new Error(formatMessage(first), { cause });
  }
}

function formatMessage({ text, location }: Message): string {
  return location === null ? text : `${location.file}:${location.line}: ${text}`;
}

/** For a computed name, esbuild also reports every file that could match it, which may be private. */
function importedModules(
  inputs: Metafile["inputs"],
  entries: readonly string[],
): [string, Metafile["inputs"][string]][] {
  const reached = new Set(Object.keys(inputs).filter((file) => entries.includes(resolve(file))));
  for (const file of reached) for (const { path } of inputs[file]?.imports ?? []) reached.add(path);
  return Object.entries(inputs).filter(([file]) => reached.has(file));
}

function commonDirectory(files: readonly string[]): string {
  let directory = dirname(files[0] ?? sep);
  for (const file of files) while (relative(directory, file).startsWith(`..${sep}`)) directory = dirname(directory);
  return directory;
}
