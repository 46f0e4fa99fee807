import { assertCount } from "@quorate/primitives";
import type { StoreBatch } from "@quorate/synod/store";
import type { SpaceReclaimer } from "./disk-space/reclaim.ts";
import type { Change } from "./leveldb/database.ts";
import { indexGuards } from "./records/page.ts";
import { type RecordCodec, encodeFormat, formatKey, kinds, batchRecordKey, encodeTextKey } from "./records/record.ts";
import type { DiskReserve } from "./disk-space/reserve.ts";

export interface EncodedBatch {
  readonly changes: readonly Change[];
  readonly bytes: number;
}

export interface BatchContext {
  readonly codec: RecordCodec;
  /** Whether this process has written the {@link indexGuards}. */
  readonly hasIndexGuards: boolean;
  readonly reserve: Pick<DiskReserve, "spaceState">;
  readonly reclaimer: Pick<SpaceReclaimer, "recordGarbage">;
}

/** Encodes a batch as database changes. Throws before any state changes if something cannot be encoded. */
export function encodeBatch(
  { codec, reserve, reclaimer, hasIndexGuards }: BatchContext,
  sequence: number,
  batch: StoreBatch,
): EncodedBatch {
  const { registers, meta, counter, registersTotal, level, isUnfinished } = batch;
  assertCount("counter", counter, 0);
  assertCount("registersTotal", registersTotal, 0);
  const changes: Change[] = [];
  for (const [name, register] of registers) {
    const key = encodeTextKey(kinds.register, name);
    changes.push([key, register && codec.encodeRegister(key, register)]);
  }
  const isLowOnSpace = reserve.spaceState !== "ample";
  if (isLowOnSpace) for (const [key] of changes) reclaimer.recordGarbage(key);
  for (const change of encodeMeta(codec, meta)) changes.push(change);
  for (const [name, value] of batch.index ?? []) {
    const key = encodeTextKey(kinds.index, name);
    changes.push([key, value === undefined ? undefined : codec.encodeIndexRecord(key, value)]);
    if (isLowOnSpace && value === undefined) reclaimer.recordGarbage(key);
  }
  if (batch.index !== undefined && !hasIndexGuards)
    for (const key of indexGuards) changes.push([key, codec.encodeIndexRecord(key, "")]);
  if (level !== undefined || isUnfinished !== undefined) {
    const format = { binding: codec.binding, erasing: isUnfinished === true, level: level ?? 1 };
    assertCount("level", format.level, 1);
    changes.push([formatKey, encodeFormat(format)]);
  }
  const ring = batchRecordKey(sequence);
  changes.push([ring, codec.encodeBatchRecord({ sequence, registers: registersTotal, counter })]);
  return { changes, bytes: changes.reduce((sum, [key, record]) => sum + key.length + (record?.length ?? 0), 0) };
}

export function encodeMeta(codec: RecordCodec, meta: StoreBatch["meta"]): readonly Change[] {
  return meta.map(([name, value]) => {
    const key = encodeTextKey(kinds.meta, name);
    return [key, value && codec.encodeMeta(key, value)];
  });
}
