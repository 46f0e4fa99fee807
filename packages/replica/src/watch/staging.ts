import { type Ballot, compareBallots, isZeroBallot, maxBallot, zeroBallot } from "@quorate/synod";
import { type Content, emptyEnvelope } from "../encoding/envelope.ts";
import type { PayloadCache, ProposalCache } from "./payload-cache.ts";
import {
  type Chosen,
  type KeyState,
  type Revision,
  type View,
  compareContents,
  isSameContent,
  learnedAt,
  metadataBytesOf,
  textBytesOf,
} from "./view.ts";

export interface StagingOptions {
  readonly view: View;
  /** Publishes every state immediately. A range of one key cannot show part of a transaction. */
  readonly isBypassed: boolean;
  readonly payloads: Pick<PayloadCache, "add">;
  readonly proposals: Pick<ProposalCache, "get">;
  readonly nextPosition: () => number;
}

/** A learned state of a key. */
type State = Pick<KeyState, "accepted" | "content" | "isPresent" | "at" | "repeatedAt" | "put">;

/** A state that is not published yet, with the step that led to it. */
interface Staged extends State, StateTransition {
  /**
   * Whether the register may have been garbage-collected since the previous state, together with a transaction id that
   * was not learned.
   */
  readonly mayLackStamp: boolean;
}

/** The tombstones that transactions wrote for a key, and that were proposed to the local store but not learned. */
interface Deletion {
  /** The revision of the first tombstone. */
  readonly first: Revision;
  /** The ballot and the position of the last proposal. */
  readonly ballot: Ballot;
  readonly at: number;
}

/** The maximum number of staged states of one key. Beyond it, the two oldest are merged. */
const stagedMax = 64;

/** The heap of a staged state, including its part in the selection of the states to hold back, and of a deletion. */
const stagedBytes = 700;
const deletionBytes = 300;

/**
 * Holds back the learned states of a range until they can be published to its view without exposing part of a
 * transaction (R32). A single-key write is published immediately, unless an earlier state of its key is held back.
 */
export class Staging {
  readonly #options: StagingOptions;
  /** The states of each key, oldest first. No list is empty. */
  readonly #staged = new Map<string, Staged[]>();
  readonly #deletions = new Map<string, Deletion>();
  /**
   * The numbers of the last barrier (a catch-up with all earlier writes) that began, and of the last one that ended.
   */
  #begun = 0;
  #ended = 0;
  #stagedBytes = 0;
  #waiting: (() => void)[] = [];

  constructor(options: StagingOptions) {
    this.#options = options;
  }

  /** The estimated heap of the unpublished states, without payloads. */
  get bytes(): number {
    return this.#stagedBytes + deletionBytes * this.#deletions.size;
  }

  get isEmpty(): boolean {
    return this.#staged.size === 0;
  }

  /** Returns the last learned state of a key, published or not. */
  latestStateOf(key: string): State | undefined {
    return this.#staged.get(key)?.at(-1) ?? this.#options.view.get(key);
  }

