import { BoundedMap } from "@quorate/primitives";
import type { KeyRange, Listing } from "../api/listing.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { addToChecksum, emptySum, hashKeyAndBallot, joinChecksums } from "../encoding/digest.ts";
import { compareKeys } from "../encoding/keys.ts";
import { hasLock } from "../transactions/lock-resolver.ts";
import { RangeIndex } from "../watch/range-index.ts";
import type { KeyRanges } from "../list/key-ranges.ts";
import type { Lister, PageQuery, PageSource, Scan } from "../list/lister.ts";

export interface QuietPagesOptions extends Pick<Dependencies, "self" | "currentConfiguration"> {
  readonly lister: Pick<Lister, "listFrom" | "scanOrSkip" | "skipBelow">;
}

/** One attempt to list a page, and what has happened to its keys meanwhile. */
interface Pass {
  readonly keys: KeyRanges;
  readonly reverse: boolean;
  readonly scans: Scan[];
  /** The first key, in the order of the list, that was written, locked or disputed. */
  firstDoubt: string | undefined;
  /** Set if the page must cover all keys, so that the first doubt ends the pass without waiting for its scan. */
  readonly abandon: (() => void) | undefined;
}

/** A page that needs more scans of keys than this is left to a comparison. */
const scansMax = 4;

const rememberedMax = 1_024;

/** Ends a pass whose page cannot be used. */
class PassAbandoned extends Error {}

/** Lists a page as a snapshot without a comparison, if its keys are quiet (L5). */
export class QuietPages {
  readonly #options: QuietPagesOptions;
  readonly #passes = new RangeIndex<Pass>();
  #running = 0;
  /** The checksums of pages whose registers are chosen, each with the number of passes that had begun by then. */
  readonly #chosen = new BoundedMap<number, number>(rememberedMax);
  #begun = 0;

  constructor(options: QuietPagesOptions) {
    this.#options = options;
  }

  get isListing(): boolean {
    return this.#running > 0;
  }

  /** Called before the local store changes a key's value, and again when that is durable. */
  onChanging(key: string): void {
    if (this.isListing) for (const pass of this.#passes.valuesFor(key)) doubt(pass, key);
  }

  /** Resolves with a page that existed at a single point in time, provided that it has all keys, or `limit` entries. */
  async list(query: PageQuery, limit: number, deadline: number): Promise<Listing | undefined> {
    for (let passes = 0; passes < 2; passes++) {
      const number = ++this.#begun;
      const passed = await this.#pass(query, limit, deadline);
      if (passed === undefined || !isLast(passed.page, limit)) return undefined;
      const { page, scans } = passed;
      // The local store was unchanged throughout, so it agreed with its peer at the time of that one read.
      if (scans.reduce((reads, { stores }) => reads + stores.length - 1, 0) <= 1) return page;
      // Several reads share no point in time. But what was chosen before all of them, and is still current, was so then.
      const sum = checksumOf(scans, (key) => query.keys.has(key) && isCovered(key, page, query.reverse === true));
      const chosenBefore = this.#chosen.get(sum);
      if (chosenBefore !== undefined && chosenBefore < number) return page;
      if (chosenBefore === undefined) this.#chosen.set(sum, this.#begun);
    }
    return undefined;
  }

  /** Lists the page. Resolves with undefined unless the stores agree on it, and the local one has not changed it. */
  async #pass(
    query: PageQuery,
    limit: number,
    deadline: number,
  ): Promise<{ page: Listing; scans: readonly Scan[] } | undefined> {
    const { lister, currentConfiguration } = this.#options;
    const { keys, reverse = false } = query;
    const abandoned = Promise.withResolvers<undefined>();
    const abandon = limit < Infinity ? undefined : () => abandoned.resolve(undefined);
    const pass: Pass = { keys, reverse, scans: [], firstDoubt: undefined, abandon };
    const asked = currentConfiguration.dataQuorumContext();
    this.#passes.add(keys.cover, pass);
    this.#running++;
    try {
      const page = await Promise.race([
        lister.listFrom(this.#sourceOf(pass, deadline), query, deadline),
        abandoned.promise,
      ]);
      if (page === undefined) return undefined;
      const isDoubtful = pass.firstDoubt !== undefined && isCovered(pass.firstDoubt, page, reverse);
      return isDoubtful || currentConfiguration.dataQuorumContext() !== asked ? undefined : { page, scans: pass.scans };
    } catch (error) {
      if (error instanceof PassAbandoned) return undefined;
      throw error;
    } finally {
      this.#running--;
      this.#passes.remove(keys.cover, pass);
    }
  }

  /** Omits the keys that would need a read of their own, and records them as doubts. */
  #sourceOf(pass: Pass, deadline: number): PageSource {
    const { self, lister } = this.#options;
    const record = (scan: Scan): void => {
      const isLong = pass.scans.filter(({ skippedSum }) => skippedSum === undefined).length >= scansMax;
      const isAbandoned = pass.abandon !== undefined && pass.firstDoubt !== undefined;
      if (isLong || isAbandoned || !scan.stores.includes(self)) throw new PassAbandoned();
      pass.scans.push(scan);
    };
    return {
      scan: async (range: KeyRange, entriesMax: number, maySkip: boolean) => {
        const scan = await lister.scanOrSkip(range, { entriesMax, maySkip }, deadline);
        record(scan);
        const found = scan.found.filter(({ key, value }) => {
          const isChosen = value !== undefined && !hasLock(value);
          if (!isChosen) doubt(pass, key);
          return isChosen;
        });
        return { found, upTo: scan.upTo };
      },
      skipBelow: async (end) => {
        const skipped = await lister.skipBelow(end, deadline);
        if (skipped !== undefined) record(skipped.scan);
        return skipped?.from;
      },
    };
  }
}

function doubt(pass: Pass, key: string): void {
  const { keys, reverse, firstDoubt } = pass;
  const isEarlier = firstDoubt === undefined || compareKeys(key, firstDoubt) < 0 !== reverse;
  if (!isEarlier || !keys.has(key)) return;
  pass.firstDoubt = key;
  pass.abandon?.();
}

/** Whether a list with this limit ends with its first page. */
export function isLast({ entries, next }: Listing, limit: number): boolean {
  return next === undefined || entries.length === limit;
}

/** Whether a key of the listed range lies within the part that the page covers. */
function isCovered(key: string, { next }: Listing, reverse: boolean): boolean {
  return next === undefined || (reverse ? compareKeys(key, next) >= 0 : compareKeys(key, next) <= 0);
}

function checksumOf(scans: readonly Scan[], isListed: (key: string) => boolean): number {
  let sum = emptySum;
  for (const { found, skippedSum = emptySum } of scans) {
    sum = joinChecksums(sum, skippedSum);
    for (const { key, ballot } of found) if (isListed(key)) sum = addToChecksum(sum, hashKeyAndBallot(key, ballot));
  }
  return sum;
}
