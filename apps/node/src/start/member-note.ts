import { readFile } from "node:fs/promises";
import { join } from "node:path";
import * as v from "valibot";
import { removeSmallFile, writeSmallFile } from "../base/small-file.ts";

/** The member that a directory belongs to, readable though its store is not. */
export interface Membership {
  readonly node: string;
  readonly cluster: string;
  /** Under which the cluster may know it: the store that was a member, and those damaged since that may have become one. */
  readonly stores: readonly string[];
  /** Where the cluster looks for it. */
  readonly address: string;
  /** Addresses of the other members. */
  readonly others: readonly string[];
  /** Whether the others can replace it without its help. */
  readonly isDispensable: boolean;
}

/** A store that is no use any more, and how far its replacement has come. */
export interface Damage {
  readonly lost: Membership;
  readonly reason: string;
  /** Where in the directory it is kept. */
  readonly folder: string;
  readonly isAside: boolean;
  /** The new store, once the others were asked to take it. */
  readonly successor: string | null;
}

/** A member that its cluster has removed. */
export interface Removed {
  readonly node: string;
  readonly store: string;
}

const text = v.string();
const membership: v.GenericSchema<unknown, Membership> = v.object({
  node: text,
  cluster: text,
  stores: v.array(text),
  address: text,
  others: v.array(text),
  isDispensable: v.boolean(),
});
const damage: v.GenericSchema<unknown, Damage> = v.object({
  lost: membership,
  reason: text,
  folder: text,
  isAside: v.boolean(),
  successor: v.nullable(text),
});

/** A small file beside the store, written whole or not at all. */
class Note<Content> {
  readonly #name: string;
  readonly #schema: v.GenericSchema<unknown, Content>;

  constructor(name: string, schema: v.GenericSchema<unknown, Content>) {
    this.#name = name;
    this.#schema = schema;
  }

  /** Undefined where there is none, or none that can be read: the disk may be damaged. */
  async read(directory: string): Promise<Content | undefined> {
    try {
      return v.parse(this.#schema, JSON.parse(await readFile(join(directory, this.#name), "utf8")));
    } catch {
      return undefined;
    }
  }

  async write(directory: string, content: Content): Promise<void> {
    await writeSmallFile(join(directory, this.#name), `${JSON.stringify(content, undefined, 2)}\n`);
  }

  /** A note that came back would have a sound store put aside. */
  async remove(directory: string): Promise<void> {
    await removeSmallFile(join(directory, this.#name));
  }
}

export const memberNote: Note<Membership> = new Note("quorate-member.json", membership);
/** For whoever starts the node without an operator: this directory is of no further use. */
export const removedNote: Note<Removed> = new Note("quorate-removed.json", v.object({ node: text, store: text }));
export const damageNote: Note<Damage> = new Note("quorate-damage.json", damage);
