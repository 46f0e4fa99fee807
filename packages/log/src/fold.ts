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
import type { Answer, Weighed } from "./batches.ts";
import type { Registers } from "./claim.ts";
import { factsOf, failure } from "./error.ts";
import { type Journal, folderOf } from "./journal.ts";
import type { Patience } from "./deadline.ts";

/**
 * An event in the log of a state machine: a transition that changed the state, with the input that its `apply`
 * received.
 */
export interface Transition {
  readonly transition: string;
  readonly input?: Json;
}

/** A transition to run, or a read of the state if `step` is undefined. */
export interface Command extends Weighed {
  readonly step: Transition | undefined;
}

/** The JSON state after all batches before `next`. `version` is the number of events in those batches. */
export interface Moment {
  readonly state: string;
  readonly version: number;
  readonly next: number;
}

/** The output of a command, and the state after it. */
export interface Done extends Pick<Moment, "state" | "version"> {
  readonly output: string;
}

/** The result of running commands on the cached state, before it is committed. */
interface Attempt {
  readonly after: Moment;
  readonly events: readonly string[];
  readonly answers: readonly Answer<Done>[];
}

interface Snapshot extends Omit<Moment, "state"> {
  readonly state: Json;
  /** The version of the machine that wrote the state. Release 0.2.0 did not record it. */
  readonly machineVersion?: number;
}

