import type { Mutant } from "../mutant.ts";
import { access } from "./access.ts";
import { addresses } from "./addresses.ts";
import { archive } from "./archive.ts";
import { autopilot } from "./autopilot.ts";
import { ballots } from "./ballots.ts";
import { batchedExpiry } from "./batched-expiry.ts";
import { busyReads } from "./busy-reads.ts";
import { busyTransfers } from "./busy-transfers.ts";
import { adminService } from "./admin.ts";
import { admission } from "./admission.ts";
import { budgets } from "./budgets.ts";
import { input } from "./input.ts";
import { changeHealth } from "./change-health.ts";
import { chosenValues } from "./chosen-values.ts";
import { clientFaults } from "./client-faults.ts";
import { clients } from "./clients.ts";
import { collection } from "./collection.ts";
import { conditionalAccepts } from "./conditional-accepts.ts";
import { configurations } from "./configurations.ts";
import { copies } from "./copies.ts";
import { slowLinks } from "./slow-links.ts";
import { snapshots } from "./snapshots.ts";
import { deployments } from "./deployments.ts";
import { dueAlarms } from "./due-alarms.ts";
import { dueTimes } from "./due-times.ts";
import { durability } from "./durability.ts";
import { effectLimits } from "./effect-limits.ts";
import { effects } from "./effects.ts";
import { etcd } from "./etcd.ts";
import { etcdKeys } from "./etcd-keys.ts";
import { etcdStatus } from "./etcd-status.ts";
import { failover } from "./failover.ts";
import { failures } from "./failures.ts";
import { forwarding } from "./forwarding.ts";
import { hints } from "./hints.ts";
import { idempotency } from "./idempotency.ts";
import { learning } from "./learning.ts";
import { levels } from "./levels.ts";
import { lifecycle } from "./lifecycle.ts";
import { limits } from "./limits.ts";
import { listSnapshots } from "./list-snapshots.ts";
import { listing } from "./listing.ts";
import { lockFallback } from "./lock-fallback.ts";
import { tickets } from "./tickets.ts";
import { lockFreeReads } from "./lock-free-reads.ts";
import { lateVotes } from "./late-votes.ts";
import { localIndex } from "./local-index.ts";
import { locks } from "./locks.ts";
import { machines } from "./machines.ts";
import { messages } from "./messages.ts";
import { newcomers } from "./newcomers.ts";
import { outcomes } from "./outcomes.ts";
import { proposalRecovery } from "./proposal-recovery.ts";
import { proposals } from "./proposals.ts";
import { recovery } from "./recovery.ts";
import { recurringAlarms } from "./recurring-alarms.ts";
import { relay } from "./relay.ts";
import { reloads } from "./reloads.ts";
import { ranges } from "./ranges.ts";
import { repairs } from "./repairs.ts";
import { rescue } from "./rescue.ts";
import { results } from "./results.ts";
import { repair } from "./repair.ts";
import { roleServices } from "./role-services.ts";
import { roles } from "./roles.ts";
import { rounds } from "./rounds.ts";
import { standbys } from "./standbys.ts";
import { storage } from "./storage.ts";
import { time } from "./time.ts";
import { tls } from "./tls.ts";
import { transactionRecords } from "./transaction-records.ts";
import { transactions } from "./transactions.ts";
import { transfers } from "./transfers.ts";
import { trustedBallots } from "./trusted-ballots.ts";
import { truncation } from "./truncation.ts";
import { ttl } from "./ttl.ts";
import { volatilePromises } from "./volatile-promises.ts";
import { xstate } from "./xstate.ts";
import { atomicVisibility } from "./atomic-visibility.ts";

/** Every mutant, in the order of the table. */
export const mutants: readonly Mutant[] = [
  ...ballots,
  ...rounds,
  ...outcomes,
  ...idempotency,
  ...forwarding,
  ...hints,
  ...addresses,
  ...configurations,
  ...copies,
  ...newcomers,
  ...admission,
  ...budgets,
  ...input,
  ...changeHealth,
  ...adminService,
  ...levels,
  ...trustedBallots,
  ...transfers,
  ...busyTransfers,
  ...truncation,
  ...failover,
  ...autopilot,
  ...standbys,
  ...roles,
  ...collection,
  ...durability,
  ...repair,
  ...ranges,
  ...listing,
  ...listSnapshots,
  ...learning,
  ...atomicVisibility,
  ...machines,
  ...reloads,
  ...lifecycle,
  ...results,
  ...repairs,
  ...messages,
  ...effects,
  ...xstate,
  ...effectLimits,
  ...failures,
  ...transactions,
  ...proposals,
  ...proposalRecovery,
  ...transactionRecords,
  ...volatilePromises,
  ...lockFallback,
  ...tickets,
  ...recurringAlarms,
  ...relay,
  ...busyReads,
  ...lockFreeReads,
  ...time,
  ...locks,
  ...ttl,
  ...dueAlarms,
  ...dueTimes,
  ...lateVotes,
  ...conditionalAccepts,
  ...localIndex,
  ...batchedExpiry,
  ...archive,
  ...storage,
  ...rescue,
  ...slowLinks,
  ...snapshots,
  ...access,
  ...tls,
  ...roleServices,
  ...clients,
  ...chosenValues,
  ...deployments,
  ...limits,
  ...recovery,
  ...clientFaults,
  ...etcdKeys,
  ...etcdStatus,
  ...etcd,
];

/** Returns the mutant with this name. Throws if it is not in the registry. */
export function mutantNamed(name: string): Mutant {
  const mutant = mutants.find((each) => each.name === name);
  if (mutant === undefined) {
    throw new Error(`there is no mutant ${JSON.stringify(name)}; see test/mutants/registry`);
  }
  return mutant;
}
