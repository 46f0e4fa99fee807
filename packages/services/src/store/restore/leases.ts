import type { StagedRegisters } from "@quorate/replica/internal";
import { decodeJson } from "../base/commands.ts";
import { parseTtlTag } from "../kv/ttl-tag.ts";
import {
  type Lease,
  type Lock,
  type QueueEntry,
  encodeContent,
  leasePrefix,
  lockPrefix,
  parseLease,
  parseLock,
} from "../leases/content.ts";
import { isLive } from "../locks/lock-register.ts";
import { type Page, pagePrefix, queueLength, withPagesLoaded } from "../locks/queue-pages.ts";
import { keyPrefix } from "../kv/list.ts";
import type { RepairReport } from "./report.ts";

/** A lease can list a megabyte of key names. */
const leasesPerRead = 64;

/** Drops the keys that no lease would ever delete. A lease may list keys that do not exist, so it needs no repair. */
export async function repairLeasedKeys(registers: StagedRegisters, report: RepairReport): Promise<void> {
  for await (const page of registers.scan(keyPrefix)) {
    const leased = page.filter(({ tag }) => tag !== undefined && parseTtlTag(tag) === undefined);
    const byLease = [...Map.groupBy(leased, ({ tag }) => leasePrefix + tag)];
    while (byLease.length > 0) {
      const groups = byLease.splice(0, leasesPerRead);
      const leases = await registers.getAll(groups.map(([register]) => register));
      const orphans = groups.flatMap(([, entries], at) => {
        const attached = new Set(leases[at] && parseLease(leases[at]).registers);
        return entries.filter(({ key }) => !attached.has(key));
      });
      for (const { key } of orphans) {
        await registers.delete(key);
        report.add("drop keys whose lease is missing or does not list them", key.slice(keyPrefix.length));
      }
    }
  }
}

/** Drops the queue entries whose page or lease is missing. Lock maintenance later deletes unused pages and writes new ones. */
export async function repairLocks(registers: StagedRegisters, report: RepairReport): Promise<void> {
  for await (const page of registers.scan(lockPrefix)) {
    for (const entry of page) {
      const lock = parseLock(entry);
      const places: QueueEntry[] = [];
      for (const place of await readQueue(registers, lock)) {
        if (isLive(place, await readLease(registers, place.lease))) places.push(place);
      }
      const length = queueLength(lock);
      if (places.length === length) continue;
      await registers.put(entry.key, encodeContent({ ...lock, places, pages: undefined }));
      const kind = "drop lock holders and waiters whose lease or queue page is missing";
      report.add(kind, entry.key.slice(lockPrefix.length), `${length - places.length} of ${length}`);
    }
  }
}

async function readQueue(registers: StagedRegisters, lock: Lock): Promise<readonly QueueEntry[]> {
  const pages: Record<string, readonly QueueEntry[]> = {};
  for (const { id } of lock.pages ?? []) {
    const page = await registers.get(pagePrefix + id);
    pages[id] = page === undefined ? [] : decodeJson<Page>(page.payload).places;
  }
  return withPagesLoaded(lock, Object.keys(pages), pages).places;
}

async function readLease(registers: StagedRegisters, id: string): Promise<Lease | undefined> {
  const entry = await registers.get(leasePrefix + id);
  return entry && parseLease(entry);
}
