import { defaultRetainedLinks } from "@quorate/membership";
import { answersOfTheEpoch } from "./answers-of-the-epoch.ts";
import { catchUpIsComplete } from "./catch-up-is-complete.ts";
import { collectedEverywhere } from "./collected-everywhere.ts";
import { commitRecordsAreChosen } from "./commit-records-are-chosen.ts";
import { configurationsAreChosen } from "./configurations-are-chosen.ts";
import { durableBeforeAnswer } from "./durable-before-answer.ts";
import { framesAreSound } from "./frames-are-sound.ts";
import type { Invariant } from "./invariant.ts";
import { newcomersAreWhole } from "./newcomers-are-whole.ts";
import { oneCluster } from "./one-cluster.ts";
import { oneConfigurationPerEpoch } from "./one-configuration-per-epoch.ts";
import { oneValuePerBallot } from "./one-value-per-ballot.ts";
import { onlyMembersVote } from "./only-members-vote.ts";
import { promisesNeverFall } from "./promises-never-fall.ts";
import { revisionsGrow } from "./revisions-grow.ts";
import { onlyVotersHandleData, rolesChangeLegally, survivorProposesFailover, witnessStoresNoData } from "./roles.ts";
import {
  chainsAreBounded,
  lineageMatchesHistory,
  linksAreKeptBelowLevel,
  retirementMatchesHistory,
} from "./truncation.ts";
import { votesInTheEpoch } from "./votes-in-the-epoch.ts";

/** Creates a new instance of every invariant, for one run. */
export function allInvariants(retainedLinks: number = defaultRetainedLinks): readonly Invariant[] {
  return [
    oneValuePerBallot(),
    oneConfigurationPerEpoch(),
    configurationsAreChosen(),
    promisesNeverFall(),
    votesInTheEpoch(),
    durableBeforeAnswer(),
    catchUpIsComplete(),
    newcomersAreWhole(),
    oneCluster(),
    onlyMembersVote(),
    answersOfTheEpoch(),
    collectedEverywhere(),
    revisionsGrow(),
    framesAreSound(),
    lineageMatchesHistory(),
    retirementMatchesHistory(),
    chainsAreBounded(retainedLinks),
    linksAreKeptBelowLevel(),
    onlyVotersHandleData(),
    witnessStoresNoData(),
    rolesChangeLegally(),
    survivorProposesFailover(),
    commitRecordsAreChosen(),
  ];
}
