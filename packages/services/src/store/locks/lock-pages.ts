import type { Replica } from "@quorate/replica";
import { decodeJson, encodeJson } from "../base/commands.ts";
import { type Lock, type QueueEntry, parseLock, timePrefix } from "../leases/content.ts";
import { type Pages, withPagesLoaded } from "./queue-pages.ts";

// The registers that hold the pages of long wait queues. A page is written before its lock lists it, is never modified, and
// is deleted only when its lock can never list it again (R73).

export const pagePrefix: string = `${timePrefix}lock-page/`;

/** The stored form of a page. */
export interface Page {
  /** The register of the lock. */
  readonly lock: string;
  /** The lock's generation for which the page was written. See {@link Lock.generation}. */
  readonly generation: number;
  /** The fencing tokens are relative to that of the first entry. */
  readonly places: readonly QueueEntry[];
}

export async function writePage(replica: Replica, id: string, page: Page, deadline: number): Promise<void> {
  const payload = encodeJson(page);
  await replica.change(pagePrefix + id, () => ({ kind: "write", payload, output: undefined }), deadline);
}

export async function deletePage(replica: Replica, id: string, deadline: number): Promise<void> {
  await replica.change(pagePrefix + id, () => ({ kind: "delete", output: undefined }), deadline);
}

export async function readPage(replica: Replica, id: string, deadline: number): Promise<Page | undefined> {
  const current = await replica.read(pagePrefix + id, deadline);
  return current && decodeJson<Page>(current.payload);
}

/** Reads pages that a lock has listed. A deleted page reads as empty, which is harmless because the lock no longer lists it. */
export async function readPages(replica: Replica, ids: readonly string[], deadline: number): Promise<Pages> {
  const read = ids.map(async (id) => [id, (await readPage(replica, id, deadline))?.places ?? []] as const);
  return Object.fromEntries(await Promise.all(read));
}

/** The whole wait queue, as of `lock` or a later state of its register. */
export async function readFullQueue(
  replica: Replica,
  register: string,
  lock: Lock,
  deadline: number,
): Promise<readonly QueueEntry[]> {
  const ids = lock.pages?.map(({ id }) => id) ?? [];
  const pages = await readPages(replica, ids, deadline);
  if (ids.some((id) => pages[id]?.length === 0)) {
    const later = parseLock(await replica.read(register, deadline));
    const hasMoved = ids.some((id) => later.pages?.some((page) => page.id === id) !== true);
    if (hasMoved) return await readFullQueue(replica, register, later, deadline);
  }
  return withPagesLoaded(lock, ids, pages).places;
}
