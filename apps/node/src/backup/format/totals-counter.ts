import { type GroupTotals, type BackupTotals, parseDeployments } from "./metadata.ts";
import type { Entry } from "./block.ts";

/** The number of groups that are reported by name; smaller groups are summed. */
const groupsMax = 20;
/** The number of groups that are kept while counting. Entries are sorted, so a dropped group never reappears. */
const keptMax = 10 * groupsMax;

type Count = { -readonly [Field in keyof GroupTotals]: GroupTotals[Field] };

/** Counts one kind of content by name. */
class GroupCounter {
  #all: Count[] = [];
  /** Unnamed entries and dropped groups. */
  readonly #others: Count = { name: "", count: 0, bytes: 0 };
  #last: Count | undefined;

  add(name: string, bytes: number): void {
    const group = name === "" ? this.#others : this.#last?.name === name ? this.#last : this.#startGroup(name);
    group.count++;
    group.bytes += bytes;
  }

  get largest(): GroupTotals[] {
    this.#keepLargest(groupsMax);
    return this.#others.count === 0 ? this.#all : [...this.#all, this.#others];
  }

  #startGroup(name: string): Count {
    if (this.#all.length >= keptMax) this.#keepLargest(groupsMax);
    this.#last = { name, count: 0, bytes: 0 };
    this.#all.push(this.#last);
    return this.#last;
  }

  #keepLargest(length: number): void {
    this.#all = this.#all.toSorted((a, b) => b.bytes - a.bytes);
    for (const { count, bytes } of this.#all.splice(length)) {
      this.#others.count += count;
      this.#others.bytes += bytes;
    }
  }
}

/** Counts the entries of a backup, which must be sorted by key. */
export class TotalsCounter {
  readonly #prefixes = new GroupCounter();
  readonly #instances = new GroupCounter();
  readonly #sums = { count: 0, bytes: 0, deleted: 0, keys: 0, machines: 0, leases: 0, locks: 0, failures: 0 };
  #deployments: BackupTotals["deployments"];

  add(entry: Entry): void {
    const { key, payload } = entry;
    this.#deployments ??= parseDeployments(entry);
    if (payload === undefined) {
      this.#sums.deleted++;
      return;
    }
    // Count the name that users see, without the internal prefix.
    const name = key.replace(/^(kv|machine\/[^/]*|time\/lease|time\/lock)\//, "");
    const bytes = Buffer.byteLength(name) + payload.length;
    this.#sums.count++;
    this.#sums.bytes += bytes;
    if (key.startsWith("kv/")) {
      this.#sums.keys++;
      this.#prefixes.add(key.slice("kv/".length, key.indexOf("/", "kv/".length) + 1), bytes);
    } else if (key.startsWith("machine/")) {
      // An empty entry only holds the undelivered messages of a deleted instance.
      if (payload.length === 0) return;
      this.#sums.machines++;
      this.#instances.add(key.slice("machine/".length, key.indexOf("/", "machine/".length)), bytes);
    } else if (key.startsWith("time/lease/")) {
      // An idempotency record is stored as a lease, but is not one to its user.
      if (!key.startsWith("time/lease/~done.")) this.#sums.leases++;
    } else if (key.startsWith("time/lock/")) {
      this.#sums.locks++;
    } else if (key.startsWith("failure/")) {
      this.#sums.failures++;
    }
  }

  get count(): number {
    return this.#sums.count;
  }

  get totals(): BackupTotals {
    return {
      ...this.#sums,
      prefixes: this.#prefixes.largest,
      instances: this.#instances.largest,
      ...(this.#deployments && { deployments: this.#deployments }),
    };
  }
}
