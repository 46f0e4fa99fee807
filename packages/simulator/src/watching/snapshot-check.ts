import type { Operation } from "@quorate/linearizability";
import { type Envelope, type SecondaryUpdate, decodeEnvelope } from "@quorate/replica/internal";
import type { BackupSnapshotEntry } from "@quorate/replica";
import { formatBallot, isZeroBallot } from "@quorate/synod";
import { compareRevisions } from "../invariants/revisions-increase.ts";
import { textOf } from "../text.ts";
import type { Content } from "./model.ts";

/** A revision that a client observed, with the logical timestamps of its call and return. */
export interface ObservedRevision {
  readonly key: string;
  readonly revision: string;
  readonly call: number;
  readonly return: number;
  /** Whether the operation itself wrote this revision. */
  readonly isNew: boolean;
}

/**
 * The state of a key in a backup snapshot, after transactions are resolved as a restored cluster would resolve them.
 */
export interface SnapshotValue {
  readonly revision: string;
  readonly content: Content;
}

/**
 * Resolves the registers of a backup snapshot: writes of committed transactions are included, and undecided ones are
 * not (R23).
 */
export function resolveSnapshot(
  entries: readonly BackupSnapshotEntry[],
  wasCollected: (key: string) => boolean,
): ReadonlyMap<string, SnapshotValue> {
  const envelopes = new Map(entries.map(({ key, content }) => [key, decodeEnvelope(content)]));
  const contents = new Map<string, SnapshotValue>();
  for (const [key, envelope] of envelopes) {
    const update = committedUpdateOf(key, (each) => envelopes.get(each)?.transactionState);
    const payload = update?.write === undefined ? envelope.payload : update.write.payload;
    // A round that finds no register may write an empty one, without a revision. After garbage collection, such a
    // register represents the collected tombstone, just as a missing one does. It is not a state older than the key's
    // writes.
    if (payload === undefined && isZeroBallot(envelope.ballot) && wasCollected(key)) continue;
    const revision = `${formatBallot(envelope.ballot)}.${envelope.index}`;
    contents.set(key, { revision, content: payload && textOf(payload) });
  }
  return contents;
}

export function committedUpdateOf(
  key: string,
  stateOf: (key: string) => Envelope["transactionState"],
): SecondaryUpdate | undefined {
  const lock = stateOf(key)?.lock;
  const record = lock && stateOf(lock.primaryKey)?.commitRecord;
  return record?.transaction === lock?.transaction
    ? record?.secondaryUpdates.find((each) => each.key === key)
    : undefined;
}

/**
 * Returns the history that a snapshot taken between two timestamps must be consistent with. Operations that returned
 * before it began are included, those called after it ended are not, and those in between may be.
 */
export function historyBefore<Input, Output>(
  history: readonly Operation<Input, Output>[],
  { begun, taken }: { readonly begun: number; readonly taken: number },
): readonly Operation<Input, Output>[] {
  return history.flatMap((operation): Operation<Input, Output>[] => {
    const { output: _, return: returned, ...invocation } = operation;
    if (returned !== undefined && returned < begun) return [operation];
    return operation.call < taken ? [{ ...invocation, outcome: "unknown" }] : [];
  });
}

/**
 * Finds a causality violation (R25): the snapshot includes a write, but not one that was acknowledged before that write
 * began.
 */
export function findCausalityViolation(
  contents: ReadonlyMap<string, SnapshotValue>,
  observations: readonly ObservedRevision[],
): string | undefined {
  const isInSnapshot = ({ key, revision }: ObservedRevision): boolean => {
    const found = contents.get(key);
    return found !== undefined && compareRevisions(found.revision, revision) >= 0;
  };
  const effect = observations
    .filter((observation) => observation.isNew && isInSnapshot(observation))
    .reduce((a, b) => (b.call > a.call ? b : a), noObservation);
  const cause = observations.find(
    (observation) => observation.return < effect.call && contents.has(observation.key) && !isInSnapshot(observation),
  );
  if (cause === undefined) return undefined;
  return `the cut includes revision ${effect.revision} of ${effect.key} but not revision ${cause.revision} of ${cause.key}, which was acknowledged before it`;
}

const noObservation: ObservedRevision = { key: "", revision: "", call: -1, return: -1, isNew: false };
