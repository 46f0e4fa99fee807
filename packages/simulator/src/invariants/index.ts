import { responsesMatchAdoptedEpoch } from "./responses-match-adopted-epoch.ts";
import { catchUpIsComplete } from "./catch-up-is-complete.ts";
import { onlyReplicatedTombstonesAreCollected } from "./collected-everywhere.ts";
import { commitRecordsAreChosen } from "./commit-records-are-chosen.ts";
import { conditionalAcceptsCompleteTheirPrepare } from "./conditional-accepts.ts";
import { configurationsAreChosen } from "./configurations-are-chosen.ts";
import { onlyFinishedTransactionsAreCopied } from "./copies-are-finished.ts";
import { durableBeforeResponse } from "./durable-before-response.ts";
import { framesAreValid } from "./frames-are-valid.ts";
import { indexMatchesRegisters } from "./index-matches-registers.ts";
import type { Invariant } from "./invariant.ts";
import { newVotersHaveAllData } from "./new-voters-have-all-data.ts";
import { oldBallotsOnAQuorumAreChosen } from "./old-ballots-are-chosen.ts";
import { oneClusterInvariant } from "./one-cluster.ts";
import { oneConfigurationPerEpoch } from "./one-configuration-per-epoch.ts";
import { oneValuePerBallot } from "./one-value-per-ballot.ts";
import { onlyMembersVote } from "./only-members-vote.ts";
import { promisesNeverDecrease } from "./promises-never-decrease.ts";
import { reportedPromisesAreKept } from "./reported-promises-are-kept.ts";
import { resultsAreChosen } from "./results-are-chosen.ts";
import { revisionsIncrease } from "./revisions-increase.ts";
import { onlyVotersHandleData, rolesChangeLegally, survivorProposesFailover, witnessStoresNoData } from "./roles.ts";
import { seenBatchesArePersisted } from "./seen-batches-are-persisted.ts";
import { ticketsBlockOnlyCompetitors } from "./tickets.ts";
import {
  commitsFollowTheChoice,
  keysAreReusedOnlyWhenFinished,
  proposalsAreAcceptedAtomically,
  recordsAreKeptUntilFinished,
} from "./transaction-phases.ts";
import {
  chosenTransactionsAreNotRolledBack,
  rolledBackTransactionsAreNotChosen,
  valuesBuildOnFinishedTransactions,
} from "./transaction-recovery.ts";
import {
  historiesAreBounded,
  lineageMatchesHistory,
  noTruncationBeforeUpgrade,
  retirementMatchesHistory,
} from "./truncation.ts";
import { votesMatchAdoptedEpoch } from "./votes-match-adopted-epoch.ts";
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
  ];
}
