import type { Member, NodeId, ScanPage } from "@quorate/membership";
import { type MergeablePage, pageAbove, storesIn } from "@quorate/membership/internal";
import { sleep } from "@quorate/primitives";
import type { TransactionRecord } from "@quorate/synod";
import type { AcceptorHost } from "../acceptor/acceptor-host.ts";
import type { BackupSnapshot, BackupSnapshotEntry } from "../api/backup-snapshot.ts";
import { notAppliedError } from "../api/error.ts";
import type { ControlBody, ResponseBody } from "../api/frame.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { Fetch, type FetchOptions, type Silence, expandChecksumResponse, limitsOf } from "../ranges/fetch.ts";
import { type TransferWindows, bytesOf } from "../ranges/transfer-windows.ts";
import { type Part, firstPartOf, mergeSnapshotPages } from "./merge-pages.ts";
import { type RecordSource, createRollbackFilter, findRollbacks } from "./rollbacks.ts";

export interface SnapshotReaderOptions
  extends Pick<Dependencies, "self" | "roundMs" | "pageBytesMax" | "peers" | "currentConfiguration">,
    Omit<FetchOptions, "peers">,
    Pick<BackupSnapshot, "epoch" | "level" | "registers"> {
  readonly windows: TransferWindows;
  readonly host: Pick<AcceptorHost, "requests">;
  /** The members that hold a store snapshot for this backup. */
  readonly snapshotMembers: readonly Member[];
  /** Called once, when this reader is closed. */
  readonly onClosed: () => void;
}

type SnapshotRequest = Extract<ControlBody, { readonly kind: "cut" | "records" }>;
type PageRequest = Omit<Extract<SnapshotRequest, { readonly kind: "cut" }>, "kind" | "epoch">;

/** A part of a local page, and the other members' pages for its range. */
interface ComparedPart {
  readonly part: Part;
  readonly theirs: Promise<readonly MergeablePage[]>;
}

/**
 * The number of registers per page, few enough not to affect client latency. If the store has no other work, or pages
 * are slow anyway because the machine is busy, fewer and larger pages cost less overall.
 */
const pageEntries = 250;
const largePageEntries = 1_000;
const slowPageMs = 30;

/** The parts that are compared ahead of the caller, and the number of full pages that they may add up to. */
const ahead = { partsMax: 32, pagesMax: 4 };

/**
 * A member sends all values of a part in which one key differs. So a part has only the bytes of the allowance, which
 * grows by a share of the bytes that agree, and pays for those that are sent (R54). Few parts differ once they are
 * large, so a window counts only some of their bytes.
 */
const parts = { bytesMin: 4 * 1024, agreedShare: 1 / 16, countedBytesMax: 16 * 1024 };

/** While the store has other work, the minimum interval between two pages, which leaves it half of the CPU time. */
const pageIntervalMs = 8;

