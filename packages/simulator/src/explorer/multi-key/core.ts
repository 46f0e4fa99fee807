import { applyOperations, checkProposal } from "@quorate/replica/internal";
import { commitVerdict, planRecovery, prepareVerdict } from "@quorate/synod";
import { backUpFrom, repairKey, restartStore, stepStore } from "./store.ts";

/** The functions that tests replace with faulty versions, to verify that a scope detects them. */
export interface MultiKeyCore {
  readonly stepStore: typeof stepStore;
  readonly restartStore: typeof restartStore;
  readonly repairKey: typeof repairKey;
  readonly backUpFrom: typeof backUpFrom;
  readonly prepareVerdict: typeof prepareVerdict;
  readonly commitVerdict: typeof commitVerdict;
  readonly planRecovery: typeof planRecovery;
  readonly checkProposal: typeof checkProposal;
  readonly applyOperations: typeof applyOperations;
}

export const productionCore: MultiKeyCore = {
  stepStore,
  restartStore,
  repairKey,
  backUpFrom,
  prepareVerdict,
  commitVerdict,
  planRecovery,
  checkProposal,
  applyOperations,
};
