import { checkChangeLimits, checkFailoverLimits } from "@quorate/membership/internal";
import { type OptionNames, checkOptions } from "@quorate/primitives";
import type { ReplicaLimits, ReplicaOptions } from "./api/replica.ts";
import type { TransactOptions } from "./api/transaction.ts";
import { defaultReplicaLimits } from "./default-limits.ts";

const optionNames: OptionNames<ReplicaOptions> = {
  node: true,
  address: true,
  store: true,
  transport: true,
  clock: true,
  random: true,
  limits: true,
  observe: true,
  failpoint: true,
  delays: true,
  attention: true,
  commands: true,
  onRelay: true,
  changeAssessor: true,
  watchBytesMax: true,
  firstLevel: true,
  foundingWaitMs: true,
  restoresFrom: true,
  role: true,
  neverJoins: true,
  beforeVoting: true,
};

const limitNames: OptionNames<ReplicaLimits> = {
  ...defaultReplicaLimits,
  payloadBytesMaxOf: true,
  packedRegistersBytesMax: true,
  volatilePromisesBytesMax: true,
  conditionalAcceptsAboveMs: true,
  waitingBytesMax: true,
  windowEntriesMax: true,
  listViewsBytesMax: true,
  hasPriority: true,
  repair: true,
  retainedLinks: true,
  failover: true,
  alwaysLocks: true,
};

/** The options of `transact`. */
export const transactOptionNames: OptionNames<TransactOptions> = {
  onPrimary: true,
  onKey: true,
  shouldYield: true,
  newKeys: true,
};

/** Throws a TypeError for an unknown option or limit of `openReplica`. */
export function checkReplicaOptions(options: ReplicaOptions): void {
  checkOptions(options, optionNames);
  const { limits } = options;
  checkOptions(limits, limitNames, "limits");
  checkChangeLimits(limits.change, "limits.change");
  checkOptions(limits.repair, { entriesMax: true, everyMs: true, hurryMs: true }, "limits.repair");
  checkFailoverLimits(limits.failover, "limits.failover");
}
