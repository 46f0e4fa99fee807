import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { isUtf8 } from "node:buffer";
import { Sources } from "@quorate/services/runner";
import { tryOrUndefined } from "../base/try.ts";
import { type CodeImage, type Resolution, copyImage, emptyImage, extendImage } from "./code-image.ts";

interface RecordEvents {
  /** Receives each path whose content or absence affects the load. */
  readonly onDependency?: (path: string) => void;
  /** Receives what had to be read from disk although the image was complete. */
  readonly onExtended?: (addition: Partial<CodeImage>) => void;
}

/** The code image of a process. The first process of a load builds it, and all others receive it. */
export class ModuleRecord {
  readonly image: Required<CodeImage>;
  /** The import graph, from which the first process computes the fingerprints. */
  readonly sources: Sources = new Sources();
  /** The paths of the user's modules in the order of loading, without installed packages. */
  readonly userFiles: string[] = [];
  /** Whether the image has been built, so that the files need not exist. */
  isComplete: boolean;
  /** Set if a native addon differs from the image. A package may catch this error and fall back to other code. */
  addonError: Error | undefined;
  readonly #dependencies = new Set<string>();
  readonly #events: RecordEvents;

  constructor(image: CodeImage = emptyImage, events: RecordEvents = {}) {
    this.image = copyImage(image);
    this.isComplete = Object.keys(image.texts).length > 0;
    this.#events = events;
  }

  /** Reports a path whose content or absence affects the load. Must be called before the path is accessed. */
  reportDependency(path: string): void {
    if (this.#dependencies.has(path)) return;
    this.#dependencies.add(path);
    this.#events.onDependency?.(path);
  }

  add(addition: Partial<CodeImage>): void {
    extendImage(this.image, addition);
    if (this.isComplete) this.#events.onExtended?.(addition);
  }

  /** Looks up an import in the complete image. Throws its error if it failed when the image was built. */
  resolve(key: string): Extract<Resolution, { url: string }> | undefined {
    const known = this.isComplete ? this.image.resolutions[key] : undefined;
    if (known === undefined || "url" in known) return known;
    throw Object.assign(new Error(known.message), { code: known.code });
  }

  addResolution(key: string, resolution: Resolution): void {
    // `require.resolve` may succeed with other search paths after it has failed.
    if ("url" in resolution) Reflect.deleteProperty(this.image.resolutions, key);
    // Transitions could add failures without limit.
    else if (this.isComplete) return;
    this.add({ resolutions: { [key]: resolution } });
  }

  /** Returns the source of a module from the image, after adding its file if necessary. */
  read(url: string): Buffer {
    const path = fileURLToPath(url);
    if (isUserFile(url)) {
      this.reportDependency(path);
      this.userFiles.push(path);
      // The nearest package.json decides whether a .js file is an ES module.
      if (path.endsWith(".js")) for (const file of pathsInAncestors(path, "package.json")) this.reportDependency(file);
    }
    const text = this.image.texts[url];
    if (text !== undefined) return Buffer.from(text, "latin1");
    const content = readFileSync(path);
    this.sources.read(url, content);
    this.add({ texts: { [url]: content.toString("latin1") } });
    return content;
  }

  /** Records the hash of a native addon. Throws if the image has another. */
  verifyAddon(url: string): void {
    const path = fileURLToPath(url);
    const hash = tryOrUndefined(() => createHash("sha256").update(readFileSync(path)).digest("hex")) ?? "";
    if (this.image.addons[url] === undefined) this.add({ addons: { [url]: hash } });
    if (this.image.addons[url] === hash) return;
    this.addonError = new TypeError(`the native addon ${path} was changed or removed after it was loaded`);
    throw this.addonError;
  }
}

/** The path `name` in each directory that contains `file`, innermost first. */
export function pathsInAncestors(file: string, name: string): readonly string[] {
  const directory = dirname(file);
  return directory === file ? [] : [join(directory, name), ...pathsInAncestors(directory, name)];
}

/** Whether the URL is a file outside of installed packages. */
export function isUserFile(url: string | undefined): url is string {
  return url !== undefined && url.startsWith("file:") && !url.includes("/node_modules/");
}

export function isTypeScriptFile(path: string): boolean {
  return /\.[cm]?ts$/.test(path);
}

/**
 * Throws unless a module of the user is UTF-8. Node.js would replace the other characters of its strings with U+FFFD.
 * A dependency is loaded as it is, since the user cannot correct it.
 */
export function requireUtf8Source(url: string, source: Uint8Array): void {
  if (!isUserFile(url) || url.endsWith(".wasm") || isUtf8(source)) return;
  throw new Error(`${fileURLToPath(url)} is not UTF-8 text; save it as UTF-8`);
}
