import { DecodeError } from "@quorate/protos/contract";
import type { ProposerId } from "@quorate/replica";

/** Process ids are long and few: a message names one by its position in the frame's table, counted from 1. */
export class ProcessTable {
  readonly ids: string[] = [];
  readonly #positions = new Map<string, number>([["", 0]]);
  #lastId = "";
  #lastPosition = 0;

  position(id: string): number {
    // A frame is mostly about one process.
    if (id === this.#lastId) return this.#lastPosition;
    const position = this.#positions.get(id) ?? this.ids.push(id);
    this.#positions.set(id, position);
    this.#lastId = id;
    this.#lastPosition = position;
    return position;
  }
}

/** The frame's table of process ids, with the empty id in front. */
export type Processes = readonly string[];

/** The process at a position of the frame's table. */
export function processAt(position: number, processes: Processes): ProposerId {
  const process = processes[position];
  if (process !== undefined) return process as ProposerId;
  throw new DecodeError(`a message refers to process ${position}, but its frame lists only ${processes.length - 1}`);
}
