import { withDeadline } from "@quorate/primitives";
import type { Register } from "@quorate/synod";
import { isAccept } from "../acceptor/pending-batch.ts";
import type { OperationError } from "../api/error.ts";
import type { KeyRange, Listing, SnapshotPart, SnapshotQuery } from "../api/listing.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { timeoutError } from "../operations/errors.ts";
import { type QuorumContactOptions, hasQuorumContact } from "../proposer/quorum-contact.ts";
import { type Lister, type PageQuery, type PageSource, keysAfter, toPageQuery } from "../list/lister.ts";
import type { ConfirmedView, Selection } from "./compared-range.ts";
import { Comparisons, type ComparisonsOptions } from "./comparisons.ts";
import { snapshotLostError } from "./errors.ts";
import { OpenLists, type OpenListsOptions } from "./open-lists.ts";
import { QuietPages, type QuietPagesOptions, isLast } from "./quiet-pages.ts";
import { RemoteViews, type RemoteViewsOptions } from "./remote-views.ts";
import { type Token, formatToken, parseToken } from "./token.ts";
import type { View } from "./view.ts";
import { Views, type ViewsOptions } from "./views.ts";

export type RangeSnapshotsOptions = Omit<ComparisonsOptions, "views"> &
  Omit<OpenListsOptions, "views"> &
  Omit<RemoteViewsOptions, "openLists"> &
  QuietPagesOptions &
  ViewsOptions &
  QuorumContactOptions &
  Pick<Dependencies, "self"> & {
    readonly lister: Pick<Lister, "listFrom">;
    /** Throws if this node may not start a list any more. */
    readonly checkServing: () => void;
  };

/** How often a list that waits for its comparison returns an empty page, and how long that is kept for its next request. */
const progressMs = 1_000;
const keptMs = 10_000;
const longListKeys = 100;

/** A limited list compares this many keys beyond its limit, because some may be deleted before the view is fixed. */
const spareKeys = { min: 8, share: 1 / 4 };
const wantedGrowth = 4;

/** Lists ranges of keys as snapshots (L1 to L8). */
export class RangeSnapshots {
  readonly remoteViews: RemoteViews;
  readonly #options: RangeSnapshotsOptions;
  readonly #views: Views;
  readonly #quietPages: QuietPages;
  readonly #comparisons: Comparisons;
  readonly #openLists: OpenLists;
  #stopReason: OperationError | undefined;

