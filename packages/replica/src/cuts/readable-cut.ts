import type { Member, NodeId, ScanPage } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import type { BackupSnapshot, BackupSnapshotEntry } from "../api/cut.ts";
import { OperationError } from "../api/error.ts";
import type { ResponseBody, ControlBody } from "../api/frame.ts";
import type { Clock } from "../api/ports.ts";
import { keyAfter } from "../content/ranges.ts";
import type { ConfigurationInForce } from "../membership/configuration-in-force.ts";
import type { Exchange } from "../rounds/exchange.ts";
import { type KeptPart, merged } from "./merged.ts";

export interface ReadableCutOptions extends Pick<BackupSnapshot, "epoch" | "level" | "registers"> {
  readonly self: StoreId;
  readonly exchange: Pick<Exchange, "request">;
  readonly inForce: Pick<ConfigurationInForce, "context">;
  readonly clock: Clock;
  readonly roundMs: number;
  /** The members that hold a store snapshot for this backup. */
  readonly kept: readonly Member[];
  /** Called once, when this reader is closed and none of its requests is outstanding. */
  readonly onClosed: () => void;
}

type Question = Omit<Extract<ControlBody, { readonly kind: "cut" }>, "kind" | "epoch">;

/** A page of this node's own store, and the other members' pages for the same key range. */
interface Begun {
  readonly page: ScanPage;
  readonly parts: Promise<readonly KeptPart[]>;
  /** Resolves when the next page may begin. */
  readonly paused: Promise<void>;
}

/**
 * The registers per page, few enough not to affect client latency. If pages are slow anyway because the machine is
 * busy, fewer and larger pages cost less overall.
 */
const pageEntries = 250;
const largePageEntries = 1_000;
const longMs = 30;

/** The number of pages in flight, each waiting for a disk or a member. */
const aheadMax = 4;

/** The minimum interval between the starts of two pages, which leaves about half of the CPU time to clients. */
const pageMs = 8;

/** The number of attempts for an unresponsive member. Each waits for one round timeout. */
const triesMax = 10;

/** Reads a backup snapshot from the members that hold it (R25). */
export class ReadableCut implements BackupSnapshot {
  readonly epoch: number;
  readonly level: number;
  readonly members: readonly NodeId[];
  readonly registers: number;
  readonly #options: ReadableCutOptions;
  #pageEntries = pageEntries;
  #isClosed = false;
  readonly #outstanding = new Set<Promise<unknown>>();

  constructor(options: ReadableCutOptions) {
    this.#options = options;
    this.epoch = options.epoch;
    this.level = options.level;
    this.members = options.kept.map(({ node }) => node);
    this.registers = options.registers;
  }

  async *pages(): AsyncGenerator<readonly BackupSnapshotEntry[], void, void> {
    let row = this.#row(undefined);
    for (let begun = await row.shift(); begun !== undefined; begun = await row.shift()) {
      row.push(this.#after(row.at(-1) ?? Promise.resolve(begun)));
      const { page, parts } = begun;
      const { entries, end } = merged([partOf(page), ...(await parts)]);
      if (entries.length > 0) yield entries;
      // Another member has more keys in this range than fit in its response, so restart the prefetch after its last
      // key.
      if (end !== page.end) row = this.#row(end);
    }
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    // A member on release 0.2.0 exits if its snapshot is released while it reads a page.
    void Promise.all(this.#outstanding).then(this.#options.onClosed);
  }

  /** Starts prefetching pages, so that they are read while the caller processes the current one. */
  #row(after: string | undefined): Promise<Begun | undefined>[] {
    const row: Promise<Begun | undefined>[] = [handled(this.#begin(after))];
    while (row.length < aheadMax) row.push(this.#after(row.at(-1) as Promise<Begun | undefined>));
    return row;
  }

  #after(before: Promise<Begun | undefined>): Promise<Begun | undefined> {
    return handled(
      before.then((begun) =>
        begun?.page.end === undefined ? undefined : begun.paused.then(() => this.#begin(begun.page.end)),
      ),
    );
  }

  /** Reads a page of this node's own store, and asks the others whether they hold the same. */
  async #begin(after: string | undefined): Promise<Begun> {
    const { kept, self, clock } = this.#options;
    const paused = new Promise<void>((resolve) => {
      clock.after(pageMs, resolve);
    });
    const question = { after, end: undefined, entriesMax: this.#pageEntries, sum: undefined };
    const begunMs = clock.now();
    const page = await this.#page(kept.find(({ store }) => store === self) as Member, question);
    this.#pageEntries = clock.now() - begunMs > longMs ? largePageEntries : pageEntries;
    const others = kept.filter(({ store }) => store !== self);
    return { page, parts: handled(Promise.all(others.map((member) => this.#compared(member, after, page)))), paused };
  }

  /** Returns another member's snapshot of the page's range, or nothing if it is identical. */
  async #compared(member: Member, after: string | undefined, { keys, end, sum }: ScanPage): Promise<KeptPart> {
    const behind = end === undefined ? undefined : keyAfter(end);
    const entriesMax = Math.max(1, keys.length);
    const theirs = await this.#page(member, { after, end: behind, entriesMax, sum });
    const isSame = theirs.sum === sum && theirs.end === undefined;
    // Keys beyond the end of the page were not compared.
    return isSame ? { keys: [], ballots: [], values: [], end } : { ...partOf(theirs), end: theirs.end ?? end };
  }

  async #page(member: Member, question: Question): Promise<ScanPage> {
    const { epoch } = this.#options;
    for (let tries = 0; tries < triesMax && !this.#isClosed; tries++) {
      const asked = this.#ask(member, { kind: "cut", epoch, ...question });
      this.#outstanding.add(asked);
      const answer = await asked;
      this.#outstanding.delete(asked);
      if (answer?.kind === "scanned") return answer.page;
      if (answer !== undefined) break;
    }
    const why = this.#isClosed ? "it was closed" : `${member.node} no longer has it or is unreachable`;
    throw new OperationError(
      "MEMBER_UNREACHABLE",
      "not-applied",
      `cannot read the snapshot for this backup (configuration epoch ${epoch}): ${why}`,
    );
  }

  #ask(member: Member, question: ControlBody): Promise<ResponseBody | undefined> {
    const { exchange, inForce, clock, roundMs } = this.#options;
    return new Promise((resolve) => {
      const forget = exchange.request([member], inForce.context(), question, (_, body) => {
        cancel();
        resolve(body);
      });
      const cancel = clock.after(roundMs, () => {
        forget();
        resolve(undefined);
      });
    });
  }
}

function partOf({ keys, ballots, values = [], end }: ScanPage): KeptPart {
  return { keys, ballots, values, end };
}

/** Prevents an unhandled rejection if a prefetched page is never requested. */
function handled<Result>(promise: Promise<Result>): Promise<Result> {
  promise.catch(() => undefined);
  return promise;
}
