import type { CallOptions } from "@quorate/client";
import {
  type AnyMachine,
  type Json,
  type Rejection,
  type TransitionRun,
  actorWorkIn,
  migrated,
  replayTransition,
  runTransition,
  versionOf,
} from "@quorate/machine";
import type { ResultThunk, BatchItem } from "./batches.ts";
import type { Registers } from "./claim.ts";
import { reasonAndOutcomeOf, createError } from "./error.ts";
import { type Journal, keyPrefixOf, randomBatchId } from "./journal.ts";
import type { Deadline } from "./deadline.ts";

/**
 * An event in the log of a state machine: a transition that changed the state, with the input that its `apply`
 * received.
 */
export interface Transition {
  readonly transition: string;
  readonly input?: Json;
}

/** A transition to run, or a read of the state if `step` is undefined. */
export interface Command extends BatchItem {
  readonly step: Transition | undefined;
}

/** The JSON state after all batches before `next`. `version` is the number of events in those batches. */
export interface ReplayState {
  readonly state: string;
  readonly version: number;
  readonly next: number;
  /** The id of the batch before `next`, if it is known. */
  readonly lastId?: string | undefined;
}

/** The output of a command, and the state after it. */
export interface CommandResult extends Pick<ReplayState, "state" | "version"> {
  readonly output: string;
}

/** The result of running commands on the cached state, before it is committed. */
interface Evaluation {
  readonly after: ReplayState;
  readonly events: readonly string[];
  readonly results: readonly ResultThunk<CommandResult>[];
}

interface Snapshot extends Omit<ReplayState, "state"> {
  readonly state: Json;
  /** The version of the machine that wrote the state. A stored snapshot may lack it. */
  readonly machineVersion?: number;
}

/** Derives the state of one instance by replaying its log on top of a snapshot or the initial state. */
export class Fold {
  private readonly client: Registers;
  private readonly definition: AnyMachine;
  private readonly id: string;
  private readonly journal: Journal;
  private readonly snapshotKey: string;
  /** The machine version to assume for a snapshot that does not record one. Undefined if it is not known. */
  private readonly legacySnapshotVersion: number | undefined;
  private cached: ReplayState | undefined;

  constructor(
    client: Registers,
    definition: AnyMachine,
    id: string,
    journal: Journal,
    legacySnapshotVersion: number | undefined,
  ) {
    this.legacySnapshotVersion = legacySnapshotVersion ?? (versionOf(definition) === 1 ? 1 : undefined);
    this.client = client;
    this.definition = definition;
    this.id = id;
    this.journal = journal;
    this.snapshotKey = `${keyPrefixOf(journal.name)}snapshot`;
  }

  /** Runs the commands, and retries on the new state whenever another writer appends first. */
  async run(commands: readonly Command[], deadline: Deadline): Promise<Evaluation> {
    for (let isCurrent = false; ; isCurrent = true) {
      const cached = this.cached;
      if (cached !== undefined) {
        const evaluation = this.evaluateCommands(cached, commands);
        // If the commands produce no events, no write confirms that the cached state is current, so their results are
        // valid only after catching up with the log.
        if (evaluation.events.length === 0 && isCurrent) return evaluation;
        const header = { id: randomBatchId(), after: cached.lastId, machineVersion: versionOf(this.definition) };
        if (
          evaluation.events.length > 0 &&
          (await this.journal.tryWriteBatch(cached.next, evaluation.events, deadline, header)) === "placed"
        ) {
          this.cached = { ...evaluation.after, lastId: header.id };
          return evaluation;
        }
      }
      await this.catchUp(deadline);
    }
  }

  /**
   * Stores the cached state as the snapshot, unless a newer one exists. Resolves with the first batch after the
   * snapshot.
   */
  async saveSnapshot(options: CallOptions): Promise<number> {
    const { state, ...position } = this.cached ?? this.initialState();
    const mine = { ...position, machineVersion: versionOf(this.definition), state: JSON.parse(state) as Json };
    const pickNewerSnapshot = (old: Snapshot = mine): Snapshot => (old.next > mine.next ? old : mine);
    const { value } = await this.client.update<Snapshot>(this.snapshotKey, pickNewerSnapshot, options);
    return value.next;
  }

  /** Resolves with the first batch after the stored snapshot. */
  async readSnapshotEnd(options: CallOptions): Promise<number> {
    const entry = await this.client.get(this.snapshotKey, options);
    return entry === undefined ? 0 : (JSON.parse(new TextDecoder().decode(entry.value)) as Snapshot).next;
  }

  private evaluateCommands(cached: ReplayState, commands: readonly Command[]): Evaluation {
    let { state, version } = cached;
    const events: string[] = [];
    const results = commands.map(({ step }): ResultThunk<CommandResult> => {
      if (step === undefined) return constantResult({ state, version, output: "null" });
      const result = rejectPendingWork(this.applyTransition(state, step));
      if (result.kind === "rejected") {
        return () => {
          throw rejectionError(`${this.definition.name}.${step.transition}`, result);
        };
      }
      if (result.state !== undefined) {
        state = result.state;
        version++;
        events.push(JSON.stringify(step));
      }
      return constantResult({ state, version, output: result.output });
    });
    return { after: { state, version, next: cached.next + 1 }, events, results };
  }

