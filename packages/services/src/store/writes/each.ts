import { phaseLatencyMs } from "../base/context.ts";
import { isExpected } from "../base/error.ts";
import type { LeaseContext } from "../leases/permissions.ts";
import { delayLimitMs } from "../txn/priorities.ts";
import type { DelayedWrites } from "./delayed-writes.ts";

/** The dependencies of writes to many keys. */
export interface BulkContext extends LeaseContext {
  readonly delayedWrites: DelayedWrites;
}

/** The results of independent writes. */
export interface Results<Output> {
  /** In the order of the writes; undefined for one that failed. */
  readonly outputs: readonly (Output | undefined)[];
  /** The failure to report, if any. One that may have been applied takes precedence (R16). */
  readonly failure: { readonly error: unknown; readonly isUncertain: boolean } | undefined;
}

/** Writes registers independently. The writes start in one tick, so they share their phases and store batches. */
export async function writeEach<Output>(
  node: BulkContext,
  registers: readonly string[],
  deadline: number,
  write: (register: string, index: number) => Promise<Output>,
): Promise<Results<Output>> {
  const { delayedWrites, clock } = node;
  const delayMsMax = delayLimitMs(phaseLatencyMs(node), deadline - clock.now());
  const afterIntents: typeof write = (register, index) =>
    delayedWrites.run(register, delayMsMax, () => write(register, index));
  const results = await Promise.allSettled(registers.map(delayedWrites.isIdle ? write : afterIntents));
  const rejections = results.filter((result) => result.status === "rejected");
  const uncertain = rejections.find(({ reason }) => !isExpected(reason) || reason.outcome !== "not-applied");
  const rejection = uncertain ?? rejections[0];
  return {
    outputs: results.map((result) => (result.status === "fulfilled" ? result.value : undefined)),
    failure: rejection && { error: rejection.reason, isUncertain: uncertain !== undefined },
  };
}
