import type { Told } from "./source.ts";

/** An event to deliver to the consumer: a new value, a deletion, or the end of the initial values. */
export type DeliverableEvent = Told & { readonly kind: "PUT" | "DELETE" | "SYNCED" };

/** The placeholder revision of a key that was deleted before the initial values were complete. */
const deleted = "";

/**
 * Tracks the revisions delivered to a watcher, so that failover causes no duplicate or stale events (R22). After a
 * failover the new node resends all current values, and may lag until it sends SYNCED, so differences are held back
 * until then. Known keys that it did not resend were deleted meanwhile.
 */
export class EventDeduplicator {
  /** The position of the last event. */
  position = "";
  private readonly revisions = new Map<string, string>();
  /** The keys received since the node started sending its initial values. Undefined after SYNCED. */
  private resentKeys: Set<string> | undefined = new Set();
  /** The changes received after a failover, held back until SYNCED. */
  private heldBack: Map<string, DeliverableEvent> | undefined;
  private isSynced = false;
  /**
   * The latest change of an incomplete atomic group of events (R32). It is withheld because the event that ends the
   * group may be a duplicate, in which case this change is delivered without `more`.
   */
  private withheld: DeliverableEvent | undefined;

  private readonly comparesValues: boolean;

  /** With `comparesValues`, a known revision is delivered again if its value differs, as it does after a migration. */
  constructor(comparesValues = false) {
    this.comparesValues = comparesValues;
  }

  private revisionOf({ revision, value }: Told): string {
    return this.comparesValues ? `${revision} ${new TextDecoder().decode(value)}` : revision;
  }

  /** Records events from a node and returns those to deliver. */
  process(events: readonly Told[]): readonly DeliverableEvent[] {
    const output: DeliverableEvent[] = [];
    for (const one of events) {
      const isEnd = one.kind === "SYNCED" || (one.kind !== "PROGRESS" && one.more !== true && !this.isRelisting(one));
      for (const each of this.deduplicate(one)) {
        this.flushWithheld(output, each.kind !== "SYNCED");
        this.withheld = each;
      }
      if (isEnd) this.flushWithheld(output, false);
    }
    this.position = events.at(-1)?.position ?? this.position;
    return output;
  }

  /**
   * Whether the event is one of the current values that a node resends after a reset. These are delivered atomically
   * with the earlier changes.
   */
  private isRelisting({ kind }: Told): boolean {
    return this.isSynced && (kind === "RESET" || this.heldBack !== undefined);
  }

  private flushWithheld(output: DeliverableEvent[], more: boolean): void {
    const { withheld } = this;
    this.withheld = undefined;
    if (withheld !== undefined) output.push((withheld.more ?? false) === more ? withheld : { ...withheld, more });
  }

  private deduplicate(event: Told): readonly DeliverableEvent[] {
    switch (event.kind) {
      case "PUT":
        return this.handlePut(event as DeliverableEvent);
      case "DELETE":
        return this.handleDelete(event as DeliverableEvent);
      case "RESET":
        this.resentKeys = new Set();
        this.heldBack = new Map();
        return [];
      case "SYNCED":
        return this.handleSynced(event as DeliverableEvent);
      case "PROGRESS":
        return [];
    }
  }

  private handlePut(event: DeliverableEvent): readonly DeliverableEvent[] {
    const { key } = event;
    const revision = this.revisionOf(event);
    const { revisions, heldBack } = this;
    this.resentKeys?.add(key);
    const known = revisions.get(key);
    if (known === revision) {
      heldBack?.delete(key);
      return [];
    }
    if (heldBack !== undefined && (known !== undefined || this.isSynced)) {
      heldBack.set(key, event);
      return [];
    }
    revisions.set(key, revision);
    return [event];
  }

  private handleDelete(event: DeliverableEvent): readonly DeliverableEvent[] {
    const { key } = event;
    this.resentKeys?.delete(key);
    if (this.heldBack !== undefined) {
      // If the key is known, SYNCED reports it as deleted.
      this.heldBack.delete(key);
      return [];
    }
    const known = this.revisions.get(key) ?? deleted;
    if (this.isSynced) this.revisions.delete(key);
    else this.revisions.set(key, deleted);
    return known === deleted ? [] : [event];
  }

  private handleSynced(event: DeliverableEvent): readonly DeliverableEvent[] {
    const { resentKeys, revisions, heldBack, isSynced } = this;
    const output: DeliverableEvent[] = [];
    if (resentKeys !== undefined) {
      for (const [key, revision] of revisions) {
        if (resentKeys.has(key)) continue;
        revisions.delete(key);
        if (revision !== deleted) output.push({ ...event, kind: "DELETE", key });
      }
    }
    for (const [key, one] of heldBack ?? []) {
      revisions.set(key, this.revisionOf(one));
      output.push(one);
    }
    this.resentKeys = undefined;
    this.heldBack = undefined;
    this.isSynced = true;
    return isSynced ? output : [...output, event];
  }
}