  /** Replays the batches after the cached state. */
  private async catchUp(deadline: Deadline): Promise<void> {
    let cached = this.cached ?? (await this.loadSnapshot(deadline));
    for (;;) {
      try {
        const batches = this.journal.readBatches(cached.next, deadline.remainingOptions());
        for await (const { number, id, events, machineVersion = 1 } of batches) {
          this.rejectNewerVersion(machineVersion);
          let { state, version } = cached;
          for (const event of events) state = this.replayEvent(state, event as unknown as Transition, ++version);
          cached = { state, version, next: number + 1, lastId: id };
        }
        this.cached = cached;
        return;
      } catch (error) {
        if (reasonAndOutcomeOf(error).reason !== "LOG_TRIMMED") throw error;
        // A log is trimmed only up to a snapshot, so a newer snapshot should exist.
        const later = await this.loadSnapshot(deadline);
        if (later.next <= cached.next) throw error;
        cached = later;
      }
    }
  }

  /** Replays an event that the machine accepted earlier, and returns the new state. */
  private replayEvent(state: string, event: Transition, version: number): string {
    const { name, transitions } = this.definition;
    const isKnown = Object.hasOwn(transitions, event.transition);
    const result = isKnown ? this.applyTransition(state, event, replayTransition) : undefined;
    if (result?.kind === "applied") return result.state ?? state;
    const what = `state machine ${name} cannot replay event ${version} of its log (transition ${event.transition})`;
    throw createError("TRANSITION_FAILED", `${what}: ${result?.message ?? "the transition is no longer defined"}`);
  }

  private applyTransition(
    state: string,
    { transition, input }: Transition,
    run: typeof replayTransition = runTransition,
  ): TransitionRun {
    return run(this.definition, transition, state, input === undefined ? undefined : JSON.stringify(input), {
      id: this.id,
    });
  }

  /** The stored snapshot, migrated to this version of the machine; the initial state if there is no usable one. */
  private async loadSnapshot(deadline: Deadline): Promise<ReplayState> {
    const entry = await this.client.get(this.snapshotKey, deadline.remainingOptions());
    if (entry === undefined) return this.initialState();
    const stored = JSON.parse(new TextDecoder().decode(entry.value)) as Snapshot;
    const { state, version, next, lastId, machineVersion: known = this.legacySnapshotVersion } = stored;
    // A complete log does not need a snapshot that has no machine version. With a trimmed log there is no other
    // state, so it is read without migration.
    if (known === undefined && (await this.journal.readBounds(deadline.remainingOptions())).begin === 0)
      return this.initialState();
    const machineVersion = known ?? versionOf(this.definition);
    this.rejectNewerVersion(machineVersion);
    const result = migrated(this.definition, JSON.stringify(state), machineVersion);
    if (result.kind === "rejected") throw rejectionError(`${this.definition.name}.migrate`, result);
    return { state: result.state, version, next, lastId };
  }

  /** Older code must not interpret, or write on top of, what a newer version of the machine stored (R30). */
  private rejectNewerVersion(written: number): void {
    const here = versionOf(this.definition);
    if (written <= here) return;
    const message = `version ${written} of the machine wrote ${this.journal.name}, but this process runs version ${here}`;
    throw createError("MACHINE_OUTDATED", message, { metadata: { machine: this.definition.name } });
  }

  private initialState(): ReplayState {
    return { version: 0, next: 0, state: JSON.stringify(this.definition.initial) };
  }
}

/**
 * Rejects a transition that sets an alarm, sends a message, starts an effect or deletes its instance: no node knows the
 * machine, so none of these would happen. Events that are already in the log are replayed without this check.
 */
function rejectPendingWork(result: TransitionRun): TransitionRun {
  if (result.kind === "rejected") return result;
  const [alarm] = Object.entries(result.alarms ?? {}).find(([, set]) => set !== null) ?? [];
  const work = actorWorkIn(result);
  if (alarm === undefined && work === undefined) return result;
  const problem =
    alarm === undefined
      ? `it ${work}, but logMachine does not support messages, effects or deletion`
      : `it sets the alarm ${JSON.stringify(alarm)}, but logMachine does not support alarms`;
  return { kind: "rejected", message: `${problem}; use client.machine`, isMistake: true };
}

function constantResult(done: CommandResult): ResultThunk<CommandResult> {
  return () => done;
}

/** Creates the same errors that a node returns for a rejected or failed transition. */
function rejectionError(location: string, { message, code, details, isMistake }: Rejection): Error {
  if (isMistake === true) return createError("TRANSITION_FAILED", `${location} failed: ${message}`);
  const refusal = code === undefined ? undefined : { code, details };
  return createError("REJECTED_BY_TRANSITION", message, { refusal });
}