  /** Returns, in no particular order, the keys whose absence from a scan would indicate a deletion. */
  keys(): readonly string[] {
    return [...new Set([...this.#options.view.presentKeys(), ...this.#staged.keys(), ...this.#deletions.keys()])];
  }

  /**
   * Records a content that the local store was asked to accept. Garbage collection removes a tombstone and the id of
   * its transaction, but only after every member has reported it here (R14).
   */
  onProposed(key: string, ballot: Ballot, content: Content): void {
    if (content.payload !== undefined || content.stamp === undefined) return;
    const latest = this.latestStateOf(key)?.content ?? emptyEnvelope;
    if (compareContents(content, latest) <= 0 || content.stamp.transaction === latest.stamp?.transaction) return;
    const known = this.#deletions.get(key);
    const first = known !== undefined && compareContents(known.first, content) < 0 ? known.first : content;
    this.#deletions.set(key, {
      first: { ballot: first.ballot, index: first.index },
      ballot: maxBallot(ballot, known?.ballot ?? zeroBallot),
      at: this.#options.nextPosition(),
    });
  }

  /** Whether a deletion of the key was proposed, and has not been learned. */
  awaitsDeletion(key: string): boolean {
    return this.#deletions.has(key);
  }

  /** Like {@link View.learn}, but stages the state if it may include a transaction's write. */
  learn(key: string, chosen: Chosen, requestedAt: number): boolean {
    const { accepted } = chosen;
    // A register that is locked, but has never been written, has no revision.
    const content =
      chosen.content && !isZeroBallot(chosen.content.ballot)
        ? this.#options.view.applyFilter(chosen.content)
        : undefined;
    const latest = this.latestStateOf(key);
    if (latest !== undefined && content === undefined) {
      if (!isZeroBallot(accepted) && compareBallots(accepted, latest.accepted) < 0) return true;
      if (learnedAt(latest) > requestedAt && (latest.isPresent || this.#staged.has(key))) return false;
    }
    const before = latest?.content ?? emptyEnvelope;
    const isNewer = content === undefined ? latest?.isPresent === true : compareContents(content, before) > 0;
    const mayLackStamp = this.#maySkipDeletion(key, { accepted, content }, requestedAt) && (isNewer || !content);
    const stamp = isNewer ? content?.stamp : undefined;
    const transaction = stamp?.transaction === before.stamp?.transaction ? undefined : stamp?.transaction;
    const isSingleKey = transaction === undefined && !mayLackStamp;
    if (this.#options.isBypassed || (isSingleKey && !this.#staged.has(key))) {
      return this.#publishState(key, { accepted, content }, requestedAt);
    }
    if (isNewer || mayLackStamp) this.#stageState(key, { accepted, content }, { transaction, mayLackStamp });
    else if (latest !== undefined) latest.accepted = maxBallot(latest.accepted, accepted);
    return true;
  }

  /**
   * Must be called before the learner starts to catch up with all earlier writes (a barrier). Returns the barrier's
   * number.
   */
  beginBarrier(): number {
    return ++this.#begun;
  }

  /**
   * Must be called when every write committed before a barrier began has been learned or overwritten. Publishes what it
   * can, and returns the first barrier during or after which a state that remains staged was learned.
   */
  endBarrier(barrier: number): number {
    this.#ended = barrier;
    for (const [key, states] of this.#staged) this.#staged.set(key, this.#fillGaps(key, states));
    const held = selectHeldBack(this.#staged.values(), barrier);
    this.#stagedBytes = 0;
    let oldest = Number.POSITIVE_INFINITY;
    for (const [key, states] of this.#staged) {
      const ready = states.splice(0, held.get(states) ?? states.length);
      if (ready.length > 0) this.#publishStaged(key, ready);
      for (const state of states) this.#stagedBytes += sizeOf(key, state);
      if (states[0] === undefined) this.#staged.delete(key);
      else oldest = Math.min(oldest, states[0].from + 1);
    }
    this.#wakeWaiters();
    return oldest;
  }

  /** Resolves when the staged states of a key, if it has any, may have been published. */
  async waitUntilPublished(key: string): Promise<void> {
    if (this.#staged.has(key)) await new Promise<void>((resolve) => this.#waiting.push(resolve));
  }

  stop(): void {
    this.#staged.clear();
    this.#deletions.clear();
    this.#wakeWaiters();
  }

  #wakeWaiters(): void {
    for (const resolve of this.#waiting.splice(0)) resolve();
  }

  /**
   * Returns whether a state may follow a transaction's tombstone that was not learned. Stops tracking tombstones that
   * the state supersedes.
   */
  #maySkipDeletion(key: string, { accepted, content }: Chosen, requestedAt: number): boolean {
    const deletion = this.#deletions.size === 0 ? undefined : this.#deletions.get(key);
    if (deletion === undefined) return false;
    const isPast = isZeroBallot(accepted) ? requestedAt >= deletion.at : compareBallots(accepted, deletion.ballot) >= 0;
    if (isPast) this.#deletions.delete(key);
    if (content !== undefined) return compareContents(content, deletion.first) > 0;
    return isPast || isZeroBallot(accepted) || compareBallots(accepted, deletion.first.ballot) > 0;
  }

  #stageState(key: string, chosen: Chosen, step: Pick<Staged, "transaction" | "mayLackStamp">): void {
    const { payloads, nextPosition } = this.#options;
    const latest = this.latestStateOf(key);
    const states = this.#staged.get(key) ?? [];
    const state: Staged = {
      ...step,
      accepted: maxBallot(chosen.accepted, latest?.accepted ?? zeroBallot),
      content: chosen.content ?? { ...(latest?.content ?? emptyEnvelope), payload: undefined },
      isPresent: chosen.content?.payload !== undefined,
      at: nextPosition(),
      put: undefined,
      // The step counts as a gap until `#fillGaps` finds the preceding state.
      isGap: step.transaction !== undefined || step.mayLackStamp,
      from: this.#ended,
      to: this.#begun,
    };
    const countBefore = states.length;
    // A run of single-key writes needs only its last state.
    const last = states.at(-1);
    if (last !== undefined && isSingleKeyStep(last) && isSingleKeyStep(state))
      states[states.length - 1] = mergeSteps(last, state);
    else states.push(state);
    payloads.add(states.at(-1) as Staged);
    if (states.length > stagedMax) {
      states.splice(0, 2, mergeSteps(states[0] as Staged, states[1] as Staged));
      payloads.add(states[0] as Staged);
    }
    this.#staged.set(key, states);
    if (states.length > countBefore) this.#stagedBytes += sizeOf(key, state);
  }

  /**
   * Fills in the missed states of a key, by following each transaction's write back to the revision that it replaced.
   */
  #fillGaps(key: string, states: Staged[]): Staged[] {
    if (!states.some(({ isGap }) => isGap)) return states;
    const publishedContent = this.#options.view.get(key)?.content ?? emptyEnvelope;
    return states.flatMap((state, index) => {
      const before = states[index - 1]?.content ?? publishedContent;
      const reconstructed = state.isGap ? this.#reconstructStates(key, before, state) : undefined;
      if (reconstructed === undefined || states.length + reconstructed.length > 2 * stagedMax) return [state];
      for (const each of reconstructed) this.#options.payloads.add(each);
      return reconstructed;
    });
  }

  /** Returns one state for each transaction that wrote the key from `before` to `state`, or undefined if one is missing. */
  #reconstructStates(key: string, before: Content, state: Staged): Staged[] | undefined {
    if (state.transaction === undefined) return undefined;
    const reconstructed: Staged[] = [];
    for (let last = state; reconstructed.length < stagedMax;) {
      const { transaction, previous } = last.content.stamp as NonNullable<Content["stamp"]>;
      reconstructed.unshift({ ...last, transaction, isGap: false });
      if (isZeroBallot(previous.ballot)) return state.mayLackStamp ? undefined : reconstructed;
      if (isSameContent(previous, before)) return reconstructed;
      const proposal = this.#options.proposals.get(key, previous);
      const content = proposal && this.#options.view.applyFilter(proposal);
      if (content === undefined || compareContents(content, before) < 0) return undefined;
      if (content.stamp === undefined) return state.mayLackStamp ? undefined : reconstructed;
      if (content.stamp.transaction === before.stamp?.transaction) return reconstructed;
      last = { ...state, accepted: content.ballot, content, isPresent: content.payload !== undefined };
    }
    return undefined;
  }

  #publishStaged(key: string, states: readonly Staged[]): void {
    const { view } = this.#options;
    const { accepted, content, isPresent } = states.at(-1) as Staged;
    const isCollected = !isPresent && isSameContent(content, view.get(key)?.content ?? emptyEnvelope);
    const chosen = isCollected ? { accepted, content: undefined } : { accepted, content, isEvicted: isPresent };
    this.#publishState(key, chosen, Number.POSITIVE_INFINITY);
    if (!states.every(isSingleKeyStep)) view.markTransactional(key);
  }

  #publishState(key: string, chosen: Chosen, requestedAt: number): boolean {
    const { view, payloads } = this.#options;
    const before = view.get(key)?.content;
    const isLearned = view.learn(key, chosen, requestedAt);
    const known = view.get(key);
    if (known !== undefined && known.content !== before) payloads.add(known);
    return isLearned;
  }
}

