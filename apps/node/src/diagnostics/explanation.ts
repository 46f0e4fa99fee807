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

/** A member, and what it said of its own store, or why it said nothing. */
export interface Witness {
  readonly member: Member;
  readonly answer: Inspected | undefined;
  readonly error: string | undefined;
}

/**
 * How a member stands to the others: it accepted what a quorum did, or something that no quorum shows, or it lacks the
 * newest; `empty` where nobody holds anything.
 */
export type Standing = "chosen" | "unconfirmed" | "behind" | "empty" | "silent";

/** What the stores of a cluster come to for one register. */
export interface Explanation {
  /** The newest ballot that a quorum shows as accepted, and who does; undefined if there is none. */
  readonly chosen: { readonly ballot: string; readonly members: readonly string[] } | undefined;
  readonly standings: readonly Standing[];
  /** The register as the member has it that accepted the newest ballot. */
  readonly newest: StoredRegister | undefined;
  /** One sentence on what the next read or write will do. */
  readonly next: string;
}

/** What the store of a member said that can vote. */
interface Vote {
  readonly name: string;
  readonly store: StoreId;
  readonly process: string;
  readonly promised: Ballot;
  readonly accepted: Ballot;
  readonly register: StoredRegister | undefined;
}

/** Judges what the members of `configuration` said. Pure; the words are for people. */
export function explainRegister(
  { epoch, joint, members, joining }: Pick<Inspected, "epoch" | "joint" | "members" | "joining">,
  witnesses: readonly Witness[],
): Explanation {
  const sets = joint ? [members, joining] : [members];
  const quorum = quorumOf(...sets.map((set) => set.map(({ storeId }) => storeId as StoreId)));
  const votes = witnesses.flatMap(voteOf);
  const highest = votes.reduce((found, { accepted }) => maxBallot(found, accepted), zeroBallot);
  const chosen = chosenIn(quorum, votes);
  const newest = votes.find(({ accepted }) => sameBallot(accepted, highest))?.register;
  return {
    chosen: chosen && {
      ballot: votes.find(({ accepted }) => sameBallot(accepted, chosen))?.register?.accepted ?? "",
      members: namesOf(votes, chosen),
    },
    standings: witnesses.map((witness) => standingOf(voteOf(witness)[0], highest, chosen)),
    newest,
    next: nextStep({ quorum, epoch, sets, votes, highest, chosen, newest }),
  };
}

function standingOf(vote: Vote | undefined, highest: Ballot, chosen: Ballot | undefined): Standing {
  if (vote === undefined) return "silent";
  if (isZeroBallot(highest)) return "empty";
  const difference = compareBallots(vote.accepted, chosen ?? highest);
  if (difference < 0) return "behind";
  return difference === 0 && chosen !== undefined ? "chosen" : "unconfirmed";
}

interface Situation {
  readonly quorum: Quorum;
  readonly epoch: number;
  readonly sets: readonly (readonly Member[])[];
  readonly votes: readonly Vote[];
  readonly highest: Ballot;
  readonly chosen: Ballot | undefined;
  readonly newest: StoredRegister | undefined;
}

function nextStep(situation: Situation): string {
  const { quorum, epoch, votes, highest, chosen, newest } = situation;
  if (!isQuorum(quorum, storesIn(votes))) return lackOfQuorum(situation);
  if (newest?.hold !== undefined) {
    const { transaction, home } = newest.hold;
    return `the next read or write asks ${registerName(home)} what became of transaction ${transaction}, which holds this, and waits for its end or brings it about`;
  }
  const answers = votes.map(({ store, accepted, register }) => {
    const value = register?.accepted === undefined ? undefined : new Uint8Array();
    return { from: store, reply: { kind: "observed", accepted, value } as const };
  });
  const verdict = readVerdict(quorum, epoch, answers);
  const found = newest?.kind === "value" ? `returns version ${newest.version}` : "finds nothing";
  if (verdict.kind === "absent") return `the next read finds nothing, and the next write creates it`;
  if (verdict.kind === "value") return `the next read ${found}, and the next write ${wayOfWrite(quorum, votes)}`;
  if (chosen !== undefined && sameBallot(chosen, highest)) {
    return `the next read ${found} after it has written that anew, because the configuration changed since (epoch ${highest.epoch}, now ${epoch})`;
  }
  const few = namesOf(votes, highest).join(" and ");
  const otherwise = chosen === undefined ? "from the newest that the others show" : "from what the quorum holds";
  return `the next read or write settles what ${few} alone accepted last: it goes on from that if it hears ${few} in time, else ${otherwise}`;
}

