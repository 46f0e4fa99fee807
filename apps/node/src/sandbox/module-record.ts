import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { type SourceTexts, Sources } from "@quorate/services/runner";

/** The URL and format to which an import resolved. */
export interface Resolution {
  readonly url: string;
  readonly format?: string | null | undefined;
}

/** The modules that one process loaded. With it, another process loads the same code even if the files have changed. */
export interface ModuleSnapshot {
  readonly texts: SourceTexts;
  /** The resolved imports, keyed by importing module and specifier. */
  readonly resolutions: Readonly<Record<string, Resolution>>;
  /** The format in which each module was loaded, by URL. */
  readonly formats: Readonly<Record<string, string>>;
}

/** The snapshot of the first load, which reads everything from disk. */
export const noModules: ModuleSnapshot = { texts: {}, resolutions: {}, formats: {} };

/** Records the modules of one load, and replays those of an earlier one. */
export class ModuleRecord {
  readonly sources: Sources;
  readonly earlier: ModuleSnapshot;
  readonly resolutions: Record<string, Resolution> = {};
  readonly formats: Record<string, string> = {};
  /** The paths of the user's modules in the order of loading, without installed packages. */
  readonly userFiles: string[] = [];
  readonly #dependencies = new Set<string>();
  readonly #onDependency: (path: string) => void;

  constructor(earlier: ModuleSnapshot = noModules, onDependency: (path: string) => void = () => undefined) {
    this.sources = new Sources(earlier.texts);
    this.earlier = earlier;
    this.#onDependency = onDependency;
  }

  /** Whether an earlier load supplies the modules, so that their files need not exist. */
  get isReplay(): boolean {
    return Object.keys(this.earlier.texts).length > 0;
  }

  /** Reports a path whose content or absence affects the load. Must be called before the path is accessed. */
  reportDependency(path: string): void {
    if (this.#dependencies.has(path)) return;
    this.#dependencies.add(path);
    this.#onDependency(path);
  }

  /** Returns the source of a module: that of the earlier load, if any. `isOnDisk` is false if the file differs from it. */
  read(url: string): { readonly source: Buffer; readonly isOnDisk: boolean } {
    const path = fileURLToPath(url);
    if (isUserFile(url)) {
      this.reportDependency(path);
      this.userFiles.push(path);
      // The nearest package.json decides whether a .js file is an ES module.
      if (path.endsWith(".js")) for (const file of pathsInAncestors(path, "package.json")) this.reportDependency(file);
    }
    let content: Buffer;
    let exists = true;
    try {
      content = readFileSync(path);
    } catch (error) {
      const text = this.earlier.texts[url];
      if (text === undefined) throw error;
      [content, exists] = [Buffer.from(text, "latin1"), false];
    }
    const before = this.sources.read(url, content);
    return { source: before ?? content, isOnDisk: exists && before === undefined };
  }

  snapshot(): ModuleSnapshot {
    return { texts: this.sources.texts(), resolutions: this.resolutions, formats: this.formats };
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
