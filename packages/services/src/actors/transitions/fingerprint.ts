import { createHash } from "node:crypto";
import type { AnyMachine } from "@quorate/machine";

/** Incremented when a release changes how the same machine file behaves. */
const semanticsVersion = 6;

const fingerprints = new WeakMap<AnyMachine, string>();

/**
 * Identifies a machine's code, so that no node applies an input that was validated by different code (R30). Nodes that
 * loaded the same files agree. For a machine without a file it hashes the source of its functions, which captures
 * little of a schema.
 */
export function fingerprintOf(machine: AnyMachine): string {
  return fingerprints.getOrInsertComputed(machine, () =>
    digest([machine.name, JSON.stringify(machine.initial), sourceTextOf(machine)]),
  );
}

/** Records that a machine came from a file; `source` is the hash from {@link Sources}. */
export function rememberSource(machine: AnyMachine, source: string): void {
  // The definition may depend on the environment, which the initial state partly reflects.
  fingerprints.set(machine, digest([machine.name, JSON.stringify(machine.initial), source]));
}

/**
 * The import graph and contents of the loaded modules. File paths are not hashed, because they can differ between
 * nodes.
 */
export class Sources {
  readonly #imports = new Map<string, Set<string>>();
  readonly #contents = new Map<string, string>();
  readonly #given: SourceTexts;

  /** `given` holds previously read sources, which override the files on disk. */
  constructor(given: SourceTexts = {}) {
    this.#given = given;
  }

  /** Records an import. */
  imports(parent: string, child: string): void {
    this.#imports.getOrInsertComputed(parent, () => new Set()).add(child);
  }

  /**
   * Records a module's source. Returns the earlier source if the file has changed, so that a restarted process runs the
   * code that the node started with.
   */
  read(url: string, content: Buffer): Buffer | undefined {
    const found = content.toString("latin1");
    const text = this.#given[url] ?? found;
    this.#contents.set(url, text);
    return text === found ? undefined : Buffer.from(text, "latin1");
  }

  /** All recorded sources, one character per byte. */
  texts(): SourceTexts {
    return Object.fromEntries(this.#contents);
  }

  /** The hash of a module and its transitive imports. */
  of(url: string): string {
    const reached = new Set([url]);
    // Iterating over a Set also visits the entries added meanwhile.
    for (const each of reached) for (const child of this.#imports.get(each) ?? []) reached.add(child);
    return digest([...reached].map((each) => digest([this.#contents.get(each) ?? ""])).toSorted());
  }
}

function sourceTextOf({ transitions }: AnyMachine): string {
  const texts = Object.entries(transitions).map(([name, { apply, input }]) => [name, String(apply), schemaText(input)]);
  return JSON.stringify(texts);
}

function schemaText(schema: AnyMachine["transitions"][string]["input"]): string {
  return schema === undefined ? "" : `${schema["~standard"].vendor} ${String(schema["~standard"].validate)}`;
}

function digest(parts: readonly (string | Uint8Array)[]): string {
  const hash = createHash("sha256").update(String(semanticsVersion));
  for (const part of parts) hash.update(`\n${part.length}\n`).update(part);
  return hash.digest("base64url").slice(0, 22);
}

/** Module sources by URL. */
export type SourceTexts = Readonly<Record<string, string>>;