/** Derives the state of one instance by replaying its log on top of a snapshot or the initial state. */
export class Fold {
  private readonly client: Registers;
  private readonly definition: AnyMachine;
  private readonly id: string;
  private readonly journal: Journal;
  private readonly snapshotKey: string;
  /** The machine version of a snapshot that records none; undefined if it is not known. */
  private readonly legacySnapshotVersion: number | undefined;
  private now: Moment | undefined;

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
    this.snapshotKey = `${folderOf(journal.name)}snapshot`;
  }

  /** Runs the commands, and retries on the new state whenever another writer appends first. */
  async run(commands: readonly Command[], patience: Patience): Promise<Attempt> {
    for (let isCurrent = false; ; isCurrent = true) {
      const now = this.now;
      if (now !== undefined) {
        const attempt = this.attempt(now, commands);
        // Without events there is no write to validate the results, so they count only after catching up.
        if (attempt.events.length === 0 && isCurrent) return attempt;
        const version = versionOf(this.definition);
        if (
          attempt.events.length > 0 &&
          (await this.journal.place(now.next, attempt.events, patience, version)) === "placed"
        ) {
          this.now = attempt.after;
          return attempt;
        }
      }
      await this.catchUp(patience);
    }
  }

  /**
   * Stores the cached state as the snapshot, unless a newer one exists. Resolves with the first batch after the
   * snapshot.
   */
  async save(options: CallOptions): Promise<number> {
    const { state, ...place } = this.now ?? this.initial();
    const mine = { ...place, machineVersion: versionOf(this.definition), state: JSON.parse(state) as Json };
    const later = (old: Snapshot = mine): Snapshot => (old.next > mine.next ? old : mine);
    const { value } = await this.client.update<Snapshot>(this.snapshotKey, later, options);
    return value.next;
  }

  private attempt(now: Moment, commands: readonly Command[]): Attempt {
    let { state, version } = now;
    const events: string[] = [];
    const answers = commands.map(({ step }): Answer<Done> => {
      if (step === undefined) return answerOf({ state, version, output: "null" });
      const made = withoutPendingWork(this.make(state, step));
      if (made.kind === "rejected") {
        return () => {
          throw refusalOf(`${this.definition.name}.${step.transition}`, made);
        };
      }
      if (made.state !== undefined) {
        state = made.state;
        version++;
        events.push(JSON.stringify(step));
      }
      return answerOf({ state, version, output: made.output });
    });
    return { after: { state, version, next: now.next + 1 }, events, answers };
  }

  /** Replays the batches after the cached state. */
  private async catchUp(patience: Patience): Promise<void> {
    let now = this.now ?? (await this.snapshot(patience));
    for (;;) {
      try {
        for await (const { number, events, machineVersion = 1 } of this.journal.batches(now.next, patience.left())) {
          this.requireVersion(machineVersion);
          let { state, version } = now;
          for (const event of events) state = this.again(state, event as unknown as Transition, ++version);
          now = { state, version, next: number + 1 };
        }
        this.now = now;
        return;
      } catch (error) {
        if (factsOf(error).reason !== "LOG_TRIMMED") throw error;
        // A log is trimmed only up to a snapshot, so a newer snapshot should exist.
        const later = await this.snapshot(patience);
        if (later.next <= now.next) throw error;
        now = later;
      }
    }
  }

  /** Replays an event that the machine accepted earlier, and returns the new state. */
  private again(state: string, event: Transition, version: number): string {
    const { name, transitions } = this.definition;
    const isKnown = Object.hasOwn(transitions, event.transition);
    const made = isKnown ? this.make(state, event, replayTransition) : undefined;
    if (made?.kind === "applied") return made.state ?? state;
    const what = `state machine ${name} cannot replay event ${version} of its log (transition ${event.transition})`;
    throw failure("TRANSITION_FAILED", `${what}: ${made?.message ?? "the transition is no longer defined"}`);
  }

  private make(
    state: string,
    { transition, input }: Transition,
    run: typeof replayTransition = runTransition,
  ): TransitionRun {
    return run(this.definition, transition, state, input === undefined ? undefined : JSON.stringify(input), {
      id: this.id,
    });
  }

  /** The stored snapshot, migrated to this version of the machine; the initial state if there is no usable one. */
  private async snapshot(patience: Patience): Promise<Moment> {
    const entry = await this.client.get(this.snapshotKey, patience.left());
    if (entry === undefined) return this.initial();
    const stored = JSON.parse(new TextDecoder().decode(entry.value)) as Snapshot;
    const { state, version, next, machineVersion: known = this.legacySnapshotVersion } = stored;
    // Release 0.2.0 recorded no machine version. A complete log does not need such a snapshot. With a trimmed log it is
    // read as that release read it, without migration, so that existing programs keep working.
    if (known === undefined && (await this.journal.bounds(patience.left())).begin === 0) return this.initial();
    const machineVersion = known ?? versionOf(this.definition);
    this.requireVersion(machineVersion);
    const made = migrated(this.definition, JSON.stringify(state), machineVersion);
    if (made.kind === "rejected") throw refusalOf(`${this.definition.name}.migrate`, made);
    return { state: made.state, version, next };
  }

  /** Older code must not interpret, or write on top of, what a newer version of the machine stored (R30). */
  private requireVersion(written: number): void {
    const here = versionOf(this.definition);
    if (written <= here) return;
    const message = `version ${written} of the machine wrote ${this.journal.name}, but this process runs version ${here}`;
    throw failure("MACHINE_OUTDATED", message, { metadata: { machine: this.definition.name } });
  }

  private initial(): Moment {
    return { version: 0, next: 0, state: JSON.stringify(this.definition.initial) };
  }
}

/**
 * Rejects a transition that sets an alarm, sends a message, starts an effect or deletes its instance: no node knows the
 * machine, so none of these would happen. Events that are already in the log are replayed without this check.
 */
function withoutPendingWork(made: TransitionRun): TransitionRun {
  if (made.kind === "rejected") return made;
  const [alarm] = Object.entries(made.alarms ?? {}).find(([, set]) => set !== null) ?? [];
  const work = actorWorkIn(made);
  if (alarm === undefined && work === undefined) return made;
  const problem =
    alarm === undefined
      ? `it ${work}, but logMachine does not support messages, effects or deletion`
      : `it sets the alarm ${JSON.stringify(alarm)}, but logMachine does not support alarms`;
  return { kind: "rejected", message: `${problem}; use client.machine`, isMistake: true };
}

function answerOf(done: Done): Answer<Done> {
  return () => done;
}

/** Creates the same errors that a node returns for a rejected or failed transition. */
function refusalOf(place: string, { message, code, details, isMistake }: Rejection): Error {
  if (isMistake === true) return failure("TRANSITION_FAILED", `${place} failed: ${message}`);
  const refusal = code === undefined ? undefined : { code, details };
  return failure("REJECTED_BY_TRANSITION", message, { refusal });
}