function sizeOf(key: string, { content }: Staged): number {
  return stagedBytes + textBytesOf(key) + metadataBytesOf(content);
}

function isSingleKeyStep({ transaction, isGap }: StateTransition): boolean {
  return transaction === undefined && !isGap;
}

/** Combines two consecutive steps of a key into one, which leads to the later state. */
function mergeSteps(earlier: Staged, later: Staged): Staged {
  return {
    ...later,
    isGap: !isSingleKeyStep(earlier) || !isSingleKeyStep(later),
    mayLackStamp: earlier.mayLackStamp || later.mayLackStamp,
    from: earlier.from,
  };
}

/**
 * A step from one learned state of a key to the next. A barrier is a point at which the learner has caught up with all
 * earlier writes; barriers are numbered in the order in which they begin.
 */
interface StateTransition {
  /** The transaction whose write the step includes. Undefined if the step consists of single-key writes. */
  readonly transaction: string | undefined;
  /** Whether intermediate states were missed, so that the step may also include writes of unknown transactions. */
  readonly isGap: boolean;
  /** The step's transactions committed after the barrier with this number began. */
  readonly from: number;
  /** The step's transactions committed before any barrier with a higher number began. */
  readonly to: number;
}

/** The list that contains a step, and the step's index in it. */
type TransitionRef = readonly [steps: readonly StateTransition[], index: number];

