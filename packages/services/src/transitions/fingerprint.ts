import { createHash } from "node:crypto";
import type { AnyMachine } from "@quorate/machine";

/** Counts up when the same file would run differently in this release: in the package `machine` or around it. */
const semantics = 4;

const known = new WeakMap<AnyMachine, string>();

/**
 * Names the code of a machine, so that no node applies what another one checked by other code (R30): the same on nodes
 * that loaded the same files. A machine that came from no file has the text of its functions instead, and a schema's
 * text says little.
 */
export function fingerprintOf(machine: AnyMachine): string {
  const found = known.get(machine) ?? digest([machine.name, JSON.stringify(machine.initial), textOf(machine)]);
  known.set(machine, found);
  return found;
}

/** Notes that a machine came from a file; `source` is what {@link Sources} says of it. */
export function rememberSource(machine: AnyMachine, source: string): void {
  // The file may have made it of what it found around it: the initial state shows some of that.
  known.set(machine, digest([machine.name, JSON.stringify(machine.initial), source]));
}

/**
 * Which modules import which, and what they contain. Names and places of files do not count: every node may have them
 * elsewhere.
 */
export class Sources {
  readonly #imports = new Map<string, Set<string>>();
  readonly #contents = new Map<string, string>();
  readonly #given: SourceTexts;

  /** With what was read before, which stands for what is there now. */
  constructor(given: SourceTexts = {}) {
    this.#given = given;
  }

  /** A module imports another. */
  imports(parent: string, child: string): void {
    const children = this.#imports.get(parent) ?? new Set();
    this.#imports.set(parent, children.add(child));
  }

  /**
   * Notes what a module contains. Answers what it contained before, if that was something else: a process that is
   * started again runs what the node was started with, though a new version may lie there by now.
   */
  read(url: string, content: Buffer): Buffer | undefined {
    const found = content.toString("latin1");
    const text = this.#given[url] ?? found;
    this.#contents.set(url, text);
    return text === found ? undefined : Buffer.from(text, "latin1");
  }

  /** All that was read, with a character for each byte. */
  texts(): SourceTexts {
    return Object.fromEntries(this.#contents);
  }

  /** One text for a module and everything that it leads to. */
  of(url: string): string {
    const reached = new Set([url]);
    // A set that grows while it is walked through is walked through to its end.
    for (const each of reached) for (const child of this.#imports.get(each) ?? []) reached.add(child);
    return digest([...reached].map((each) => digest([this.#contents.get(each) ?? ""])).toSorted());
  }
}

function textOf({ transitions }: AnyMachine): string {
  const texts = Object.entries(transitions).map(([name, { apply, input }]) => [name, String(apply), schemaText(input)]);
  return JSON.stringify(texts);
}

function schemaText(schema: AnyMachine["transitions"][string]["input"]): string {
  return schema === undefined ? "" : `${schema["~standard"].vendor} ${String(schema["~standard"].validate)}`;
}

function digest(parts: readonly (string | Uint8Array)[]): string {
  const hash = createHash("sha256").update(String(semantics));
  for (const part of parts) hash.update(`\n${part.length}\n`).update(part);
  return hash.digest("base64url").slice(0, 22);
}

/** What modules contain, by their URLs. */
export type SourceTexts = Readonly<Record<string, string>>;
