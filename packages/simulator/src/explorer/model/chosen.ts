import { type Configuration, dataQuorum } from "@quorate/membership";
import { configurationKey, decodeConfiguration } from "@quorate/replica/internal";
import { type Ballot, compareBallots, isQuorum, isZeroBallot, sameBallot, type StoreId } from "@quorate/synod";
import type { ReadResult } from "./agent.ts";
import type { Core } from "./core.ts";
import { type ModelRequest, type Round, dataKey } from "./request.ts";
import { describeConfiguration, ballotLabel } from "./text.ts";

/** An accept request for the data register, with its request number. */
export interface Proposal {
  readonly number: number;
  readonly ballot: Ballot;
  readonly round: Round;
}

/** The history of chosen values. It is not protocol state, and is kept only to check invariants. */
export interface Chosen {
  /** Values of the data register that a quorum accepted, or a read returned; lowest ballot first. */
  readonly proposals: readonly Proposal[];
  /** Configurations that a quorum of their register accepted. */
  readonly configurations: readonly Configuration[];
}

/** Returns a key that identifies a history of chosen values. */
export function keyOfChosen({ proposals, configurations }: Chosen): string {
  const ids = configurations.map(({ id }) => id).toSorted();
  return `${proposals.map(({ number }) => number).join()}|${ids.join()}`;
}

/** The updated history and the violation, if any. */
export interface CheckResult {
  readonly chosen: Chosen;
  readonly broken: string | undefined;
}

/** The highest ballot chosen in the data register. */
export function highestChosenBallot({ proposals }: Chosen): Ballot | undefined {
  return proposals.at(-1)?.ballot;
}

/** Converts a request to a proposal if it is an accept for the data register. */
export function proposalOf(number: number, { body, round }: ModelRequest): Proposal | undefined {
  return body.kind === "accept" && body.key === dataKey && round !== undefined
    ? { number, ballot: body.ballot, round }
    : undefined;
}

/** Whether these stores, having acknowledged an accept, make its value chosen. */
export function isChosenBy(core: Core, { body, configuration }: ModelRequest, voters: readonly StoreId[]): boolean {
  const isData = body.kind === "accept" && body.key === dataKey;
  return isQuorum(isData ? dataQuorum(configuration) : core.registerQuorum(configuration), voters);
}

/**
 * Records a newly chosen value of the data register. Chosen values must form one chain in ballot order: each derives
 * from the previous one, or from nothing after a tombstone. No operation appears twice, and none that began after a
 * higher ballot was chosen.
 */
export function recordChosenValue(chosen: Chosen, proposal: Proposal, sent: readonly Proposal[]): CheckResult {
  if (chosen.proposals.some(({ number }) => number === proposal.number)) return { chosen, broken: undefined };
  const proposals = [...chosen.proposals, proposal].toSorted((a, b) => compareBallots(a.ballot, b.ballot));
  return { chosen: { ...chosen, proposals }, broken: findChosenViolation(proposals, sent) };
}

/** Records a newly chosen configuration, and checks that each epoch has only one (R3). */
export function recordChosenConfiguration(chosen: Chosen, { body }: ModelRequest): CheckResult {
  if (body.kind !== "accept" || body.key !== configurationKey) return { chosen, broken: undefined };
  const configuration = decodeConfiguration(body.value);
  const rival = chosen.configurations.find(({ epoch }) => epoch === configuration.epoch);
  if (rival?.id === configuration.id) return { chosen, broken: undefined };
  const broken =
    rival && `epoch ${rival.epoch} has ${describeConfiguration(rival)} and ${describeConfiguration(configuration)}`;
  return { chosen: { ...chosen, configurations: [...chosen.configurations, configuration] }, broken };
}

/** Checks a completed read: its value must be chosen, and not older than any value chosen before the read began. */
export function checkRead(chosen: Chosen, { since, accepted }: ReadResult, sent: readonly Proposal[]): CheckResult {
  if (accepted === undefined) {
    const isGone =
      since === undefined ||
      chosen.proposals.some(({ ballot, round }) => round.deletes && compareBallots(ballot, since) >= 0);
    return {
      chosen,
      broken: isGone ? undefined : `a read found the key absent after ${ballotLabel(since)} was chosen`,
    };
  }
  if (since !== undefined && compareBallots(accepted, since) < 0) {
    return { chosen, broken: `a read returned ${ballotLabel(accepted)} after ${ballotLabel(since)} was chosen` };
  }
  const proposal = sent.find(({ ballot }) => sameBallot(ballot, accepted));
  return proposal === undefined
    ? { chosen, broken: `a read returned ${ballotLabel(accepted)}, which was never proposed` }
    : recordChosenValue(chosen, proposal, sent);
}

/** Returns the proposals that need no more votes: the chosen ones and their ancestors. */
export function decidedProposals({ proposals }: Chosen, sent: readonly Proposal[]): readonly number[] {
  return [...new Set(proposals.flatMap((proposal) => ancestryOf(proposal, sent).map(({ number }) => number)))];
}

function findChosenViolation(proposals: readonly Proposal[], sent: readonly Proposal[]): string | undefined {
  const applied: string[] = [];
  let below: Proposal | undefined;
  for (const proposal of proposals) {
    const ancestry = ancestryOf(proposal, sent);
    const position = ancestry.findIndex(({ number }) => number === below?.number);
    const added = position < 0 ? ancestry : ancestry.slice(0, position);
    const oldest = added.at(-1);
    const isFresh = below?.round.deletes === true && oldest !== undefined && isZeroBallot(oldest.round.ground);
    const isAbove = oldest !== undefined && below !== undefined && compareBallots(oldest.ballot, below.ballot) > 0;
    if (below !== undefined && position < 0 && !(isFresh && isAbove)) {
      return `${ballotLabel(below.ballot)} and ${ballotLabel(proposal.ballot)} are both chosen, and the later does not continue from the earlier`;
    }
    const stale = added.find(({ round }) => round.stale && round.applied.length > 0);
    if (stale !== undefined) {
      return `${ballotLabel(stale.ballot)} is chosen, and began after a higher ballot was chosen`;
    }
    applied.push(...added.flatMap(({ round }) => round.applied));
    below = proposal;
  }
  const twice = applied.find((name, index) => applied.indexOf(name) < index);
  return twice && `${twice} is applied twice`;
}

/** The proposal and those it descends from, latest first. */
function ancestryOf(proposal: Proposal, sent: readonly Proposal[]): readonly Proposal[] {
  const ancestry = [proposal];
  for (let last = proposal; !isZeroBallot(last.round.ground);) {
    const { ground } = last.round;
    const before = sent.find(({ ballot }) => sameBallot(ballot, ground));
    if (before === undefined || ancestry.includes(before)) break;
    ancestry.push(before);
    last = before;
  }
  return ancestry;
}
