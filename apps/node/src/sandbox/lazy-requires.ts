import { isBuiltin } from "node:module";
import { tryOrUndefined } from "../base/try.ts";
import { type Resolution, importKey } from "./code-image.ts";
import { machinePackage } from "./module-hooks.ts";
import type { ModuleRecord } from "./module-record.ts";
import { resolveRequire } from "./resolver.ts";

/** Modules that may never run count against the memory limit of each process, so no more are added beyond this size. */
const lazyBytesMax = 16 * 1024 * 1024;

/** A comment line, which is skipped, or a `require` of a literal. A false match only adds a module that never runs. */
const requireCall =
  /^[ \t]*(?:\/\/|\* ).*|(?:require|createRequire\(import\.meta\.url\))\(\s*["'`]([^"'`$\n]+)["'`]\s*\)/gm;

/**
 * Adds the modules that the loaded code may `require` later to the image and the import graph, without running them.
 * `import()` is not followed: a transition cannot await it, and effect handlers use it for packages that only workers have.
 */
export function addLazyRequires(modules: ModuleRecord): void {
  const { texts, resolutions } = modules.image;
  const urls = new Set(Object.keys(texts));
  let bytes = 0;
  // Iterating over a Set also visits the entries added meanwhile.
  for (const parentUrl of urls) {
    const source = Buffer.from(texts[parentUrl] ?? "", "latin1").toString();
    for (const [, specifier] of source.matchAll(requireCall)) {
      if (specifier === undefined || specifier === machinePackage || isBuiltin(specifier)) continue;
      const key = importKey(parentUrl, specifier, false);
      const resolution = resolutions[key] ?? resolutionOf(specifier, parentUrl);
      modules.addResolution(key, resolution);
      if (!("url" in resolution) || resolution.url.endsWith(".node")) continue;
      const { url } = resolution;
      modules.sources.imports(parentUrl, url);
      if (urls.has(url) || bytes >= lazyBytesMax) continue;
      urls.add(url);
      bytes += tryOrUndefined(() => modules.read(url).length) ?? 0;
    }
  }
}

function resolutionOf(specifier: string, parentUrl: string): Resolution {
  try {
    return { url: resolveRequire(specifier, parentUrl).url };
  } catch (error) {
    const { message, code } = error as NodeJS.ErrnoException;
    return { message, code };
  }
}
