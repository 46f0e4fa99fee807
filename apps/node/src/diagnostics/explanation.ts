import type { Inspected, Member, StoredRegister } from "@quorate/client";
import {
  type Ballot,
  type ProposerId,
  type Quorum,
  type StoreId,
  compareBallots,
  isQuorum,
  isZeroBallot,
  majority,
  maxBallot,
  quorumOf,
  readVerdict,
  sameBallot,
  zeroBallot,
} from "@quorate/synod";
import { isVoter } from "./recovery-advice.ts";

/** A member with its response, or with the reason why it gave none. */
export interface MemberResponse {
  readonly member: Member;
  readonly answer: Inspected | undefined;
  readonly error: string | undefined;
}

/**
 * A member's state for one register. `chosen`: it has the value that a quorum accepted. `unconfirmed`: it has a value
 * that no visible quorum accepted. `behind`: it lacks the latest value. `empty`: no member has a value. `silent`: it
 * did not respond. `nonvoting`: it is a witness or a suspended voter, whose copy does not count (W1).
 */
export type CopyStatus = "chosen" | "unconfirmed" | "behind" | "empty" | "silent" | "nonvoting";

/** The analysis of all members' copies of one register. */
export interface Explanation {
  /**
   * The highest ballot that a quorum reports as accepted, and the members that report it. Undefined if there is none.
   */
  readonly chosen: { readonly ballot: string; readonly members: readonly string[] } | undefined;
  readonly standings: readonly CopyStatus[];
  /** The copy with the highest accepted ballot. */
  readonly newest: StoredRegister | undefined;
  /** A sentence that predicts the next read or write. */
  readonly next: string;
}

/** The ballots that one voting member reported. */
interface Vote {
  readonly name: string;
  readonly store: StoreId;
  readonly process: string;
  readonly promised: Ballot;
  readonly accepted: Ballot;
  readonly register: StoredRegister | undefined;
}

/** Analyzes the members' copies of a register under the given configuration. It has no side effects. */
export function explainRegister(
  { epoch, joint, members, joining }: Pick<Inspected, "epoch" | "joint" | "members" | "joining">,
  responses: readonly MemberResponse[],
): Explanation {
  const sets = (joint ? [members, joining] : [members]).map((set) => set.filter(isVoter));
  const countsTowardQuorum = ({ member }: MemberResponse): boolean =>
    sets.flat().some(({ storeId }) => storeId === member.storeId);
  const quorum = quorumOf(...sets.map((set) => set.map(({ storeId }) => storeId as StoreId)));
  const votes = responses.filter(countsTowardQuorum).flatMap(parseVote);
  const highest = votes.reduce((found, { accepted }) => maxBallot(found, accepted), zeroBallot);
  const chosen = findChosenBallot(quorum, votes);
  const newest = votes.find(({ accepted }) => sameBallot(accepted, highest))?.register;
  return {
    chosen: chosen && {
      ballot: votes.find(({ accepted }) => sameBallot(accepted, chosen))?.register?.accepted ?? "",
      members: namesThatAccepted(votes, chosen),
    },
    standings: responses.map((response) =>
      countsTowardQuorum(response) ? copyStatusOf(parseVote(response)[0], highest, chosen) : "nonvoting",
    ),
    newest,
    next: describeNextOperation({ quorum, epoch, sets, votes, highest, chosen, newest }),
  };
}

function copyStatusOf(vote: Vote | undefined, highest: Ballot, chosen: Ballot | undefined): CopyStatus {
  if (vote === undefined) return "silent";
  if (isZeroBallot(highest)) return "empty";
  const difference = compareBallots(vote.accepted, chosen ?? highest);
  if (difference < 0) return "behind";
  return difference === 0 && chosen !== undefined ? "chosen" : "unconfirmed";
}

interface RegisterAnalysis {
  readonly quorum: Quorum;
  readonly epoch: number;
  readonly sets: readonly (readonly Member[])[];
  readonly votes: readonly Vote[];
  readonly highest: Ballot;
  readonly chosen: Ballot | undefined;
  readonly newest: StoredRegister | undefined;
}

