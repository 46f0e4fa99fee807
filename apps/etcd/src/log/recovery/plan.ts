import { type Manifest, type Segment, emptyManifest, sweptAtOf } from "../format.ts";
import type { Survey } from "./survey.ts";

/** How to build a state from what remains of a log. */
export interface Plan {
  /** Segments, and the positions of entries, in order. A segment can overlap the steps before it. */
  readonly steps: readonly (Segment | number)[];
  readonly position: number;
}

/** Finds the latest state that can be restored exactly (E10). Its position is 0 if only the empty state can. */
export function planSalvage(survey: Survey): Plan {
  const starts = [...survey.manifests, emptyManifest].flatMap((manifest) => {
    const start = segmentsAfter(0, manifest, survey);
    return start.position >= sweptAtOf(manifest) ? [start] : [];
  });
  return starts
    .map((start) => extend(start, survey))
    .reduce((best, plan) => (plan.position > best.position ? plan : best));
}

/** Continues a plan with every remaining segment. The resulting state may never have existed. */
export function planPartialSalvage(survey: Survey, { steps, position }: Plan): Plan {
  const later = remainingSegments(survey).filter(({ last }) => last > position);
  return { steps: [...steps, ...later], position: later.at(-1)?.last ?? position };
}

/** The stored segments of all manifests, by their last position. */
export function remainingSegments({ manifests, storedSegments }: Survey): readonly Segment[] {
  const byKey = new Map(manifests.flatMap(({ segments }) => segments.map((each) => [each.key, each] as const)));
  return [...byKey.values()].filter(({ key }) => storedSegments.has(key)).toSorted((a, b) => a.last - b.last);
}

function extend(start: Plan, survey: Survey): Plan {
  const steps = [...start.steps];
  for (let { position } = start; ;) {
    const next = stepsAfter(position, survey);
    if (next === undefined) return { steps, position };
    steps.push(...next.steps);
    position = next.position;
  }
}

/** Prefers segments, because they hold only chosen entries. */
function stepsAfter(position: number, survey: Survey): Plan | undefined {
  for (const manifest of survey.manifests.filter(({ sweptThrough }) => sweptThrough <= position)) {
    const next = segmentsAfter(position, manifest, survey);
    if (next.position > position) return next;
  }
  return survey.entries.has(position + 1) ? { steps: [position + 1], position: position + 1 } : undefined;
}

/** Stops at the first missing segment. */
function segmentsAfter(position: number, manifest: Manifest, { storedSegments }: Survey): Plan {
  const later = manifest.segments.filter(({ last }) => last > position);
  const missing = later.findIndex(({ key }) => !storedSegments.has(key));
  if (missing === -1) return { steps: later, position: manifest.position };
  return { steps: later.slice(0, missing), position: later[missing - 1]?.last ?? position };
}