  constructor(options: RangeSnapshotsOptions) {
    this.#options = options;
    const views = (this.#views = new Views(options));
    this.#quietPages = new QuietPages(options);
    this.#comparisons = new Comparisons({ ...options, views });
    this.#openLists = new OpenLists({ ...options, views });
    this.remoteViews = new RemoteViews({ ...options, openLists: this.#openLists });
    options.currentConfiguration.onAdopted(() => {
      if (options.currentConfiguration.role !== "voter") this.#comparisons.stopAll();
    });
  }

  get status(): { readonly open: number; readonly snapshots: number; readonly bytes: number } {
    const [views, lists] = [this.#views, this.#openLists];
    return { open: lists.size, snapshots: views.snapshots, bytes: views.bytes + lists.bytes };
  }

  /** Called just before a batch is handed to the local store. */
  onWriting(written: ReadonlyMap<string, Register | undefined>, replaced: ReadonlyMap<string, Register>): void {
    this.#views.onWriting(written, replaced);
    if (!this.#quietPages.isListing) return;
    for (const [key, register] of written) this.#onChanging(key, register, replaced.get(key));
  }

  /** Called when the local store has durably written or removed a register. */
  onWritten(key: string, register: Register | undefined, previous: Register | undefined): void {
    this.#onChanging(key, register, previous);
    if (isAccept(register, previous))
      this.#comparisons.onAccepted(this.#options.self, key, register.accepted, register.value);
  }

  #onChanging(key: string, register: Register | undefined, previous: Register | undefined): void {
    const isRemoval = register === undefined && previous?.value !== undefined;
    if (isRemoval || isAccept(register, previous)) this.#quietPages.onChanging(key);
  }

  /** Fails the lists that have no snapshot yet, now and in future. The others continue. */
  stopComparing(reason: OperationError): void {
    this.#stopReason = reason;
    this.#comparisons.stopAll();
  }

  stop(reason: OperationError): void {
    this.stopComparing(reason);
    this.#openLists.stop();
  }

  /** Implements `Replica.snapshot`. */
  async list({ before, isLimited = false, ...whole }: SnapshotQuery, deadline: number): Promise<SnapshotPart> {
    const token = before && parseToken(before.mark);
    if (whole.entriesMax === 0) return this.#release(token);
    const query = toPageQuery(whole);
    if (query.keys.parts.length === 0) return { entries: [], next: undefined, mark: undefined };
    if (before !== undefined && token?.kind === "open")
      return await this.#continue({ ...query, keys: keysAfter(query, before.next) }, token, deadline);
    const limit = isLimited ? query.entriesMax : Infinity;
    const { keys, reverse = false } = query;
    const spare = Math.max(spareKeys.min, Math.ceil(spareKeys.share * limit));
    let selection: Selection = { keys, reverse, wanted: token?.kind === "waiting" ? token.wanted : limit + spare };
    if (token === undefined && this.#comparisons.find(selection)?.isBusy !== true) {
      const page = await this.#quietPages.list(query, limit, deadline);
      if (page !== undefined) return { ...page, mark: undefined };
    }
    for (;;) {
      const found = await this.#waitForView(selection, query, deadline);
      if (!("view" in found)) return found;
      const part = await this.#begin(query, found, limit, deadline).finally(() => found.view.release());
      if (part !== undefined) return part;
      selection = { ...selection, wanted: wantedGrowth * selection.wanted };
    }
  }

  /** Drops the view that a token names. Its client will ask for no further page (L10). */
  #release(token: Token | undefined): SnapshotPart {
    if (token?.kind === "open") {
      if (token.owner === this.#options.self) this.#openLists.release(token.list);
      else this.remoteViews.release(token.owner, token.list);
    }
    return { entries: [], next: undefined, mark: undefined };
  }

  /** Resolves with an empty part instead if the comparison takes long, but advances. */
  async #waitForView(selection: Selection, query: PageQuery, deadline: number): Promise<ConfirmedView | SnapshotPart> {
    const { clock } = this.#options;
    this.#checkServing();
    const range = this.#comparisons.join(selection);
    const sinceMs = clock.now();
    const checkMs = Math.min(progressMs, (deadline - sinceMs) / 2);
    // A caller that expects one page may take an empty one for the result, so a short list waits for half of its time.
    const isOverdue = (): boolean =>
      range.compared > Math.max(longListKeys, query.entriesMax) || 2 * clock.now() >= sinceMs + deadline;
    const confirmed = await range.waitForView(deadline, checkMs, () => isOverdue() && range.isPromising(sinceMs));
    if (confirmed !== undefined) return confirmed;
    this.#checkServing();
    range.keepFor(keptMs);
    if (clock.now() >= deadline) throw timeoutError("not-applied", hasQuorumContact(this.#options));
    const mark = formatToken({ kind: "waiting", wanted: selection.wanted });
    return { entries: [], next: query.keys.cover.from, mark, compared: query.hidesGaps ? 0 : range.compared };
  }

  #checkServing(): void {
    if (this.#stopReason !== undefined) throw this.#stopReason;
    this.#options.checkServing();
  }

  /** Reads the first page of a view. Resolves with undefined if the view has fewer entries than the list's limit. */
  async #begin(
    query: PageQuery,
    { view, isPartial }: ConfirmedView,
    limit: number,
    deadline: number,
  ): Promise<SnapshotPart | undefined> {
    const source = this.#sourceOf(view, deadline);
    const viewed = isPartial ? { ...query, keys: query.keys.within(view.keys.cover) } : query;
    const page = await this.#options.lister.listFrom(source, viewed, deadline);
    if (isPartial && !(await this.#hasEntries(source, viewed, page, limit, deadline))) return undefined;
    if (isPartial && page.entries.length === limit) return endAfterLimit(page);
    if (isLast(page, limit)) return { ...page, mark: undefined };
    const list = this.#openLists.add(view, query.keys.cover);
    const remaining = isPartial ? limit - page.entries.length : Infinity;
    return { ...page, mark: formatToken({ kind: "open", owner: this.#options.self, list, remaining }) };
  }

  /** Whether a view has `count` entries, and one more if the end of the list must not reveal a key in a gap. */
  async #hasEntries(source: PageSource, query: PageQuery, first: Listing, count: number, deadline: number) {
    let missing = count + Number(query.hidesGaps) - first.entries.length;
    for (let { next } = first; missing > 0 && next !== undefined;) {
      const rest = { ...query, keys: keysAfter(query, next), entriesMax: missing, keysOnly: true };
      const page = await this.#options.lister.listFrom(source, rest, deadline);
      missing -= page.entries.length;
      next = page.next;
    }
    return missing <= 0;
  }

  async #continue(query: PageQuery, token: Token & { kind: "open" }, deadline: number): Promise<SnapshotPart> {
    const { self, lister } = this.#options;
    const { owner, list, remaining } = token;
    const source: PageSource = {
      bypassesCache: true,
      scan: async (range, entriesMax) =>
        owner === self
          ? await this.#sourceOf(this.#openLists.viewOf(list, range), deadline).scan(range, entriesMax, false)
          : await this.remoteViews.scan(owner, list, range, entriesMax, deadline),
    };
    const page = await lister.listFrom(
      source,
      { ...query, entriesMax: Math.min(query.entriesMax, remaining) },
      deadline,
    );
    const left = remaining - page.entries.length;
    if (page.next !== undefined && left > 0) return { ...page, mark: formatToken({ ...token, remaining: left }) };
    if (owner === self) this.#openLists.finish(list);
    else this.remoteViews.finish(owner, list);
    if (left === Infinity) return { ...page, mark: undefined };
    // Entries are missing only if the caller now selects other keys. The view does not know those that follow it.
    if (left > 0) throw snapshotLostError("it was started with other keys");
    return endAfterLimit(page);
  }

  #sourceOf(view: View, deadline: number): PageSource {
    const onTimeout = () => timeoutError("not-applied", false);
    return {
      bypassesCache: true,
      scan: (range: KeyRange, entriesMax: number) =>
        withDeadline(this.#options.clock, deadline, view.scan(range, entriesMax), onTimeout),
    };
  }
}

/** A view of the first keys does not show whether others follow them. */
function endAfterLimit({ entries }: Listing): SnapshotPart {
  return { entries, next: entries.at(-1)?.key, mark: undefined };
}
