import { readFile } from "node:fs/promises";
import { join } from "node:path";
import * as v from "valibot";
import { removeSmallFile, writeSmallFile } from "../base/small-file.ts";

/** The member that a data directory belongs to. It is kept outside the store, so it survives damage to the store. */
export interface Membership {
  readonly node: string;
  readonly cluster: string;
  /**
   * The store IDs that the cluster may have for this member: the original, and replacements that were themselves
   * damaged.
   */
  readonly stores: readonly string[];
  /** The member's peer URL in the configuration. */
  readonly address: string;
  /** Addresses of the other members. */
  readonly others: readonly string[];
  /** Whether the other members form a quorum without this one. */
  readonly isDispensable: boolean;
}

/** A damaged store and the progress of its replacement. */
export interface Damage {
  readonly lost: Membership;
  readonly reason: string;
  /** The subdirectory that the damaged store is moved to. */
  readonly folder: string;
  readonly isAside: boolean;
  /** The id of the new store, once the replacement has been requested. */
  readonly successor: string | null;
}

/** A store and the name of its node. */
export interface NodeStore {
  readonly node: string;
  readonly store: string;
}

/** The cluster that a standby has registered with. It is recorded here because a standby's store is blank. */
export interface StandbyRegistration {
  readonly cluster: string;
  /** The standby's own advertised URL. */
  readonly url: string;
  /** The URLs of the members and of some other standbys. */
  readonly seeds: readonly string[];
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

/** A small JSON file next to the store, written atomically. */
class MetadataFile<Content> {
  readonly #name: string;
  readonly #schema: v.GenericSchema<unknown, Content>;

  constructor(name: string, schema: v.GenericSchema<unknown, Content>) {
    this.#name = name;
    this.#schema = schema;
  }

  /** Returns undefined if the file is missing or unreadable, since the disk may be damaged. */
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

  /** The removal is durable: a file that reappeared would cause a healthy store to be replaced. */
  async remove(directory: string): Promise<void> {
    await removeSmallFile(join(directory, this.#name));
  }
}

export const memberFile: MetadataFile<Membership> = new MetadataFile("quorate-member.json", membership);
/** The file that shows a supervisor that the member was removed and its data directory is obsolete. */
export const removedFile: MetadataFile<NodeStore> = new MetadataFile(
  "quorate-removed.json",
  v.object({ node: text, store: text }),
);
export const standbyFile: MetadataFile<StandbyRegistration> = new MetadataFile(
  "quorate-standby.json",
  v.object({ cluster: text, url: text, seeds: v.array(text) }),
);
export const damageFile: MetadataFile<Damage> = new MetadataFile("quorate-damage.json", damage);
