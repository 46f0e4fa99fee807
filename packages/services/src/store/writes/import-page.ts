import type { Change } from "@quorate/replica";
import { ServiceError, invalidArgument, isExpected } from "../base/error.ts";
import { registerOfKey, validateAndCopyValue } from "../kv/kv.ts";
import { ttlTag } from "../kv/ttl.ts";
import { checkTtl, leaseNotFoundError, readLease, registerOfLease } from "../leases/lease.ts";
import { type BulkContext, writeEach } from "./each.ts";

/** Keys to write while a lease exists. They are not attached to it. */
export interface ImportedPage {
  readonly entries: readonly {
    readonly key: string;
    readonly value: Uint8Array;
    readonly ttlMs?: number | undefined;
  }[];
  readonly lease: string;
  readonly ifAbsent: boolean;
}

/** The indexes of the entries that were not written. */
export interface PageResult {
  readonly existing: readonly number[];
  /** These were not applied, and may be sent again. */
  readonly remaining: readonly number[];
}

const importedKeysMax = 1_024;

type Result = "written" | "existing" | "refused";

/**
 * Writes each key independently. Once the lease has ended and a key has been written again, no copy of the page can
 * change that key, however late it arrives or continues (R81).
 */
export async function importPage(node: BulkContext, page: ImportedPage, deadline: number): Promise<PageResult> {
  const { entries, lease, ifAbsent } = page;
  if (entries.length === 0) return { existing: [], remaining: [] };
  if (entries.length > importedKeysMax)
    throw invalidArgument("entries", `a page must have at most ${importedKeysMax} entries, got ${entries.length}`);
  const check = new LeaseCheck(node, lease, deadline);
  const registers = entries.map(({ key }) => registerOfKey(key));
  const changes = entries.map(({ value, ttlMs }): Change<Result> => {
    if (ttlMs !== undefined) checkTtl(ttlMs);
    const [payload, tag] = [validateAndCopyValue(node, value), ttlMs === undefined ? undefined : ttlTag(ttlMs)];
    const change: Change<Result> = (current) => {
      if (check.failure !== undefined) return { kind: "keep", output: "refused" };
      if (ifAbsent && current !== undefined) return { kind: "keep", output: "existing" };
      return { kind: "write", payload, tag, isRenewal: tag !== undefined, output: "written" };
    };
    change.confirm = check.confirm;
    return change;
  });
  const replica = node.replica();
  const { outputs, failure } = await writeEach(node, registers, deadline, (register, index) =>
    replica.change(register, changes[index] as Change<Result>, deadline),
  );
  if (failure?.isUncertain === true) throw failure.error;
  const indexes = { written: [] as number[], existing: [] as number[], refused: [] as number[] };
  outputs.forEach((applied, index) => indexes[applied?.output ?? "refused"].push(index));
  // An error would claim that nothing was applied, so it is left to the call that has only the remaining entries.
  if (indexes.refused.length === entries.length) throw check.failure ?? failure?.error;
  return { existing: indexes.existing, remaining: indexes.refused };
}

/** Checks that a lease exists, with one read for all rounds that ask in the same tick. */
class LeaseCheck {
  /** Set for good by the first read that does not find the lease. */
  failure: unknown;
  readonly #node: BulkContext;
  readonly #id: string;
  readonly #deadline: number;
  /** The read that has not started yet. One that has proves nothing about a later promise. */
  #next: Promise<void> | undefined;

  constructor(node: BulkContext, id: string, deadline: number) {
    registerOfLease(id);
    this.#node = node;
    this.#id = id;
    this.#deadline = deadline;
  }

  readonly confirm = (): Promise<void> =>
    (this.#next ??= new Promise((resolve) => this.#node.clock.defer(() => resolve(this.#read()))));

  async #read(): Promise<void> {
    this.#next = undefined;
    try {
      const lease = await readLease(this.#node, this.#id, this.#deadline);
      if (lease === undefined || lease.isEnding === true) this.failure ??= leaseNotFoundError(this.#id);
    } catch (error) {
      this.failure ??= isExpected(error) ? new ServiceError(error.reason, error.message, error.metadata) : error;
    }
  }
}
