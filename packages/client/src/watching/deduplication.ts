import type { Told } from "./source.ts";

/** An event to deliver to the consumer: a new value, a deletion, or the end of the initial values. */
export type News = Told & { readonly kind: "PUT" | "DELETE" | "SYNCED" };

/** The placeholder revision of a key that was deleted before the initial values were complete. */
const deleted = "";

/**
 * Tracks the revisions delivered to a watcher, so that failover causes no duplicate or stale events (R22). After a
 * failover the new node resends all current values, and may lag until it sends SYNCED, so differences are held back
 * until then. Known keys that it did not resend were deleted meanwhile.
 */
export class Memory {
  /** The position of the last event. */
  position = "";
  private readonly revisions = new Map<string, string>();
  /** The keys received since the node started sending its initial values. Undefined after SYNCED. */
  private found: Set<string> | undefined = new Set();
  /** The changes received after a failover, held back until SYNCED. */
  private differing: Map<string, News> | undefined;
  private isSynced = false;
  /**
   * The last change of an incomplete group (R32). The event that ends the group may turn out to be a duplicate, and this
   * change must then be delivered without `more`.
   */
  private withheld: News | undefined;

  /** Records events from a node and returns those to deliver. */
  take(told: readonly Told[]): readonly News[] {
    const news: News[] = [];
    for (const one of told) {
      const isEnd = one.kind === "SYNCED" || (one.kind !== "PROGRESS" && one.more !== true && !this.isRelisting(one));
      for (const each of this.newsIn(one)) {
        this.release(news, each.kind !== "SYNCED");
        this.withheld = each;
      }
      if (isEnd) this.release(news, false);
    }
    this.position = told.at(-1)?.position ?? this.position;
    return news;
  }

  /** Whether the event belongs to the current values after a reset, which form one group with the earlier changes. */
  private isRelisting({ kind }: Told): boolean {
    return this.isSynced && (kind === "RESET" || this.differing !== undefined);
  }

  private release(news: News[], more: boolean): void {
    const { withheld } = this;
    this.withheld = undefined;
    if (withheld !== undefined) news.push((withheld.more ?? false) === more ? withheld : { ...withheld, more });
  }

  private newsIn(told: Told): readonly News[] {
    switch (told.kind) {
      case "PUT":
        return this.put(told as News);
      case "DELETE":
        return this.delete(told as News);
      case "RESET":
        this.found = new Set();
        this.differing = new Map();
        return [];
      case "SYNCED":
        return this.complete(told as News);
      case "PROGRESS":
        return [];
    }
  }

  private put(told: News): readonly News[] {
    const { key, revision } = told;
    const { revisions, differing } = this;
    this.found?.add(key);
    const known = revisions.get(key);
    if (known === revision) {
      differing?.delete(key);
      return [];
    }
    if (differing !== undefined && (known !== undefined || this.isSynced)) {
      differing.set(key, told);
      return [];
    }
    revisions.set(key, revision);
    return [told];
  }

  private delete(told: News): readonly News[] {
    const { key } = told;
    this.found?.delete(key);
    if (this.differing !== undefined) {
      // If the key is known, SYNCED reports it as deleted.
      this.differing.delete(key);
      return [];
    }
    const known = this.revisions.get(key) ?? deleted;
    if (this.isSynced) this.revisions.delete(key);
    else this.revisions.set(key, deleted);
    return known === deleted ? [] : [told];
  }

  private complete(told: News): readonly News[] {
    const { found, revisions, differing, isSynced } = this;
    const news: News[] = [];
    if (found !== undefined) {
      for (const [key, revision] of revisions) {
        if (found.has(key)) continue;
        revisions.delete(key);
        if (revision !== deleted) news.push({ ...told, kind: "DELETE", key });
      }
    }
    for (const [key, one] of differing ?? []) {
      revisions.set(key, one.revision);
      news.push(one);
    }
    this.found = undefined;
    this.differing = undefined;
    this.isSynced = true;
    return isSynced ? news : [...news, told];
  }
}
