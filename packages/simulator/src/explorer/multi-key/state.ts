import type { ResponseBody } from "@quorate/replica/internal";
import { type Ballot, assert, zeroBallot } from "@quorate/synod";
import type { History } from "./history.ts";
import type { Proposer } from "./proposer.ts";
import type { Part } from "./shapes.ts";
import { type Request, type Store, epoch } from "./store.ts";

/** A request that any store may receive at any time, repeatedly or never. */
export interface Message {
  readonly request: Part<Request>;
  /** The index of the proposer that sent it. */
  readonly sender: number;
  readonly isAwaited: boolean;
  /** Each store's reply. An accept collects them even after a timeout, because it can still be chosen (R16). */
  readonly replies: readonly (Part<ResponseBody> | undefined)[] | undefined;
}

/** A state of the model of transactions in one accept. */
export interface MultiKeyState {
  readonly stores: readonly Part<Store>[];
  readonly proposers: readonly Part<Proposer>[];
  readonly messages: readonly Message[];
  readonly history: Part<History>;
}

// Only the order of ballots matters, so a new ballot may fall between any two others. Drawn counters are even and far
// apart. An odd counter directly follows its predecessor, with no room in between.
const spacing = 2 ** 24;

/** All ballots have the same proposer id, because their counters are distinct. */
export function ballotAt(counter: number): Ballot {
  return { ...zeroBallot, epoch, counter };
}

/** Returns the counter of the n-th initial ballot. */
export function initialCounter(index: number): number {
  return (index + 1) * spacing;
}

/** Returns one new counter for each position above `lowest` in the order of a state's ballots, highest first. */
export function newCounters(state: MultiKeyState, lowest: number): readonly number[] {
  const bounds = [0, ...drawnCounters(state)].filter((counter) => counter >= lowest);
  const between = (counter: number, at: number): number => {
    const gap = (bounds[at + 1] ?? counter + 2 * spacing) - counter;
    assert(gap >= 4, "the scope draws too many ballots");
    return counter + 2 * Math.floor(gap / 4);
  };
  return bounds.map(between).toReversed();
}

/** Orders messages independently of when they were sent. */
export function compareMessages({ request: a }: Message, { request: b }: Message): number {
  return a.shape - b.shape || (a.counters[0] ?? 0) - (b.counters[0] ?? 0);
}

/** Identifies a state up to the names of the stores and the values of the ballot counters. */
export function keyOf(state: MultiKeyState): readonly number[] {
  const drawn = drawnCounters(state);
  const append = (key: number[], part: Part<unknown> | undefined): void => {
    key.push(part?.shape ?? -1);
    if (part !== undefined)
      for (const counter of part.counters) key.push(2 * drawn.indexOf(counter & ~1) + (counter & 1));
  };
  const key = [state.history.shape];
  for (const proposer of state.proposers) append(key, proposer);
  for (const { request, sender, isAwaited, replies } of state.messages) {
    append(key, request);
    key.push(isAwaited ? sender : replies === undefined ? -1 : -2);
  }
  const stores = state.stores.map((store, at) => {
    const storeKey: number[] = [];
    append(storeKey, store);
    for (const { replies } of state.messages) if (replies !== undefined) append(storeKey, replies[at]);
    return storeKey;
  });
  return key.concat(...stores.toSorted(compareKeys));
}

/** Returns the distinct even counters of a state, in ascending order. */
function drawnCounters({ stores, proposers, messages }: MultiKeyState): readonly number[] {
  const drawn: number[] = [];
  const add = (part: Part<unknown> | undefined): void => {
    if (part === undefined) return;
    for (const counter of part.counters) {
      const even = counter & ~1;
      if (drawn.includes(even)) continue;
      let at = drawn.length;
      for (; at > 0 && (drawn[at - 1] as number) > even; at--) drawn[at] = drawn[at - 1] as number;
      drawn[at] = even;
    }
  };
  stores.forEach(add);
  proposers.forEach(add);
  for (const { request, replies } of messages) {
    add(request);
    replies?.forEach(add);
  }
  return drawn;
}

function compareKeys(a: readonly number[], b: readonly number[]): number {
  for (let at = 0; at < a.length && at < b.length; at++)
    if (a[at] !== b[at]) return (a[at] as number) - (b[at] as number);
  return a.length - b.length;
}
