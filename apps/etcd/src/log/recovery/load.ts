import { LogError, type StateMachine } from "../api.ts";
import { type Changes, type Segment, entryCodec, segmentCodec } from "../format.ts";
import type { Storage } from "../storage.ts";
import type { Plan } from "./plan.ts";

/** The contents of a checkpoint, in order: stored segments, and changes that need new ones. */
export type CheckpointParts = readonly (Segment | Changes[])[];

/** Carries out a plan on a new machine, without changing the log. */
export async function loadSalvage<Machine extends StateMachine<unknown>>(
  storage: Storage,
  { steps }: Plan,
  machine: Machine,
): Promise<{ readonly machine: Machine; readonly parts: CheckpointParts }> {
  const parts: (Segment | Changes[])[] = [];
  const addUnsaved = (changes: Changes): void => {
    const last = parts.at(-1);
    if (Array.isArray(last)) last.push(changes);
    else parts.push([changes]);
  };
  for (const [index, step] of steps.entries()) {
    if (typeof step === "number") {
      const records: Uint8Array[] = [];
      for (const command of await readCommands(storage, step))
        machine.apply(command, step, false, (record) => void records.push(record));
      addUnsaved({ position: step, records });
      continue;
    }
    const previous = steps[index - 1] ?? 0;
    const stored = await readChanges(storage, step);
    const missed = stored.filter(
      ({ position }) => position > (typeof previous === "number" ? previous : previous.last),
    );
    for (const { records } of missed) for (const record of records) machine.restore(record);
    if (missed.length === stored.length) parts.push(step);
    else for (const changes of missed) addUnsaved(changes);
  }
  return { machine, parts };
}

/** Reads an entry that a survey has found. */
export async function readCommands(storage: Storage, position: number): Promise<readonly Uint8Array[]> {
  const encoded = await storage.readEntry(position);
  if (encoded === undefined || encoded === "trimmed") throw missingError(`entry ${position}`);
  return entryCodec.decode(encoded).batches.flatMap(({ commands }) => commands);
}

/** Reads a segment that a survey has found. */
export async function readChanges(storage: Storage, segment: Segment): Promise<readonly Changes[]> {
  const blob = await storage.readBlob(segment);
  if (blob === undefined) throw missingError(segment.key);
  return segmentCodec.decode(blob);
}

function missingError(name: string): LogError {
  return new LogError("format", "not-applied", `${name} was deleted during the recovery of the log`);
}
