import type { MergeablePage } from "@quorate/membership/internal";
import type { Member, NodeId, ScanPage } from "@quorate/membership";
import { sleep } from "@quorate/primitives";
import type { StoreId, TransactionRecord } from "@quorate/synod";
import type { AcceptorHost } from "../acceptor/acceptor-host.ts";
import type { BackupSnapshot, BackupSnapshotEntry } from "../api/backup-snapshot.ts";
import { notAppliedError } from "../api/error.ts";
import type { ControlBody, ResponseBody } from "../api/frame.ts";
import { keyAfter } from "../encoding/keys.ts";
import { mergeSnapshotPages } from "./merge-pages.ts";
import { type RecordSource, createRollbackFilter, findRollbacks } from "./rollbacks.ts";
import { type Requester, sendToMembers } from "../membership/requests.ts";

export interface SnapshotReaderOptions extends Requester, Pick<BackupSnapshot, "epoch" | "level" | "registers"> {
  readonly self: StoreId;
  readonly roundMs: number;
  readonly host: Pick<AcceptorHost, "requests">;
  /** The members that hold a store snapshot for this backup. */
  readonly snapshotMembers: readonly Member[];
  /** Called once, when this reader is closed. */
  readonly onClosed: () => void;
}

type SnapshotRequest = Extract<ControlBody, { readonly kind: "cut" | "records" }>;
type PageRequest = Omit<Extract<SnapshotRequest, { readonly kind: "cut" }>, "kind" | "epoch">;

/** A page of this node's own store, and the other members' pages for the same key range. */
interface StartedPage {
  readonly page: ScanPage;
  readonly parts: Promise<readonly MergeablePage[]>;
  /** Resolves when the next page may begin. */
  readonly paused: Promise<void> | undefined;
}

/**
 * The number of registers per page, few enough not to affect client latency. If the store has no other work, or pages
 * are slow anyway because the machine is busy, fewer and larger pages cost less overall.
 */
const pageEntries = 250;
const largePageEntries = 1_000;
const slowPageMs = 30;

/** The number of pages in flight, each waiting for a disk or a member. */
const prefetchMax = 4;

/** While the store has other work, the minimum interval between two pages, which leaves it half of the CPU time. */
const pageIntervalMs = 8;

/** The number of attempts for an unresponsive member. Each waits for one round timeout. */
const attemptsMax = 10;

/** Reads a backup snapshot page by page from the members that hold it (R25). */
export class SnapshotReader implements BackupSnapshot {
  readonly epoch: number;
  readonly level: number;
  readonly members: readonly NodeId[];
  readonly registers: number;
  readonly #options: SnapshotReaderOptions;
  #isSlow = false;
  /** The store's count of other requests when the last page began. */
  #requests: number | undefined;
  #isClosed = false;

  constructor(options: SnapshotReaderOptions) {
    this.#options = options;
    this.epoch = options.epoch;
    this.level = options.level;
    this.members = options.snapshotMembers.map(({ node }) => node);
    this.registers = options.registers;
  }