/** The round timeouts for which a member may be silent. */
const silentRoundsMax = 10;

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
  #allowedBytes: number;
  /** The size of the last response, as an estimate of the next. */
  #sentBytes: number | undefined;
  #isClosed = false;

  constructor(options: SnapshotReaderOptions) {
    this.#options = options;
    this.epoch = options.epoch;
    this.level = options.level;
    this.members = options.snapshotMembers.map(({ node }) => node);
    this.registers = options.registers;
    this.#allowedBytes = this.members.length > 1 ? 0 : Number.POSITIVE_INFINITY;
  }

  async *pages(): AsyncGenerator<readonly BackupSnapshotEntry[], void, void> {
    const sources = await Promise.all(this.#options.snapshotMembers.map((member) => this.#openRecordSource(member)));
    const rollBack = createRollbackFilter(await findRollbacks(sources));
    const { pageBytesMax } = this.#options;
    const compared: ComparedPart[] = [];
    const isFull = () =>
      compared.length >= ahead.partsMax ||
      compared.reduce((sum, { part }) => sum + part.bytes, 0) >= ahead.pagesMax * pageBytesMax;
    for await (const part of this.#readLocalParts()) {
      compared.push(await this.#compare(part));
      while (isFull()) yield* this.#merge(compared.shift() as ComparedPart, rollBack);
    }
    for (const each of compared) yield* this.#merge(each, rollBack);
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#options.onClosed();
  }

  async #openRecordSource(member: Member): Promise<RecordSource> {
    return {
      records: await this.#readRecords(member),
      readPage: (after, end, entriesMax) => this.#page(member, { after, end, entriesMax, sum: undefined }),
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

  /** Yields the local snapshot in parts. The next page is read meanwhile. */
  async *#readLocalParts(): AsyncGenerator<Part, void, void> {
    let reading = this.#readLocalPage(undefined);
    for (let after: string | undefined, isLast = false; !isLast;) {
      const { page, paused } = await reading;
      isLast = page.end === undefined;
      if (!isLast) reading = suppressUnhandledRejection(paused.then(() => this.#readLocalPage(page.end)));
      for (let rest: MergeablePage | undefined = page; rest !== undefined;) {
        const part = firstPartOf(rest, after, Math.max(parts.bytesMin, this.#allowedBytes));
        yield part;
        after = part.end;
        rest = after === undefined || after === page.end ? undefined : pageAbove(rest, after);
      }
    }
  }

  /** `paused` resolves when the next page may be read. */
  async #readLocalPage(after: string | undefined): Promise<{ page: ScanPage; paused: Promise<void> }> {
    const { snapshotMembers, self, clock, host } = this.#options;
    const isShared = this.#requests !== host.requests;
    this.#requests = host.requests;
    const paused = isShared ? sleep(clock, pageIntervalMs) : Promise.resolve();
    const entriesMax = isShared && !this.#isSlow ? pageEntries : largePageEntries;
    const request = { after, end: undefined, entriesMax, sum: undefined };
    const startMs = clock.now();
    const page = await this.#page(snapshotMembers.find(({ store }) => store === self) as Member, request);
    this.#isSlow = clock.now() - startMs > slowPageMs;
    return { page, paused };
  }

  /** Sends the checksum of a part to the other members, when their windows have room for the likely responses. */
  async #compare(part: Part): Promise<ComparedPart> {
    const { snapshotMembers, self, windows, peers } = this.#options;
    const others = snapshotMembers.filter(({ store }) => store !== self);
    const stores = storesIn(others);
    const likelyBytes = Math.max(
      Math.min(part.bytes, parts.countedBytesMax),
      this.#sentBytes ?? windows.bytesOf(stores),
    );
    const end = await windows.admit(stores, likelyBytes);
    const request = { after: part.after, ...limitsOf(part), sum: part.sum };
    const theirs = Promise.all(others.map((member) => this.#page(member, request))).then((pages) => {
      const bytes = (this.#sentBytes = Math.max(0, ...pages.map(bytesOf)));
      this.#allowedBytes = Math.max(0, this.#allowedBytes + (bytes === 0 ? parts.agreedShare * part.bytes : -bytes));
      end({ idleMs: Math.max(0, ...stores.map((store) => peers.roundTripMsOf(store) ?? 0)), bytes });
      return pages.map((page) => expandChecksumResponse(page, part));
    });
    return { part, theirs: suppressUnhandledRejection(theirs.finally(end)) };
  }

  /** Yields the registers in the range of a part. What does not fit in a member's response is compared again. */
  async *#merge(
    first: ComparedPart,
    rollBack: ReturnType<typeof createRollbackFilter>,
  ): AsyncGenerator<readonly BackupSnapshotEntry[], void, void> {
    for (let { part, theirs } = first; ;) {
      const { entries, end } = mergeSnapshotPages([part, ...(await theirs)]);
      if (entries.length > 0) yield rollBack(entries);
      if (end === undefined || end === first.part.end) return;
      const next = firstPartOf(pageAbove(first.part, end), end, Math.max(parts.bytesMin, this.#allowedBytes));
      ({ part, theirs } = await this.#compare(next));
    }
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
    const { epoch, roundMs, clock, currentConfiguration } = this.#options;
    const extend = ({ waits, queueMovedAtMs }: Silence) => {
      const mayArrive = waits < silentRoundsMax || clock.now() - queueMovedAtMs < silentRoundsMax * roundMs;
      return mayArrive && !this.#isClosed ? roundMs : undefined;
    };
    const fetch = new Fetch(this.#options, currentConfiguration.context(), { waitMs: roundMs, extend });
    const response = (await fetch.ask(this.#isClosed ? [] : [member], body).ended).get(member.store);
    if (response?.kind === expected) return response as Extract<ResponseBody, { readonly kind: Kind }>;
    const why = this.#isClosed ? "it was closed" : `${member.node} no longer has it or is unreachable`;
    const detail = `cannot read the snapshot for this backup (configuration epoch ${epoch}): ${why}`;
    throw notAppliedError("MEMBER_UNREACHABLE", detail);
  }
}

/** Prevents an unhandled rejection if a prefetched page is never requested. */
function suppressUnhandledRejection<Result>(promise: Promise<Result>): Promise<Result> {
  promise.catch(() => undefined);
  return promise;
}
