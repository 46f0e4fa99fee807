import { dataQuorum, registerQuorum, stepChange } from "@quorate/membership";
import { type OperationsInput, type QueuedOperation, applyOperations } from "@quorate/replica/internal";
import { acceptVerdict, prepareVerdict, readVerdict, unanimityOf } from "@quorate/synod";
import { stepStore } from "./store.ts";

/**
 * The protocol functions that the explorer checks. Tests substitute faulty versions to verify that a scope detects
 * them. Production code has no such injection point.
 */
export interface Core {
  /** Returns the epoch to put in a ballot that is created in `epoch` (R1). */
  readonly ballotEpoch: (epoch: number) => number;
  readonly stepStore: typeof stepStore;
  readonly prepareVerdict: typeof prepareVerdict;
  readonly acceptVerdict: typeof acceptVerdict;
  readonly readVerdict: typeof readVerdict;
  readonly dataQuorum: typeof dataQuorum;
  readonly registerQuorum: typeof registerQuorum;
  /** The quorum that garbage collection requires (R14). */
  readonly collectQuorum: typeof unanimityOf;
  /** Applies non-transactional changes. Transaction steps are checked in separate scopes. */
  readonly applyChain: (
    operations: readonly Omit<QueuedOperation, "transactionStep">[],
    input: OperationsInput,
  ) => ReturnType<typeof applyOperations>;
  readonly stepChange: typeof stepChange;
}

/** The production implementations of the protocol functions. */
export const shippedCore: Core = {
  ballotEpoch: (epoch) => epoch,
  stepStore,
  prepareVerdict,
  acceptVerdict,
  readVerdict,
  dataQuorum,
  registerQuorum,
  collectQuorum: unanimityOf,
  applyChain: applyOperations,
  stepChange,
};
