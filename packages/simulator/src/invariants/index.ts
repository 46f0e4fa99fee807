import {
  catchUpIsComplete,
  newVotersHaveAllData,
  oldBallotsOnAQuorumAreChosen,
  onlyReplicatedTombstonesAreCollected,
} from "./catch-up.ts";
import { changesAreRecorded, movesCopyNothing } from "./change-records.ts";
import { commitRecordsAreChosen } from "./commit-records-are-chosen.ts";
import { conditionalAcceptsCompleteTheirPrepare } from "./conditional-accepts.ts";
import { configurationsAreChosen, oneClusterInvariant, oneConfigurationPerEpoch } from "./configurations.ts";
import { durableBeforeResponse } from "./durable-before-response.ts";
import { indexMatchesRegisters } from "./index-matches-registers.ts";
import type { Invariant } from "./invariant.ts";
import { listsAreInstants } from "./lists-are-instants.ts";
import { framesAreValid, oneValuePerBallot, promisesNeverDecrease, reportedPromisesAreKept } from "./ballots.ts";
import { resultsAreChosen } from "./client-results.ts";
import { pausesAreBounded } from "./pauses-are-bounded.ts";
import { revisionsIncrease } from "./revisions-increase.ts";
import { onlyVotersHandleData, rolesChangeLegally, survivorProposesFailover, witnessStoresNoData } from "./roles.ts";
import { seenBatchesArePersisted } from "./seen-batches-are-persisted.ts";
import { ticketsBlockOnlyCompetitors } from "./tickets.ts";
import {
  chosenTransactionsAreNotRolledBack,
  commitsFollowTheChoice,
  keysAreReusedOnlyWhenFinished,
  onlyFinishedTransactionsAreCopied,
  proposalsAreAcceptedAtomically,
  recordsAreKeptUntilFinished,
  rolledBackTransactionsAreNotChosen,
  valuesBuildOnFinishedTransactions,
} from "./transaction-phases.ts";
import {
  historiesAreBounded,
  lineageMatchesHistory,
  noTruncationBeforeUpgrade,
  retirementMatchesHistory,
} from "./truncation.ts";
import { onlyMembersVote, responsesMatchAdoptedEpoch, votesMatchAdoptedEpoch } from "./epochs.ts";
import { writesWaitForLevel } from "./writes-wait-for-level.ts";

/** Creates a new instance of every invariant, for one run. */
export function allInvariants(retainedLinks: number, now: () => number): readonly Invariant[] {
  return [
    oneValuePerBallot(),
    conditionalAcceptsCompleteTheirPrepare(),
    oneConfigurationPerEpoch(),
    configurationsAreChosen(),
    promisesNeverDecrease(),
    votesMatchAdoptedEpoch(),
    durableBeforeResponse(),
    catchUpIsComplete(),
    newVotersHaveAllData(),
    oldBallotsOnAQuorumAreChosen(),
    oneClusterInvariant(),
    onlyMembersVote(),
    seenBatchesArePersisted(now),
    responsesMatchAdoptedEpoch(),
    onlyReplicatedTombstonesAreCollected(),
    revisionsIncrease(),
    resultsAreChosen(),
    framesAreValid(),
    lineageMatchesHistory(),
    retirementMatchesHistory(),
    historiesAreBounded(retainedLinks),
    noTruncationBeforeUpgrade(),
    writesWaitForLevel(),
    onlyVotersHandleData(),
    witnessStoresNoData(),
    rolesChangeLegally(),
    survivorProposesFailover(),
    commitRecordsAreChosen(),
    reportedPromisesAreKept(),
    onlyFinishedTransactionsAreCopied(),
    proposalsAreAcceptedAtomically(),
    commitsFollowTheChoice(),
    chosenTransactionsAreNotRolledBack(),
    keysAreReusedOnlyWhenFinished(),
    recordsAreKeptUntilFinished(),
    valuesBuildOnFinishedTransactions(),
    rolledBackTransactionsAreNotChosen(),
    ticketsBlockOnlyCompetitors(),
    indexMatchesRegisters(),
    listsAreInstants(),
    changesAreRecorded(),
    movesCopyNothing(),
    pausesAreBounded(now),
  ];
}
