import type { StagedRegisters } from "@quorate/replica";
import { keyPrefix } from "./key-prefix.ts";
import { type RingSlot, encodeReservedSlot, parseRingSlot } from "./log-format.ts";
import type { RepairReport } from "./report.ts";

/** The etcd gateway repairs its own ring. It knows its checkpoints, and can therefore keep more. */
const gatewayRing = /^kv\/etcd\/.+\/log\/ring\/$/s;

/**
 * Empties the positions after the first gap of each ring of @quorate/log. Its program would take the gap for the end,
 * and later find the old values after its new ones.
 */
export async function repairRings(registers: StagedRegisters, report: RepairReport): Promise<void> {
  // Other rings can sort between the keys of a ring, if their prefixes extend its own.
  let visited: readonly string[] = [];
  for await (const page of registers.scan(keyPrefix)) {
    for (const { key, payload } of page) {
      const slot = parseRingSlot(key, payload);
      if (slot === undefined || visited.includes(slot.prefix) || gatewayRing.test(slot.prefix)) continue;
      visited = [...visited.filter((prefix) => key.startsWith(prefix)), slot.prefix];
      await truncateRing(registers, slot, report);
    }
  }
}

async function truncateRing(registers: StagedRegisters, ring: RingSlot, report: RepairReport): Promise<void> {
  const { prefix, size } = ring;
  const unwritten = await readUnwrittenPositions(registers, ring);
  if (unwritten === undefined) return;
  let end = Number.POSITIVE_INFINITY;
  for (let index = 0; index < size; index++) end = Math.min(end, unwritten.get(index) ?? (index === 0 ? size : index));
  const ahead = [...unwritten.values()].filter((position) => position >= end + size);
  if (ahead.length === 0) return;
  if (unwritten.size === 1) {
    // One value is too little evidence to overwrite it.
    const key = `${prefix.slice(keyPrefix.length)}${ring.position % size}`;
    return report.add("keep keys that may be the only remaining register of a ring (if so, delete them)", key);
  }
  for (const position of ahead) {
    await registers.put(`${prefix}${position % size}`, encodeReservedSlot(end + ((position - end) % size), size));
  }
  report.add(
    "truncate rings that have gaps",
    prefix.slice(keyPrefix.length),
    `registers emptied: ${ahead.length}; next position: ${end}`,
  );
}

/**
 * Returns the first unwritten position of each surviving register, by index. Other binary values can resemble a
 * register of a ring, so the result is undefined unless all numbered keys of the prefix agree.
 */
async function readUnwrittenPositions(
  registers: StagedRegisters,
  { prefix, size }: RingSlot,
): Promise<ReadonlyMap<number, number> | undefined> {
  const unwritten = new Map<number, number>();
  for await (const page of registers.scan(prefix)) {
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