/**
 * Determines which steps cannot yet be published after the barrier `endedBarrier`, because they could expose part of a
 * transaction (R32). Takes the steps of each key, oldest first. Returns, for each affected list, the index of the first
 * step to hold back. The function is pure.
 *
 * A transaction is complete, and all its writes are among the steps, if it committed before that barrier began. A step
 * is held back if it may include an incomplete transaction, follows a held step of its key, or may share a transaction
 * with a held step.
 */
function selectHeldBack(
  lists: Iterable<readonly StateTransition[]>,
  endedBarrier: number,
): ReadonlyMap<readonly StateTransition[], number> {
  const refs = [...lists].flatMap((steps) => steps.map((_, index): TransitionRef => [steps, index]));
  const exact = refs.filter((ref) => !transitionAt(ref).isGap && transitionAt(ref).transaction !== undefined);
  const gaps = refs.filter((ref) => transitionAt(ref).isGap);
  const siblings = new Map<string | undefined, TransitionRef[]>();
  for (const ref of exact) siblings.getOrInsertComputed(transitionAt(ref).transaction, () => []).push(ref);
  const toHold = gaps.filter((ref) => transitionAt(ref).to >= endedBarrier);
  for (const all of siblings.values())
    if (all.every((ref) => transitionAt(ref).to >= endedBarrier)) toHold.push(all[0] as TransitionRef);
  for (const sorted of [exact, gaps]) sorted.sort((a, b) => transitionAt(a).to - transitionAt(b).to);
  const holdBackSince = (sorted: TransitionRef[], barrier: number): void => {
    while (sorted.length > 0 && transitionAt(sorted.at(-1) as TransitionRef).to >= barrier)
      toHold.push(sorted.pop() as TransitionRef);
  };
  const held = new Map<readonly StateTransition[], number>();
  for (let ref = toHold.pop(); ref !== undefined; ref = toHold.pop()) {
    const [steps, index] = ref;
    const before = held.get(steps) ?? steps.length;
    if (index >= before) continue;
    held.set(steps, index);
    for (const { transaction, isGap, from } of steps.slice(index, before)) {
      if (isGap) holdBackSince(exact, from);
      if (isGap || transaction !== undefined) holdBackSince(gaps, from);
      for (const sibling of siblings.get(transaction) ?? []) toHold.push(sibling);
      siblings.delete(transaction);
    }
  }
  return held;
}

function transitionAt([steps, index]: TransitionRef): StateTransition {
  return steps[index] as StateTransition;
}
