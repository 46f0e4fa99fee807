import type { Manifest, Segment } from "../format.ts";
import { splitIntoSegments } from "../segments.ts";
import type { Storage } from "../storage.ts";
import type { CheckpointParts } from "./load.ts";
import { type Survey, hasHoleInCheckpoint, isIntact, surveyLog } from "./survey.ts";

/** Chooses the state of a damaged log, which continues after `position`. If it rejects, nothing is changed. */
type Salvage = (survey: Survey, position: number) => Promise<CheckpointParts>;

/**
 * Makes a log that may come from a rescue safe to open (E10). One compare-and-set of the manifest decides its state, so
 * any number of gateways may run this, and may stop anywhere. `wasUsed` means that an empty log is damaged too.
 */
export async function repairLog(storage: Storage, wasUsed: boolean, salvage: Salvage): Promise<void> {
  const survey = await surveyLog(storage);
  const isDamaged = !isIntact(survey) || (wasUsed && survey.end === 0);
  // Another manifest means that the log is in use, or that another gateway has repaired it.
  const isCurrent = async () => (await storage.readManifest()).expected.revision === survey.expected.revision;
  if (isDamaged && (await isCurrent())) {
    await replaceCheckpoint(storage, survey, salvage).catch(async (error: unknown) => {
      if (await isCurrent()) throw error;
    });
  }
  const repaired = isDamaged ? await surveyLog(storage) : survey;
  if (!hasHoleInCheckpoint(repaired)) return;
  const { manifest } = repaired;
  await storage.discardEntries(manifest);
  await storage.copyManifest(manifest);
  await storage.collectGarbage(manifest, manifest.position);
}

async function replaceCheckpoint(storage: Storage, survey: Survey, salvage: Salvage): Promise<void> {
  const { ringSize, segmentBytes } = storage.sizes;
  // With a further lap, a concurrent survey cannot take the emptied registers for the end of the old log.
  const position = survey.end + ringSize;
  const generation = Math.max(...survey.manifests.map((each) => each.generation)) + 1;
  const segments: Segment[] = [];
  for (const part of await salvage(survey, position)) {
    if (!Array.isArray(part)) segments.push(part);
    else
      for (const changes of splitIntoSegments(part, segmentBytes))
        segments.push(await storage.writeSegment(generation, changes));
  }
  // It counts as swept, so that a later rescue does not combine it with the entries that were dropped.
  const manifest: Manifest = { generation, position, sweptThrough: position, segments };
  await storage.writeManifest(manifest, survey.expected);
}
