import { defaultRetainedEntries } from "@quorate/membership";
import { responsesMatchAdoptedEpoch } from "./answers-of-the-epoch.ts";
import { catchUpIsComplete } from "./catch-up-is-complete.ts";
import { onlyReplicatedTombstonesAreCollected } from "./collected-everywhere.ts";
import { commitRecordsAreChosen } from "./commit-records-are-chosen.ts";
import { configurationsAreChosen } from "./configurations-are-chosen.ts";
import { durableBeforeResponse } from "./durable-before-answer.ts";
import { framesAreValid } from "./frames-are-sound.ts";
import type { Invariant } from "./invariant.ts";
import { newVotersHaveAllData } from "./newcomers-are-whole.ts";
import { oneCluster } from "./one-cluster.ts";
import { oneConfigurationPerEpoch } from "./one-configuration-per-epoch.ts";
import { oneValuePerBallot } from "./one-value-per-ballot.ts";
import { onlyMembersVote } from "./only-members-vote.ts";
import { promisesNeverDecrease } from "./promises-never-fall.ts";
import { revisionsIncrease } from "./revisions-grow.ts";
import { onlyVotersHandleData, rolesChangeLegally, survivorProposesFailover, witnessStoresNoData } from "./roles.ts";
import {
  historiesAreBounded,
  lineageMatchesHistory,
  entriesAreKeptBelowLevel,
  retirementMatchesHistory,
} from "./truncation.ts";
import { votesMatchAdoptedEpoch } from "./votes-in-the-epoch.ts";

/** Creates a new instance of every invariant, for one run. */
export function allInvariants(retainedLinks: number = defaultRetainedEntries): readonly Invariant[] {
  return [
    oneValuePerBallot(),
    oneConfigurationPerEpoch(),
    configurationsAreChosen(),
    promisesNeverDecrease(),
    votesMatchAdoptedEpoch(),
    durableBeforeResponse(),
    catchUpIsComplete(),
    newVotersHaveAllData(),
    oneCluster(),
    onlyMembersVote(),
    responsesMatchAdoptedEpoch(),
    onlyReplicatedTombstonesAreCollected(),
    revisionsIncrease(),
    framesAreValid(),
    lineageMatchesHistory(),
    retirementMatchesHistory(),
    historiesAreBounded(retainedLinks),
    entriesAreKeptBelowLevel(),
    onlyVotersHandleData(),
    witnessStoresNoData(),
    rolesChangeLegally(),
    survivorProposesFailover(),
    commitRecordsAreChosen(),
  ];
}
