import type { Ballot, ProposerId, Register } from "@quorate/synod";
import type { Current } from "../api/change.ts";
import type { IndexItem, Indexer } from "../api/local-index.ts";
import {
  decodeContent,
  decodePosition,
  hasTag,
  hasTransactionState,
  isTombstone,
  currentIgnoringLock,
} from "../encoding/envelope.ts";
import { isReserved } from "../encoding/keys.ts";

/** Change it whenever the replica's own entries or the format of the records change. */
export const indexFormat = 2;

/** The replica's own queues. */
export const replicaQueues = {
  /** Deleted keys, roughly in the order of their deletion. The data is the accepted ballot. */
  tombstones: ".deleted",
  /** Registers without a value. The data is the promised ballot. */
  promises: ".promised",
  /** Registers with a lock or a commit record. The data is the id of the oldest transaction. */
  transactions: ".locked",
} as const;

const none: readonly IndexItem[] = [];

/** Returns all index entries of a register. */
export function itemsOfRegister(
  indexer: Indexer | undefined,
  key: string,
  register: Register | undefined,
): readonly IndexItem[] {
  if (register === undefined || isReserved(key)) return none;
  const { value, promised, accepted } = register;
  if (value === undefined) return [{ queue: replicaQueues.promises, data: encodeBallot(promised) }];
  let items = none;
  try {
    if (isTombstone(value)) {
      const order = decodePosition(value).ballot.counter;
      return [{ queue: replicaQueues.tombstones, order, data: encodeBallot(accepted) }];
    }
    const state = hasTransactionState(value) ? decodeContent(value).transactionState : undefined;
    // A commit record is older than a lock on the same register.
    if (state !== undefined)
      items = [{ queue: replicaQueues.transactions, data: (state.commitRecord ?? state.lock)?.transaction }];
    if (indexer?.selects(key, hasTag(value)) !== true) return items;
    const current = indexedContentOf(register);
    const added = current === undefined ? none : indexer.itemsOf(key, current);
    return items === none && added.every(isEncodable) ? added : items.concat(added.filter(isEncodable));
  } catch {
    // A read of the key reports a malformed value. Throwing here would stop every voter, at every start.
    return items;
  }
}

/** An indexer may copy fields from a malformed value without checking their types. */
function isEncodable({ queue, group = "", order = 0, id = "", data = "" }: IndexItem): boolean {
  return typeof order === "number" && isText(queue) && isText(group) && isText(id) && isText(data);
}

function isText(field: unknown): boolean {
  return typeof field === "string";
}

/** Returns the content by which a register is indexed. Undefined if it is absent, deleted or malformed. */
export function indexedContentOf(register: Register | undefined): Current | undefined {
  return currentIgnoringLock(register?.value);
}

function encodeBallot({ epoch, counter, proposer }: Ballot): string {
  return JSON.stringify([epoch, counter, proposer]);
}

/** Decodes the data of a tombstone's or a promise's entry. */
export function decodeBallot(data: string): Ballot {
  const [epoch, counter, proposer] = JSON.parse(data) as [number, number, ProposerId];
  return { epoch, counter, proposer };
}