  async *pages(): AsyncGenerator<readonly BackupSnapshotEntry[], void, void> {
    const sources = await Promise.all(this.#options.snapshotMembers.map((member) => this.#openRecordSource(member)));
    const rollBack = createRollbackFilter(await findRollbacks(sources));
    let prefetched = this.#startPrefetch(undefined);
    for (let started = await prefetched.shift(); started !== undefined; started = await prefetched.shift()) {
      prefetched.push(this.#startPageAfter(prefetched.at(-1) ?? Promise.resolve(started)));
      const { page, parts } = started;
      const { entries, end } = mergeSnapshotPages([toSnapshotPage(page), ...(await parts)]);
      if (entries.length > 0) yield rollBack(entries);
      // Another member has more keys in this range than fit in its response, so restart the prefetch after its last
      // key.
      if (end !== page.end) prefetched = this.#startPrefetch(end);
    }
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#options.onClosed();
  }

  async #openRecordSource(member: Member): Promise<RecordSource> {
    return {
      records: await this.#readRecords(member),
      readPage: async (after, end, entriesMax) =>
        toSnapshotPage(await this.#page(member, { after, end, entriesMax, sum: undefined })),
    };
  }

  /** Reads the transaction records that a member had when it took its snapshot (M11). */
  async #readRecords(member: Member): Promise<readonly TransactionRecord[]> {
    const records: TransactionRecord[] = [];
    for (;;) {
      const request = { kind: "records", epoch: this.epoch, offset: records.length } as const;
      const page = await this.#request(member, request, "recordPage");
      for (const record of page.records) records.push(record);
      if (page.isLast) return records;
    }
  }

  /** Starts prefetching pages, so that they are read while the caller processes the current one. */
  #startPrefetch(after: string | undefined): Promise<StartedPage | undefined>[] {
    const prefetched: Promise<StartedPage | undefined>[] = [suppressUnhandledRejection(this.#startPage(after))];
    while (prefetched.length < prefetchMax)
      prefetched.push(this.#startPageAfter(prefetched.at(-1) as Promise<StartedPage | undefined>));
    return prefetched;
  }

  #startPageAfter(before: Promise<StartedPage | undefined>): Promise<StartedPage | undefined> {
    return suppressUnhandledRejection(
      before.then(async (started) => {
        await started?.paused;
        return started?.page.end === undefined ? undefined : await this.#startPage(started.page.end);
      }),
    );
  }

  /**
   * Reads a page of the local store's snapshot, and requests the same key range from the other members, which send
   * their values only if they differ.
   */
  async #startPage(after: string | undefined): Promise<StartedPage> {
    const { snapshotMembers, self, clock, host } = this.#options;
    const isShared = this.#requests !== host.requests;
    this.#requests = host.requests;
    const paused = isShared ? sleep(clock, pageIntervalMs) : undefined;
    const entriesMax = isShared && !this.#isSlow ? pageEntries : largePageEntries;
    const request = { after, end: undefined, entriesMax, sum: undefined };
    const startMs = clock.now();
    const page = await this.#page(snapshotMembers.find(({ store }) => store === self) as Member, request);
    this.#isSlow = clock.now() - startMs > slowPageMs;
    const others = snapshotMembers.filter(({ store }) => store !== self);
    const parts = Promise.all(others.map((member) => this.#fetchIfDifferent(member, after, page)));
    return { page, parts: suppressUnhandledRejection(parts), paused };
  }

  /** Returns another member's snapshot of the page's range, or an empty page if it is identical. */
  async #fetchIfDifferent(
    member: Member,
    after: string | undefined,
    { keys, end, sum }: ScanPage,
  ): Promise<MergeablePage> {
    const exclusiveEnd = end === undefined ? undefined : keyAfter(end);
    const entriesMax = Math.max(1, keys.length);
    const theirs = await this.#page(member, { after, end: exclusiveEnd, entriesMax, sum });
    const isSame = theirs.sum === sum && theirs.end === undefined;
    // Keys beyond the end of the page were not compared.
    return isSame ? { keys: [], ballots: [], values: [], end } : { ...toSnapshotPage(theirs), end: theirs.end ?? end };
  }

  async #page(member: Member, request: PageRequest): Promise<ScanPage> {
    const { page } = await this.#request(member, { kind: "cut", epoch: this.epoch, ...request }, "scanned");
    return page;
  }

  async #request<Kind extends ResponseBody["kind"]>(
    member: Member,
    body: SnapshotRequest,
    expected: Kind,
  ): Promise<Extract<ResponseBody, { readonly kind: Kind }>> {
    const { epoch, roundMs } = this.#options;
    for (let tries = 0; tries < attemptsMax && !this.#isClosed; tries++) {
      const response = await sendToMembers(this.#options, [member], body, roundMs, (each) => each);
      if (response?.kind === expected) return response as Extract<ResponseBody, { readonly kind: Kind }>;
      if (response !== undefined) break;
    }
    const why = this.#isClosed ? "it was closed" : `${member.node} no longer has it or is unreachable`;
    const detail = `cannot read the snapshot for this backup (configuration epoch ${epoch}): ${why}`;
    throw notAppliedError("MEMBER_UNREACHABLE", detail);
  }
}

function toSnapshotPage({ keys, ballots, values = [], end }: ScanPage): MergeablePage {
  return { keys, ballots, values, end };
}

/** Prevents an unhandled rejection if a prefetched page is never requested. */
function suppressUnhandledRejection<Result>(promise: Promise<Result>): Promise<Result> {
  promise.catch(() => undefined);
  return promise;
}