function lackOfQuorum({ sets, votes }: Situation): string {
  const needs = sets.map((set) => `${majority(set.length)} of ${set.map(({ name }) => name).join(", ")}`);
  const names = votes.map(({ name }) => name);
  const answer = names.length === 1 ? "answers" : "answer";
  const who = names.length === 0 ? "none of them answers" : `only ${names.join(" and ")} ${answer}`;
  return `it takes ${needs.join(", and ")}, and ${who} here: the next read or write fails with NO_QUORUM, unless the members reach each other`;
}

/** Whoever has the promise of a quorum needs no prepare. */
function wayOfWrite(quorum: Quorum, votes: readonly Vote[]): string {
  const promised = votes.reduce((found, vote) => maxBallot(found, vote.promised), zeroBallot);
  const promising = votes.filter((vote) => sameBallot(vote.promised, promised));
  const isOpen = promising.every(({ accepted }) => compareBallots(accepted, promised) < 0);
  const holder = votes.find(({ process }) => process === promised.proposer);
  if (!isOpen || holder === undefined || !isQuorum(quorum, storesIn(promising))) {
    return "takes two round trips, a prepare and an accept";
  }
  return `takes one round trip through ${holder.name}, which has the promise for it`;
}

/** The newest ballot that a quorum shows as accepted. */
function chosenIn(quorum: Quorum, votes: readonly Vote[]): Ballot | undefined {
  const accepted = votes.filter(({ register }) => register?.accepted !== undefined).map((vote) => vote.accepted);
  const newestFirst = accepted.toSorted((a, b) => compareBallots(b, a));
  return newestFirst.find((ballot) => {
    const agreeing = votes.filter((vote) => sameBallot(vote.accepted, ballot));
    return isQuorum(quorum, storesIn(agreeing));
  });
}

/** Nothing of a member that does not answer, or does not vote. */
function voteOf({ member: { name, storeId }, answer }: Witness): readonly Vote[] {
  if (answer === undefined || answer.storeId !== storeId) return [];
  const { register, process } = answer;
  const promised = ballotIn(register?.promised);
  return [{ name, store: storeId as StoreId, process, promised, accepted: ballotIn(register?.accepted), register }];
}

/** Reads a ballot as it is printed. */
function ballotIn(text: string | undefined): Ballot {
  const [, epoch, counter, proposer] = /^(\d+)\.(\d+)\.(.*)$/.exec(text ?? "") ?? [];
  if (proposer === undefined) return zeroBallot;
  return { epoch: Number(epoch), counter: Number(counter), proposer: proposer as ProposerId };
}

/** The name of a register as a user knows it: a key, or a machine and the id of its instance. */
export function registerName(register: string): string {
  const [, machine, id] = /^machine\/([^/]*)\/(.*)$/s.exec(register) ?? [];
  if (machine !== undefined) return `machine ${JSON.stringify(machine)}, id ${JSON.stringify(id)}`;
  return register.startsWith("kv/") ? `key ${JSON.stringify(register.slice("kv/".length))}` : JSON.stringify(register);
}

function namesOf(votes: readonly Vote[], ballot: Ballot): readonly string[] {
  return votes.filter(({ accepted }) => sameBallot(accepted, ballot)).map(({ name }) => name);
}

function storesIn(votes: readonly Vote[]): readonly StoreId[] {
  return votes.map(({ store }) => store);
}
