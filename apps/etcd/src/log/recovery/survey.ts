import type { ExpectedEntry } from "@quorate/client";
import { Semaphore, mapConcurrently } from "@quorate/primitives";
import { type Manifest, digestOf, entryCodec, isBlob } from "../format.ts";
import type { Slot, Storage } from "../storage.ts";

const concurrentEntries = 16;

/** An entry without its commands. */
interface EntrySummary {
  readonly position: number;
  readonly checkpointPosition: number;
  readonly previousDigest: number | undefined;
  readonly batchIds: readonly string[];
}

/** What the registers of a log hold. After a rescue, each can be from a different time. */
export interface Survey {
  readonly manifest: Manifest;
  readonly expected: ExpectedEntry;
  /** `manifest`, and the copies of any generation. */
  readonly manifests: readonly Manifest[];
  /** The keys of their segments that are stored in full. */
  readonly storedSegments: ReadonlySet<string>;
  /** The registers of the positions after that of `manifest`, in order. */
  readonly slots: readonly Slot[];
  /** The positions whose entry is known to have lost to another. */
  readonly losers: ReadonlySet<number>;
  /** The positions of the other readable entries. */
  readonly entries: ReadonlySet<number>;
  /** The last position that is known to have been in a checkpoint. */
  readonly checkpointEnd: number;
  /** The last position that is known to have been written. */
  readonly end: number;
}

/** Changes nothing. A log that is in use appears intact, unless its manifest changes meanwhile (E10). */
export async function surveyLog(storage: Storage): Promise<Survey> {
  const { manifest, expected } = await storage.readManifest();
  const [slots, copies] = await Promise.all([storage.inspectRing(manifest.position), storage.readManifestCopies()]);
  const manifests = [manifest, ...copies];
  const written = slots.filter(({ isWritten }) => isWritten).map(({ position }) => position);
  const lastWritten = Math.max(0, ...written);
  // A register may have been inspected just before its write, and the next one just after.
  const implied = slots.map((_, index) => manifest.position + 1 + index).filter((position) => position < lastWritten);
  const [summaries, storedSegments] = await Promise.all([
    readSummaries(
      storage,
      [...new Set([...written, ...implied])].toSorted((a, b) => a - b),
    ),
    storage.findStored(manifests.flatMap(({ segments }) => segments)),
  ]);
  const checkpointEnd = Math.max(
    ...manifests.map(({ position }) => position),
    ...slots.map(({ position }) => position - slots.length),
    ...summaries.map(({ checkpointPosition }) => checkpointPosition),
  );
  const [losers, end] = [findLosers(summaries, manifests), Math.max(checkpointEnd, lastWritten)];
  const entries = new Set(summaries.map(({ position }) => position).filter((position) => !losers.has(position)));
  return { manifest, expected, manifests, storedSegments, slots, losers, entries, checkpointEnd, end };
}

/** Whether the checkpoint and the entries after it are complete. */
export function isIntact({ manifest, storedSegments, entries, checkpointEnd, end }: Survey): boolean {
  if (checkpointEnd > manifest.position) return false;
  for (let position = manifest.position + 1; position <= end; position++) if (!entries.has(position)) return false;
  return manifest.segments.every(({ key }) => storedSegments.has(key));
}

/** Whether a position that the checkpoint covers appears empty or has the wrong entry. Only a rescue causes this. */
export function hasHoleInCheckpoint({ manifest, slots, losers }: Survey): boolean {
  return slots.some(({ position, isWritten }, index) => {
    const covered = manifest.position + 1 + index - slots.length;
    return covered > 0 && (position < covered || (position === covered && (!isWritten || losers.has(covered))));
  });
}

async function readSummaries(storage: Storage, positions: readonly number[]): Promise<readonly EntrySummary[]> {
  // A register limits the size of the other entries.
  const blobs = new Semaphore(1);
  const summaries = await mapConcurrently(positions, concurrentEntries, async (position) => {
    const slot = await storage.readSlot(position);
    const encoded = isBlob(slot) ? await blobs.run(() => storage.entryOf(slot)) : slot;
    if (encoded === undefined || encoded === "trimmed") return [];
    const { checkpointPosition, previousDigest, batches } = entryCodec.decode(encoded);
    return [{ position, checkpointPosition, previousDigest, batchIds: batches.map(({ id }) => id) }];
  });
  return summaries.flat();
}

/** A minority can hold an entry that was never chosen. Later values reveal it by their digests, or by repeating a batch. */
function findLosers(summaries: readonly EntrySummary[], manifests: readonly Manifest[]): ReadonlySet<number> {
  const chosen = new Map<number, number>();
  for (const { position, digest } of manifests) if (digest) chosen.set(position, digest);
  for (const { position, previousDigest } of summaries) if (previousDigest) chosen.set(position - 1, previousDigest);
  const lastUse = new Map(summaries.flatMap(({ position, batchIds }) => batchIds.map((id) => [id, position] as const)));
  const hasLost = ({ position, batchIds }: EntrySummary): boolean =>
    (chosen.has(position) && chosen.get(position) !== digestOf(batchIds)) ||
    batchIds.some((id) => lastUse.get(id) !== position);
  return new Set(summaries.filter(hasLost).map(({ position }) => position));
}
