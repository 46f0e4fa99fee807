import { type LoadHookSync, type ResolveHookSync, registerHooks } from "node:module";
import { locateImport } from "./load-error.ts";
import { type ModuleRecord, isUserFile } from "./module-record.ts";
import { compile, findImport } from "./typescript.ts";

/**
 * Installs the module hooks under which machine files load, and records every module in `modules`. A machine file needs
 * no node_modules beside it, because `@quorate/machine` resolves to the node's own copy.
 */
export function installModuleHooks(modules: ModuleRecord): { deregister(): void } {
  const machinePackageUrl = import.meta.resolve("@quorate/machine");
  // The compiler is loaded on demand from inside a hook, and must not count as a source of the machine.
  let isInternal = false;
  const runUnrecorded = <Result>(run: () => Result): Result => {
    isInternal = true;
    try {
      return run();
    } finally {
      isInternal = false;
    }
  };
  const resolveOnDisk: ResolveHookSync = (specifier, context, next) => {
    try {
      return next(specifier, context);
    } catch (error) {
      const { parentURL } = context;
      // Installed packages keep Node's own rules.
      if (!isUserFile(parentURL)) throw error;
      const found = runUnrecorded(() => findImport(specifier, parentURL, (path) => modules.reportDependency(path)));
      if (found !== undefined) return { url: found, shortCircuit: true };
      const location = locateImport(specifier, parentURL, modules);
      if (location !== undefined && error instanceof Error) {
        error.message = `${error.message.replace(/( imported from |\nRequire stack:).*/s, "")} imported from ${location}`;
      }
      throw error;
    }
  };
  const resolve: ResolveHookSync = (specifier, context, next) => {
    if (isInternal) return next(specifier, context);
    // This package is not recorded as a source, because the release determines its behaviour.
    if (specifier === "@quorate/machine") return { url: machinePackageUrl, shortCircuit: true };
    const { parentURL } = context;
    const isImport = [...context.conditions].includes("import");
    const key = JSON.stringify([parentURL, specifier, isImport]);
    const earlier = modules.earlier.resolutions[key];
    const resolved =
      earlier === undefined ? resolveOnDisk(specifier, context, next) : { ...earlier, shortCircuit: true };
    if (isUserFile(resolved.url)) modules.resolutions[key] = { url: resolved.url, format: resolved.format };
    if (parentURL !== undefined) modules.sources.imports(parentURL, resolved.url);
    const isJson = isUserFile(parentURL) && resolved.url.endsWith(".json") && isImport;
    return isJson ? { ...resolved, format: "json", importAttributes: { type: "json" } } : resolved;
  };
  const load: LoadHookSync = (url, context, next) => {
    if (isInternal || !url.startsWith("file:")) return next(url, context);
    const { source, isOnDisk } = modules.read(url);
    const text = /\.m?ts$/.test(url) ? source.toString() : "";
    // Detect ES modules by their syntax, because `npm init` declares a package CommonJS regardless of its TypeScript
    // files.
    if (/\b(import|export)\b/.test(text) && !/^\s*(module\.exports|exports\.\w+)\s*=/m.test(text)) {
      return { format: "module", source: runUnrecorded(() => compile(text, url)), shortCircuit: true };
    }
    if (!isOnDisk) return { format: modules.earlier.formats[url], source, shortCircuit: true };
    const isModule = context.format === "commonjs-typescript" && url.endsWith(".ts");
    const loaded = next(url, isModule ? { ...context, format: "module-typescript" } : context);
    if (typeof loaded.format === "string") modules.formats[url] = loaded.format;
    return loaded;
  };
  return registerHooks({ resolve, load });
}
