import { readFileSync } from "node:fs";
import { type LoadHookSync, Module, type ResolveHookSync, isBuiltin, registerHooks } from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";
import { tryOrUndefined } from "../base/try.ts";
import { importKey } from "./code-image.ts";
import { locateImport } from "./load-error.ts";
import { type ModuleRecord, isUserFile, requireUtf8Source } from "./module-record.ts";
import { areHooksBypassed, resolveModule, withoutHooks } from "./resolver.ts";
import { compile } from "./typescript.ts";

/** Resolves to the node's own copy, so a machine file needs no node_modules. It is part of the release, not of the image. */
export const machinePackage = "@quorate/machine";
const machinePackageUrl = import.meta.resolve("@quorate/machine");

type ResolveFilename = (specifier: string, parent?: { readonly filename?: string }, ...rest: unknown[]) => string;
const resolveFilename = (Reflect.get(Module, "_resolveFilename") as ResolveFilename).bind(Module);

let installed: { deregister(): void } | undefined;

/**
 * Makes this process load modules from the image of `modules`, and add those that it lacks. The hooks stay until the next
 * call, because a transition can load a module too.
 */
export function installModuleHooks(modules: ModuleRecord): void {
  installed?.deregister();
  installed = registerHooks({ resolve: createResolveHook(modules), load: createLoadHook(modules) });
  Reflect.set(Module, "_resolveFilename", createFilenameResolver(modules));
}

/**
 * If a loader of `module.register` supplies the source of a CommonJS module, its `require` finds a file without the hooks,
 * and then imports that URL.
 */
function createFilenameResolver(modules: ModuleRecord): ResolveFilename {
  return (specifier, parent, ...rest) => {
    if (areHooksBypassed() || !parent?.filename || isBuiltin(specifier))
      return resolveFilename(specifier, parent, ...rest);
    const parentUrl = pathToFileURL(parent.filename).href;
    const key = importKey(parentUrl, specifier, false);
    const known = modules.resolve(key);
    if (known !== undefined) return fileURLToPath(known.url);
    const resolveAsNode = () => ({ url: pathToFileURL(resolveFilename(specifier, parent, ...rest)).href });
    const { url } = resolveModule({ specifier, parentUrl }, resolveAsNode);
    modules.addResolution(key, { url });
    return fileURLToPath(url);
  };
}

function createResolveHook(modules: ModuleRecord): ResolveHookSync {
  const resolveOnDisk: ResolveHookSync = (specifier, context, next) => {
    const { parentURL: parentUrl } = context;
    const dependOn = (path: string): void => modules.reportDependency(path);
    try {
      return resolveModule({ specifier, parentUrl, dependOn }, () => next(specifier, context));
    } catch (error) {
      const location = isUserFile(parentUrl) ? locateImport(specifier, parentUrl, modules) : undefined;
      if (location !== undefined && error instanceof Error) {
        error.message = `${error.message.replace(/( imported from |\nRequire stack:).*/s, "")} imported from ${location}`;
      }
      throw error;
    }
  };
  const resolveInImage: ResolveHookSync = (specifier, context, next) => {
    const key = importKey(context.parentURL, specifier, !isRequire(context));
    const known = modules.resolve(key);
    if (known !== undefined) return { ...known, shortCircuit: true };
    if (modules.isComplete && Object.hasOwn(modules.image.texts, specifier))
      return { url: specifier, shortCircuit: true };
    try {
      const resolved = resolveOnDisk(specifier, context, next);
      const { url, format } = resolved;
      if (url.startsWith("file:") || specifier.startsWith("#")) modules.addResolution(key, { url, format });
      return resolved;
    } catch (error) {
      const { message, code } = error as NodeJS.ErrnoException;
      modules.addResolution(key, { message, code });
      throw error;
    }
  };
  return (specifier, context, next) => {
    if (areHooksBypassed()) return next(specifier, context);
    if (specifier === machinePackage) return { url: machinePackageUrl, shortCircuit: true };
    const { parentURL } = context;
    const resolved = resolveInImage(specifier, context, next);
    if (/^file:.*\.node$/.test(resolved.url)) modules.verifyAddon(resolved.url);
    if (parentURL !== undefined) modules.sources.imports(parentURL, resolved.url);
    const isJson = isUserFile(parentURL) && resolved.url.endsWith(".json") && !isRequire(context);
    return isJson ? { ...resolved, format: "json", importAttributes: { type: "json" } } : resolved;
  };
}

function createLoadHook(modules: ModuleRecord): LoadHookSync {
  const { texts, formats, compiled } = modules.image;
  return (url, context, next) => {
    if (areHooksBypassed() || !url.startsWith("file:") || url.endsWith(".node")) return next(url, context);
    const isInImage = url in texts;
    const source = modules.read(url);
    if (!isInImage) requireUtf8Source(url, source);
    if (!(url in compiled) && isTypeScriptModule(url, source)) {
      const code = withoutHooks(() => compile(source.toString(), url));
      modules.add({ formats: { [url]: "module" }, compiled: { [url]: code } });
    }
    if (url in compiled) {
      // Compilation changes line numbers, and stack traces in the node's log must refer to the source lines.
      process.setSourceMapsEnabled(true);
      return { format: formats[url], source: compiled[url], shortCircuit: true };
    }
    if (isInImage && (url in formats || isRequire(context))) {
      // "javascript" makes `require` detect the format from the syntax, whatever package.json is on disk now.
      const format = formats[url] ?? (url.endsWith(".js") ? "javascript" : context.format);
      return { format, source: format === "wasm" ? source : source.toString(), shortCircuit: true };
    }
    // This module was added for a lazy `require`, which a loader of `module.register` can turn into an import.
    if (isInImage && !isUnchanged(url, source)) {
      return { format: url.endsWith(".json") ? "json" : "commonjs", source, shortCircuit: true };
    }
    const isModule = context.format === "commonjs-typescript" && url.endsWith(".ts");
    const loaded = next(url, isModule ? { ...context, format: "module-typescript" } : context);
    if (typeof loaded.format === "string") modules.add({ formats: { [url]: loaded.format } });
    // A loader that was registered with --import may have transformed the source.
    const code = typeof loaded.source === "string" ? loaded.source : loaded.source && decode(loaded.source);
    if (code && code !== source.toString()) modules.add({ compiled: { [url]: code } });
    return loaded;
  };
}

function isUnchanged(url: string, source: Buffer): boolean {
  return tryOrUndefined(() => readFileSync(new URL(url)).equals(source)) === true;
}

function decode(bytes: ArrayBuffer | NodeJS.TypedArray): string {
  return new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes);
}

function isRequire({ conditions = [] }: { readonly conditions?: Iterable<string> }): boolean {
  return [...conditions].includes("require");
}

/** Detects an ES module by its syntax, because `npm init` declares a package CommonJS regardless of its TypeScript files. */
function isTypeScriptModule(url: string, source: Buffer): boolean {
  const text = /\.m?ts$/.test(url) ? source.toString() : "";
  return /\b(import|export)\b/.test(text) && !/^\s*(module\.exports|exports\.\w+)\s*=/m.test(text);
}
