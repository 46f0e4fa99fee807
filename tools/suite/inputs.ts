import { posix } from "node:path";

// Decides which files can affect the result of some tests. Tests start programs and read files by path, so imports are
// not enough. Every word that could be a path or a package name counts as a reference, and a reference to a part of a
// package or test folder counts as one to all of it. A wrong guess only causes a needless run.

/** The files of a checkout, relative to its root. */
export interface Checkout {
  readonly files: readonly string[];
  read(file: string): string;
}

/** A package, or a folder of tests with their support files. */
const unitPattern = /^(?:(?:packages|apps|examples|test)\/[^/]+|protos|deploy)(?=\/)/;

/** The folders that hold units. Their names also occur in keys and in the names of machines, as in `test/counter`. */
const containerPattern = /^(packages|apps|examples|test)$/;

/** Its patterns match every package, which matters only to the callers of the functions that use them. */
const workspaceModule = "tools/workspace.ts";

const isTest = (file: string): boolean => /\.test\.tsx?$/.test(file);
const isProse = (file: string): boolean => /\.md$|^(docs|\.changeset|\.github)\//.test(file);
/** The configuration of a build does not run during a test, and its output is an input of its own. */
const isCode = (file: string): boolean => /(?<!\.config)\.([cm]?[jt]sx?|sh)$/.test(file);

/** The package or test folder that a file belongs to. */
export function unitOf(file: string): string | undefined {
  return unitPattern.exec(file)?.[0];
}

/** Finds the inputs of tests in one state of a checkout. */
export class InputFinder {
  readonly #checkout: Checkout;
  readonly #files: ReadonlySet<string>;
  readonly #names: ReadonlySet<string>;
  /** The files below each folder, except tests. */
  readonly #folders = new Map<string, string[]>();
  /** The folder of each package, by its name. */
  readonly #packages = new Map<string, string>();

  constructor(checkout: Checkout) {
    this.#checkout = checkout;
    this.#files = new Set(checkout.files);
    this.#names = new Set(checkout.files.map((file) => posix.basename(file)));
    for (const file of checkout.files.filter((each) => !isTest(each))) {
      for (let folder = posix.dirname(file); folder !== "."; folder = posix.dirname(folder)) {
        if (!this.#folders.get(folder)?.push(file)) this.#folders.set(folder, [file]);
      }
      const unit = unitOf(file);
      if (unit === undefined || file !== `${unit}/package.json`) continue;
      this.#packages.set((JSON.parse(checkout.read(file)) as { name: string }).name, unit);
    }
  }

  /**
   * Returns the tests, everything that they refer to, directly or not, and what all tests share: the tools, the lockfile,
   * the configuration, and any other file that is not a test, a document or part of a unit.
   */
  inputsOf(tests: readonly string[]): string[] {
    const reached = new Set(tests);
    const units = new Set<string>();
    for (const file of reached) {
      const unit = isProse(file) ? undefined : unitOf(file);
      if (unit !== undefined && !units.has(unit)) {
        units.add(unit);
        // All of a package may run. A test folder also holds the support files of other shards.
        if (!unit.startsWith("test/")) for (const sibling of this.#sourcesIn(unit)) reached.add(sibling);
      }
      for (const reference of this.#referencesOf(file)) reached.add(reference);
    }
    const listsPackages = [...reached].some((file) => this.#listsPackages(file));
    const packed = listsPackages
      ? [...this.#packages.values()].flatMap((folder) => this.#folders.get(folder) ?? [])
      : [];
    const inputs = new Set([...reached, ...packed, ...[...units].flatMap((unit) => this.#sourcesIn(unit))]);
    const isShared = (file: string): boolean => !isTest(file) && !isProse(file) && unitOf(file) === undefined;
    return this.#checkout.files.filter((file) => inputs.has(file) || isShared(file));
  }

  #sourcesIn(folder: string): readonly string[] {
    return this.#folders.get(folder)?.filter((file) => !isProse(file)) ?? [];
  }

  #listsPackages(file: string): boolean {
    return (
      isCode(file) && file !== workspaceModule && /(workspace|published)Packages\(/.test(this.#checkout.read(file))
    );
  }

  #referencesOf(file: string): readonly string[] {
    const isManifest = posix.basename(file) === "package.json";
    if (!(isCode(file) || isManifest) || file === workspaceModule) return [];
    // A comment may mention a file, but does not read it.
    const text = this.#checkout.read(file).replaceAll(/^\s*(\/\/|\/\*\*|\* ).*/gm, "");
    const folders = text.match(/@[\w-]+\/[\w-]+/g)?.flatMap((name) => this.#packages.get(name) ?? []) ?? [];
    const manifests = folders.map((folder) => `${folder}/package.json`);
    return isManifest ? manifests : [...manifests, ...this.#pathsIn(file, text)];
  }

  #pathsIn(file: string, text: string): readonly string[] {
    const isPath = (word: string): boolean => word.includes("/") || word === ".." || this.#names.has(word);
    const words = [...new Set(text.match(/[\w@.*/-]+/g))].filter(isPath);
    const beside = (word: string): string => posix.join(posix.dirname(file), word);
    const relative = words.filter((word) => /^\.\.?(\/|$)/.test(word));
    const mayImportRoot = /\broot\b/.test(text);
    const knowsRoot = relative
      .map(beside)
      .some((path) => (mayImportRoot && path === workspaceModule) || /^\.\/?$/.test(path));
    if (knowsRoot && /["'`](git|\*\*\/[^"'`]*)["'`]/.test(text)) return this.#checkout.files;

    // Without a slash or the root at hand, `docs` and `deploy` are ordinary words.
    const quoted = knowsRoot ? [...text.matchAll(/["'`{,]([\w.-]+)(?=["'`},])/g)].map(([, word = ""]) => word) : [];
    const fromRoot = [...words.filter((word) => word.includes("/") || this.#files.has(word)), ...quoted];
    // A support file may be named relative to any folder of its unit.
    const names = new Set(words.map((word) => posix.basename(word)));
    const unit = unitOf(file) ?? posix.dirname(file);
    return [
      ...relative.flatMap((word) => this.#resolve(beside(word), word !== "..")),
      // A path may continue a variable, as in `${root}/docs`.
      ...fromRoot.flatMap((word) => this.#resolve(word.replace(/^\//, ""), knowsRoot)),
      ...words.map(beside).filter((path) => this.#files.has(path)),
      ...(this.#folders.get(unit)?.filter((sibling) => names.has(posix.basename(sibling))) ?? []),
    ];
  }

  /** The files that a path may mean. A pattern or an incomplete path stands for the closest folder above it. */
  #resolve(path: string, mayBeContainer: boolean): readonly string[] {
    if (this.#files.has(path)) return [path];
    for (let folder = path.replace(/\/$/, ""); /^\.?\w/.test(folder); folder = posix.dirname(folder)) {
      const files = this.#folders.get(folder);
      if (files === undefined || (containerPattern.test(folder) && !mayBeContainer)) continue;
      // A missing path within a unit is usually a built file, which does not depend on the unit's documents.
      return unitOf(`${folder}/`) === undefined || /\*|\.md$/.test(path) ? files : this.#sourcesIn(folder);
    }
    return [];
  }
}
