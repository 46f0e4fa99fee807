import type { Group, Totals } from "./about.ts";
import type { Entry } from "./block.ts";

/** The number of groups that are reported; the rest are summed. */
const groupsMax = 20;
/** The number of groups that are kept while counting. Entries are sorted, so a dropped group never reappears. */
const keptMax = 10 * groupsMax;

type Count = { -readonly [Field in keyof Group]: Group[Field] };

/** Counts one kind of content by name. */
class Groups {
  #all: Count[] = [];
  /** Unnamed entries and dropped groups. */
  readonly #others: Count = { name: "", count: 0, bytes: 0 };
  #last: Count | undefined;

  add(name: string, bytes: number): void {
    const group = name === "" ? this.#others : this.#last?.name === name ? this.#last : this.#begin(name);
    group.count++;
    group.bytes += bytes;
  }

  get found(): Group[] {
    this.#shorten(groupsMax);
    return this.#others.count === 0 ? this.#all : [...this.#all, this.#others];
  }

  #begin(name: string): Count {
    if (this.#all.length >= keptMax) this.#shorten(groupsMax);
    this.#last = { name, count: 0, bytes: 0 };
    this.#all.push(this.#last);
    return this.#last;
  }

  #shorten(length: number): void {
    this.#all = this.#all.toSorted((a, b) => b.bytes - a.bytes);
    for (const { count, bytes } of this.#all.splice(length)) {
      this.#others.count += count;
      this.#others.bytes += bytes;
    }
  }
}

/** Counts the entries of a backup, which must be sorted by key. */
export class Tally {
  readonly #prefixes = new Groups();
  readonly #instances = new Groups();
  readonly #rooms = { keys: 0, machines: 0, leases: 0, locks: 0, failures: 0 };
  #count = 0;
  #bytes = 0;
  #deleted = 0;

  add({ key, payload }: Entry): void {
    if (payload === undefined) {
      this.#deleted++;
      return;
    }
    // Count the name that users see, without the internal prefix.
    const name = key.replace(/^(kv|machine\/[^/]*|time\/lease|time\/lock)\//, "");
    const bytes = Buffer.byteLength(name) + payload.length;
    this.#count++;
    this.#bytes += bytes;
    if (key.startsWith("kv/")) {
      this.#rooms.keys++;
      this.#prefixes.add(key.slice("kv/".length, key.indexOf("/", "kv/".length) + 1), bytes);
    } else if (key.startsWith("machine/")) {
      // An empty entry only holds the undelivered messages of a deleted instance.
      if (payload.length === 0) return;
      this.#rooms.machines++;
      this.#instances.add(key.slice("machine/".length, key.indexOf("/", "machine/".length)), bytes);
    } else if (key.startsWith("time/lease/")) {
      this.#rooms.leases++;
    } else if (key.startsWith("time/lock/")) {
      this.#rooms.locks++;
    } else if (key.startsWith("failure/")) {
      this.#rooms.failures++;
    }
  }

  get count(): number {
    return this.#count;
  }

  get totals(): Totals {
    return {
      count: this.#count,
      bytes: this.#bytes,
      deleted: this.#deleted,
      ...this.#rooms,
      prefixes: this.#prefixes.found,
      instances: this.#instances.found,
    };
  }
}
