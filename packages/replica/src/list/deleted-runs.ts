import { waitForCallback } from "@quorate/primitives";
import { type StoreId, isQuorum } from "@quorate/synod";
import { BTreeEx } from "sorted-btree/extended/index.js";
import type { KeyRange } from "../api/listing.ts";
import type { ReplicaLimits } from "../api/replica.ts";
import { deletedKeysMin } from "../cache/ranges/deleted-pages.ts";
import { addToChecksum, emptySum, hashKeyAndBallot, joinChecksums } from "../encoding/digest.ts";
import { isTombstone } from "../encoding/envelope.ts";
import { compareKeys, cursorBefore, keyAfter } from "../encoding/keys.ts";
import type { CurrentConfiguration } from "../configuration/current-configuration.ts";
import type { PageRequestOptions, PassRequest } from "./page-requests.ts";
import type { ScannedKey } from "./pass.ts";

export interface DeletedRunsOptions extends PageRequestOptions {
  readonly currentConfiguration: CurrentConfiguration;
  readonly limits: Pick<ReplicaLimits, "pageEntriesMax">;
}

/** A range [`from`, `end`) in which scans of `epoch` found only chosen tombstones, and their checksum. */
interface Run {
  readonly from: string;
  readonly end: string;
  readonly epoch: number;
  readonly count: number;
  readonly sum: number;
}

/** A write into a run makes the next list scan all of it again, so longer ones are not joined. */
const runKeysMax = 16_384;
const runsMax = 1_024;

/**
 * Remembers long runs of tombstones, which accumulate while a voter is down. A list skips a run if a quorum reports the
 * same checksum for it, because a scan would then find the same keys and ballots again (R21).
 */
export class DeletedRuns {
  readonly #options: DeletedRunsOptions;
  /** By `from`. */
  readonly #runs = new BTreeEx<string, Run>(undefined, compareKeys);

  constructor(options: DeletedRunsOptions) {
    this.#options = options;
  }

  /** Returns the run that contains the keys just below `end`. */
  findBelow(end: string): Run | undefined {
    const run = this.#runs.nextLowerPair(end)?.[1];
    return run !== undefined && compareKeys(end, run.end) <= 0 ? run : undefined;
  }

  /** Returns the run that contains a key. */
  find(key: string): Run | undefined {
    return this.findBelow(keyAfter(key));
  }

  /** Records the runs among the keys that a scan, which began in `epoch`, found in a range. */
  record(found: readonly ScannedKey[], covered: KeyRange, epoch: number): void {
    const keysMin = Math.min(deletedKeysMin, this.#options.limits.pageEntriesMax);
    const above = covered.end === undefined ? undefined : this.#runs.get(covered.end);
    // An empty page may close the gap between two runs.
    if (found.length === 0 && above !== undefined && this.findBelow(covered.from)?.end === covered.from)
      this.#add({ from: covered.from, end: above.from, epoch, count: 0, sum: emptySum });
    for (let [first, at] = [0, 0]; at <= found.length; at++) {
      const next = found[at];
      if (next?.value !== undefined && isTombstone(next.value) && this.find(next.key) === undefined) continue;
      if (at - first >= keysMin) {
        const [previous, keys] = [found[first - 1], found.slice(first, at)];
        const sum = keys.reduce(
          (total, { key, ballot }) => addToChecksum(total, hashKeyAndBallot(key, ballot)),
          emptySum,
        );
        // Unless another run follows, this one ends at its last key, because a queue adds its next keys just above that.
        const end = next === undefined && above !== undefined ? above.from : keyAfter((keys.at(-1) as ScannedKey).key);
        this.#add({ from: previous ? keyAfter(previous.key) : covered.from, end, epoch, count: keys.length, sum });
      }
      first = at + 1;
    }
  }

  /**
   * Resolves with the stores of a quorum, including the local one, that still hold exactly the tombstones of a run.
   * Otherwise the run is forgotten. If `among` selects the stores, all of them must hold these.
   */
  async confirm(run: Run, deadline: number, among?: PassRequest["among"]): Promise<readonly StoreId[] | undefined> {
    const stores = await this.#askQuorum(run, deadline, among);
    if (stores === undefined) this.#runs.delete(run.from);
    return stores;
  }

  async #askQuorum(
    { from, end, epoch, sum }: Run,
    deadline: number,
    among: PassRequest["among"],
  ): Promise<readonly StoreId[] | undefined> {
    const { self, currentConfiguration, exchange, clock, roundMs } = this.#options;
    const { members, context, quorum, gate } = currentConfiguration.dataQuorumContext();
    // Another epoch may not trust the same ballots (R8).
    if (context.epoch !== epoch || gate?.isOpen === false) return undefined;
    const request = { kind: "scan", after: cursorBefore(from), end, entriesMax: 1, values: false, sum } as const;
    const [asked, matching] = [members.filter(({ store }) => among?.(store) !== false), [] as StoreId[]];
    return await waitForCallback<StoreId[] | undefined>(
      clock,
      Math.min(roundMs, (deadline - clock.now()) / 2),
      (finish) =>
        exchange.request(asked, context, request, (store, body) => {
          if (body.kind !== "scanned" || body.page.sum !== sum || body.page.end !== undefined) return finish(undefined);
          matching.push(store);
          if (among !== undefined && asked.some((each) => !matching.includes(each.store))) return;
          if (isQuorum(quorum, matching) && matching.includes(self)) finish(matching);
        }),
    );
  }

  #add(added: Run): void {
    if (this.#runs.size >= runsMax) this.#runs.clear();
    const run = join(this.findBelow(added.from), added) ?? added;
    const joined = join(run, this.#runs.get(run.end));
    if (joined !== undefined) this.#runs.delete(run.end);
    this.#runs.set(run.from, joined ?? run);
  }
}

function join(lower: Run | undefined, upper: Run | undefined): Run | undefined {
  if (lower === undefined || lower.end !== upper?.from || lower.epoch !== upper.epoch) return undefined;
  const count = lower.count + upper.count;
  return count > runKeysMax ? undefined : { ...lower, end: upper.end, count, sum: joinChecksums(lower.sum, upper.sum) };
}
