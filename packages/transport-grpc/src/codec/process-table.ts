import { DecodeError } from "@quorate/protos/contract";
import type { ProposerId } from "@quorate/replica";

/** Process IDs are long and few, so messages refer to them by a 1-based index into the frame's table. */
export class ProcessTable {
  readonly ids: string[] = [];
  readonly #positions = new Map<string, number>([["", 0]]);
  #lastId = "";
  #lastPosition = 0;

  position(id: string): number {
    // Most messages in a frame refer to the same process.
    if (id === this.#lastId) return this.#lastPosition;
    const position = this.#positions.get(id) ?? this.ids.push(id);
    this.#positions.set(id, position);
    this.#lastId = id;
    this.#lastPosition = position;
    return position;
  }
}

/** A frame's table of process ids. Index 0 is the empty id. */
export type Processes = readonly string[];

/** Returns the process id at an index of the frame's table. Throws if the index is out of range. */
export function processAt(position: number, processes: Processes): ProposerId {
  const process = processes[position];
  if (process !== undefined) return process as ProposerId;
  throw new DecodeError(
    `a peer message refers to proposer index ${position}, but the highest index in its frame is ${processes.length - 1}`,
  );
}
