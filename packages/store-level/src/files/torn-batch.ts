import { DecodeError } from "../records/bytes.ts";
import { batchHeaderBytes, decodeLogBatch, operationsInBatch, sequenceOfBatch } from "./log-batch.ts";
import type { Candidate } from "./log-file.ts";

/**
 * Whether a valid record behind a damaged one can be a later batch. A value can contain anything, also a log, so the
 * record may be part of a torn batch instead. `firstMax` bounds the sequence number of the log's first batch.
 */
export function mayBeLaterBatch(candidate: Candidate, firstMax: number): boolean {
  const { previous, payload, isWhole, distance, enclosing } = candidate;
  if (isWhole && payload.length < batchHeaderBytes) return false;
  const isKnown = previous !== undefined && previous.length >= batchHeaderBytes;
  const next = isKnown ? sequenceOfBatch(previous) + operationsInBatch(previous) : undefined;
  // Each operation takes at least a byte. The end of a block can cut a batch's header short.
  const begins = (batch: Buffer, skippedMax: number): boolean =>
    batch.length < batchHeaderBytes ||
    (sequenceOfBatch(batch) >= (next ?? 0) && sequenceOfBatch(batch) <= (next ?? firstMax) + skippedMax);
  if (enclosing !== undefined && begins(enclosing, 0) && lacksOperations(enclosing)) return false;
  return begins(payload, distance);
}

function lacksOperations(batch: Buffer): boolean {
  if (batch.length < batchHeaderBytes) return false;
  try {
    return decodeLogBatch(batch).length < operationsInBatch(batch);
  } catch (error) {
    if (error instanceof DecodeError) return true;
    throw error;
  }
}
