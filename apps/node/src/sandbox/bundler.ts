import { existsSync, readFileSync, realpathSync } from "node:fs";
import { dirname, relative, resolve, sep } from "node:path";
import { pathToFileURL } from "node:url";
import { type BuildFailure, type Metafile, type Plugin, build } from "esbuild";
import { type BundledModule, encodeBundle, isTypeScriptFile, urlInBundle } from "./bundle-format.ts";
import { machinePackage } from "./module-hooks.ts";
import { compile } from "./typescript.ts";

// esbuild finds the modules, but they are stored separately instead of being merged. Merging renames variables, and the
// XState adapter identifies inline functions by their source, across deployments and between nodes and workers (R30).

/** Packages that find an addon at run time, which hides its file from the bundler. */
const addonLoaders = /^(bindings|node-gyp-build(-optional-packages)?|(@mapbox\/)?node-pre-gyp)$/;

const moduleFiles = /\.([cm]?[jt]s|json)$/;

const sandboxRules: Plugin = {
  name: "quorate",
  setup(bundler) {
    bundler.onResolve({ filter: /^[^./]/ }, ({ path, kind, importer }) => {
      if (addonLoaders.test(path)) return rejectAddon(importer);
      // Effect handlers use `import()` for packages that only workers have.
      return path === machinePackage || kind === "dynamic-import" ? { external: true } : undefined;
    });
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
  const inputs = importedModules(await findModules(entries), entries);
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
    const text = readFileSync(resolve(root, path), "utf8");
    return {
      path,
      format: path.endsWith(".json") ? "json" : format === "esm" ? "module" : "commonjs",
      source: isTypeScriptFile(path) ? compile(text, urlInBundle(path)) : text,
      imports: imports
        .filter(({ external, path: target }) => external !== true && !target.startsWith("<data:"))
        .map(({ path: target, original = target, kind }) => ({
          specifier: original,
          isRequire: kind.startsWith("require"),
          path: pathOf(target),
        })),
    };
  });
  return encodeBundle({ entries: entries.map(pathOf), modules });
}

async function findModules(entries: readonly string[]): Promise<Metafile["inputs"]> {
  try {
    const { metafile } = await build({
      entryPoints: entries.map((file, index) => ({ in: file, out: String(index) })),
      absWorkingDir: process.cwd(),
      outdir: "unused",
      write: false,
      bundle: true,
      metafile: true,
      format: "esm",
      logLevel: "silent",
      // Resolve as Node.js does, and keep the modules that it would load although nothing uses them.
      platform: "node",
      mainFields: ["main"],
      resolveExtensions: [".ts", ".js", ".json", ".node"],
      conditions: ["module-sync"],
      ignoreAnnotations: true,
      plugins: [sandboxRules],
    });
    return metafile.inputs;
  } catch (cause) {
    const [first] = (cause as Partial<BuildFailure>).errors ?? [];
    if (first === undefined) throw cause;
    const { text, location } = first;
    throw new Error(location === null ? text : `${location.file}:${location.line}: ${text}`, { cause });
  }
}

/** For a computed name, esbuild also reports every file that could match it, which may be private. */
function importedModules(
  inputs: Metafile["inputs"],
  entries: readonly string[],
): [string, Metafile["inputs"][string]][] {
  const reached = new Set(Object.keys(inputs).filter((file) => entries.includes(resolve(file))));
  for (const file of reached) for (const { path } of inputs[file]?.imports ?? []) reached.add(path);
  return Object.entries(inputs).filter(([file]) => reached.has(file) && !file.startsWith("<data:"));
}

function commonDirectory(files: readonly string[]): string {
  let directory = dirname(files[0] ?? sep);
  for (const file of files) while (relative(directory, file).startsWith(`..${sep}`)) directory = dirname(directory);
  return directory;
}
