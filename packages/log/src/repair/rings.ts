import { type RingSlot, encodeReservedSlot, parseRingSlot } from "./format.ts";
import type { RepairReport, RescuedKeys } from "./rescued-keys.ts";

/**
 * Empties the positions after the first gap of each ring. Its program would take the gap for the end,
 * and later find the old values after its new ones.
 */
export async function repairRings(
  keys: RescuedKeys,
  report: RepairReport,
  keepsRing: (prefix: string) => boolean,
): Promise<void> {
  // Other rings can sort between the keys of a ring, if their prefixes extend its own.
  let visited: readonly string[] = [];
  for await (const page of keys.scan("")) {
    for (const { key, payload } of page) {
      const slot = parseRingSlot(key, payload);
      if (slot === undefined || visited.includes(slot.prefix) || keepsRing(slot.prefix)) continue;
      visited = [...visited.filter((prefix) => key.startsWith(prefix)), slot.prefix];
      await truncateRing(keys, slot, report);
    }
  }
}

async function truncateRing(keys: RescuedKeys, ring: RingSlot, report: RepairReport): Promise<void> {
  const { prefix, size } = ring;
  const unwritten = await readUnwrittenPositions(keys, ring);
  if (unwritten === undefined) return;
  let end = Number.POSITIVE_INFINITY;
  for (let index = 0; index < size; index++) end = Math.min(end, unwritten.get(index) ?? (index === 0 ? size : index));
  const ahead = [...unwritten.values()].filter((position) => position >= end + size);
  if (ahead.length === 0) return;
  if (unwritten.size === 1) {
    // One value is too little evidence to overwrite it.
    const key = `${prefix}${ring.position % size}`;
    return report.add("keep keys that may be the only remaining register of a ring (if so, delete them)", key);
  }
  for (const position of ahead) {
    await keys.put(`${prefix}${position % size}`, encodeReservedSlot(end + ((position - end) % size), size));
  }
  report.add("truncate rings that have gaps", prefix, `registers emptied: ${ahead.length}; next position: ${end}`);
}

/**
 * Returns the first unwritten position of each surviving register, by index. Other binary values can resemble a
 * register of a ring, so the result is undefined unless all numbered keys of the prefix agree.
 */
async function readUnwrittenPositions(
  keys: RescuedKeys,
  { prefix, size }: RingSlot,
): Promise<ReadonlyMap<number, number> | undefined> {
  const unwritten = new Map<number, number>();
  for await (const page of keys.scan(prefix)) {
    for (const { key, payload, tag } of page) {
      const index = key.slice(prefix.length);
      const slot = parseRingSlot(key, payload);
      if (!/^(0|[1-9]\d*)$/.test(index) || (slot !== undefined && Number(index) >= size)) continue;
      if (slot?.prefix !== prefix || slot.size !== size || tag !== undefined) return undefined;
      unwritten.set(Number(index), slot.isWritten ? slot.position + size : slot.position);
    }
  }
  return unwritten;
}