function describeNextOperation(analysis: RegisterAnalysis): string {
  const { quorum, epoch, votes, highest, chosen, newest } = analysis;
  if (!isQuorum(quorum, storeIdsOf(votes))) return describeMissingQuorum(analysis);
  if (newest?.hold !== undefined) {
    const { transaction, home: primaryKey } = newest.hold;
    return `the register is locked by transaction ${transaction}; the next read or write looks up its outcome in ${formatRegisterName(primaryKey)}, and waits for it or resolves it`;
  }
  const answers = votes.map(({ store, accepted, register }) => {
    const value = register?.accepted === undefined ? undefined : new Uint8Array();
    return { from: store, reply: { kind: "observed", accepted, value } as const };
  });
  const verdict = readVerdict(quorum, epoch, answers);
  const hasValue = newest?.kind === "value" && newest.pending?.stateless !== true;
  const found = hasValue ? `returns version ${newest.version}` : "finds no value";
  if (verdict.kind === "absent") return `the next read finds no value, and the next write creates one`;
  if (verdict.kind === "value") return `the next read ${found}, and the next write ${describeNextWrite(quorum, votes)}`;
  if (chosen !== undefined && sameBallot(chosen, highest)) {
    return `the next read ${found}, and the next write takes two round trips, because the configuration has changed (epoch ${highest.epoch}, now ${epoch})`;
  }
  const few = namesThatAccepted(votes, highest).join(" and ");
  const otherwise =
    chosen === undefined ? "the latest value that the other members report" : "the value that the quorum accepted";
  return `only ${few} accepted the latest write; the next read or write adopts it if it hears from ${few} in time, and otherwise uses ${otherwise}`;
}

function describeMissingQuorum({ sets, votes }: RegisterAnalysis): string {
  const needs = sets.map((set) => `${majority(set.length)} of ${set.map(({ name }) => name).join(", ")}`);
  const names = votes.map(({ name }) => name);
  const who = names.length === 0 ? "none of them responded" : `only ${names.join(" and ")} responded`;
  return `a quorum needs ${needs.join(", and ")}, but ${who}; the next read or write fails with NO_QUORUM, unless the members can reach each other`;
}

/** A proposer that holds a quorum's promise can skip the prepare phase. */
function describeNextWrite(quorum: Quorum, votes: readonly Vote[]): string {
  const promised = votes.reduce((found, vote) => maxBallot(found, vote.promised), zeroBallot);
  const promising = votes.filter((vote) => sameBallot(vote.promised, promised));
  const isOpen = promising.every(({ accepted }) => compareBallots(accepted, promised) < 0);
  const holder = votes.find(({ process }) => process === promised.proposer);
  if (!isOpen || holder === undefined || !isQuorum(quorum, storeIdsOf(promising))) {
    return "takes two round trips, a prepare and an accept";
  }
  return `takes one round trip through ${holder.name}, which already holds a promise from a quorum`;
}

/** The highest ballot that a quorum reports as accepted. */
function findChosenBallot(quorum: Quorum, votes: readonly Vote[]): Ballot | undefined {
  const accepted = votes.filter(({ register }) => register?.accepted !== undefined).map((vote) => vote.accepted);
  const newestFirst = accepted.toSorted((a, b) => compareBallots(b, a));
  return newestFirst.find((ballot) => {
    const agreeing = votes.filter((vote) => sameBallot(vote.accepted, ballot));
    return isQuorum(quorum, storeIdsOf(agreeing));
  });
}

/** Returns no vote if the member did not respond, or if another store responded in its place. */
function parseVote({ member: { name, storeId }, answer }: MemberResponse): readonly Vote[] {
  if (answer === undefined || answer.storeId !== storeId) return [];
  const { register, process } = answer;
  const promised = parseBallot(register?.promised);
  return [{ name, store: storeId as StoreId, process, promised, accepted: parseBallot(register?.accepted), register }];
}

/** Parses a ballot in the form `EPOCH.COUNTER.PROCESS`. */
function parseBallot(text: string | undefined): Ballot {
  const [, epoch, counter, proposer] = /^(\d+)\.(\d+)\.(.*)$/.exec(text ?? "") ?? [];
  if (proposer === undefined) return zeroBallot;
  return { epoch: Number(epoch), counter: Number(counter), proposer: proposer as ProposerId };
}

/** Formats a register name for users: as a key, or as a machine with an instance ID. */
export function formatRegisterName(register: string): string {
  const [, machine, id] = /^machine\/([^/]*)\/(.*)$/s.exec(register) ?? [];
  if (machine !== undefined) return `machine ${JSON.stringify(machine)}, id ${JSON.stringify(id)}`;
  return register.startsWith("kv/") ? `key ${JSON.stringify(register.slice("kv/".length))}` : JSON.stringify(register);
}

function namesThatAccepted(votes: readonly Vote[], ballot: Ballot): readonly string[] {
  return votes.filter(({ accepted }) => sameBallot(accepted, ballot)).map(({ name }) => name);
}

function storeIdsOf(votes: readonly Vote[]): readonly StoreId[] {
  return votes.map(({ store }) => store);
}
