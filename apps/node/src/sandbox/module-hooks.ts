import { readFileSync } from "node:fs";
import { type LoadHookSync, type ResolveHookSync, registerHooks } from "node:module";
import { fileURLToPath } from "node:url";
import type { Sources } from "@quorate/services/runner";
import { compile, findImport } from "./typescript.ts";

/**
 * Installs the module hooks under which machine files load, and records every module in `sources`. A machine file needs
 * no node_modules beside it, because `@quorate/machine` resolves to the node's own copy.
 */
export function hookLoading(sources: Sources): { deregister(): void } {
  const own = import.meta.resolve("@quorate/machine");
  // The compiler is loaded on demand from inside a hook, and must not count as a source of the machine.
  let isInternal = false;
  const internally = <Result>(run: () => Result): Result => {
    isInternal = true;
    try {
      return run();
    } finally {
      isInternal = false;
    }
  };
  const resolve: ResolveHookSync = (specifier, context, next) => {
    if (isInternal) return next(specifier, context);
    // Not among the sources: the release determines its behaviour.
    if (specifier === "@quorate/machine") return { url: own, shortCircuit: true };
    const { parentURL } = context;
    let resolved: ReturnType<ResolveHookSync>;
    try {
      resolved = next(specifier, context);
    } catch (error) {
      const found = isUserFile(parentURL) ? internally(() => findImport(specifier, parentURL)) : undefined;
      if (found === undefined) throw error;
      resolved = { url: found, shortCircuit: true };
    }
    if (parentURL !== undefined) sources.imports(parentURL, resolved.url);
    const isJson =
      isUserFile(parentURL) && resolved.url.endsWith(".json") && [...context.conditions].includes("import");
    return isJson ? { ...resolved, format: "json", importAttributes: { type: "json" } } : resolved;
  };
  const load: LoadHookSync = (url, context, next) => {
    if (isInternal || !url.startsWith("file:")) return next(url, context);
    const content = readFileSync(fileURLToPath(url));
    const before = sources.read(url, content);
    const text = /\.m?ts$/.test(url) ? (before ?? content).toString() : "";
    // The syntax decides: `npm init` declares a folder CommonJS, whatever its TypeScript files are.
    if (/\b(import|export)\b/.test(text) && !/^\s*(module\.exports|exports\.\w+)\s*=/m.test(text)) {
      return { format: "module", source: internally(() => compile(text, url)), shortCircuit: true };
    }
    const isModule = context.format === "commonjs-typescript" && url.endsWith(".ts");
    const loaded = next(url, isModule ? { ...context, format: "module-typescript" } : context);
    return before === undefined ? loaded : { ...loaded, source: before };
  };
  return registerHooks({ resolve, load });
}

/** Installed packages keep Node's own rules. */
function isUserFile(url: string | undefined): url is string {
  return url !== undefined && url.startsWith("file:") && !url.includes("/node_modules/");
}
