import { messageOf } from "@quorate/primitives";
import { LogError, type StateMachine } from "./api.ts";
import { type Changes, type Peer, digestOf, entryCodec, totalBytes } from "./format.ts";

export interface StateObserver<Result> {
  /** Whether this gateway needs the results of a batch. */
  isLocal(batchId: string): boolean;
  onApplied(batchId: string, results: readonly Result[]): void;
  /** The state has moved past entries whose batches are not known. */
  onSkipped(): void;
  onChange(): void;
}

interface RecentEntry {
  readonly encoded: Uint8Array;
  readonly batchIds: readonly string[];
}

/** The limits of the recent entries, which are kept for other gateways. */
interface RecentLimits {
  readonly entries: number;
  readonly bytes: number;
}

/** A gateway's state machine and what it remembers of the log. It holds only committed entries, and does no I/O. */
export class LocalState<Machine extends StateMachine<Result>, Result> {
  machine: Machine;
  position = 0;
  /** The digest of the entry at `position`, or 0 if it is unknown. */
  digest = 0;
  /** The gateway that wrote the last entry. */
  writer: Peer | undefined;
  /** The entry that named `writer`. Checkpoints name none. */
  writerPosition = 0;
  checkpointPosition = 0;
  /** The changes after `checkpointPosition`. Every gateway keeps them, because any may write the next checkpoint. */
  unsaved: Changes[] = [];
  unsavedBytes = 0;
  readonly #observer: StateObserver<Result>;
  readonly #limits: RecentLimits;
  #recent: RecentEntry[] = [];
  #recentBytes = 0;
  #failure: LogError | undefined;

  constructor(machine: Machine, limits: RecentLimits, observer: StateObserver<Result>) {
    this.machine = machine;
    this.#limits = limits;
    this.#observer = observer;
  }

  /** Applies a committed entry if it is the next one. The same entry can arrive from the ring and from a peer. */
  apply(position: number, encoded: Uint8Array): void {
    if (position !== this.position + 1) return;
    const { writer, checkpointPosition, batches } = entryCodec.decode(encoded);
    const records: Uint8Array[] = [];
    const emit = (record: Uint8Array): void => void records.push(record);
    for (const { id, commands } of batches) {
      const isLocal = this.#observer.isLocal(id);
      const results = this.change(() =>
        commands.map((command) => this.machine.apply(command, position, isLocal, emit)),
      );
      this.#observer.onApplied(id, results);
    }
    this.position = position;
    this.writer = writer;
    this.writerPosition = position;
    this.noteCheckpoint(checkpointPosition);
    if (position > this.checkpointPosition) {
      this.unsaved.push({ position, records });
      this.unsavedBytes += totalBytes(records);
    }
    const batchIds = batches.map(({ id }) => id);
    this.digest = digestOf(batchIds);
    this.#remember({ encoded, batchIds });
    this.#observer.onChange();
  }

  /** Changes a machine. If that throws, as when memory runs out, its state is partial, so nothing may build on it. */
  change<Value>(act: () => Value): Value {
    this.requireIntact();
    try {
      return act();
    } catch (error) {
      this.#failure = new LogError("format", "unknown", `the log could not be applied: ${messageOf(error)}`, error);
      throw this.#failure;
    }
  }

  requireIntact(): void {
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Adopts a machine that was restored to `position` from a checkpoint, unless the state is already that far. */
  skipTo(position: number, machine: Machine, digest = 0): void {
    if (position === this.position) this.digest ||= digest;
    if (position <= this.position) return;
    this.machine = machine;
    this.position = position;
    this.digest = digest;
    this.#recent = [];
    this.#recentBytes = 0;
    this.noteCheckpoint(position);
    this.#observer.onSkipped();
    this.#observer.onChange();
  }

  noteCheckpoint(position: number): void {
    if (position <= this.checkpointPosition) return;
    this.checkpointPosition = position;
    this.unsaved = this.unsaved.filter((changes) => changes.position > position);
    this.unsavedBytes = this.unsaved.reduce((sum, { records }) => sum + totalBytes(records), 0);
  }

  /** Returns all applied entries after a position, or undefined if some are no longer in memory. */
  entriesAfter(position: number): readonly RecentEntry[] | undefined {
    const start = this.#recent.length - (this.position - position);
    return start < 0 ? undefined : this.#recent.slice(start);
  }

  /** Whether the batch is in one of the entries that are still in memory. */
  hasRecentBatch(id: string): boolean {
    return this.#recent.some(({ batchIds }) => batchIds.includes(id));
  }

  #remember(entry: RecentEntry): void {
    this.#recent.push(entry);
    this.#recentBytes += entry.encoded.length;
    while (this.#recent.length > this.#limits.entries || this.#recentBytes > this.#limits.bytes) {
      this.#recentBytes -= (this.#recent.shift() as RecentEntry).encoded.length;
    }
  }
}

/** The state, for code that does not depend on the type of the machine. */
export type AnyState = LocalState<StateMachine<unknown>, unknown>;
