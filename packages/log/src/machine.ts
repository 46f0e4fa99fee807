import type { CallOptions, Executed, MachineState, TypedMachine } from "@quorate/client";
import { requireOnly, requireOptions } from "@quorate/client/local";
import { type AnyMachine, type Json, checkTransition } from "@quorate/machine";
import { Batcher } from "./batches.ts";
import type { Registers } from "./claim.ts";
import { createError, invalidArgument } from "./error.ts";
import { type Command, type CommandResult, Fold, type Transition } from "./fold.ts";
import { Journal } from "./journal.ts";
import { type Log, logOf } from "./log.ts";
import { positionOf } from "./position.ts";

/** Options for {@link logMachine}. */
export interface LogMachineOptions {
  /** The approximate number of events between automatic snapshots. Default: 1,000. */
  readonly snapshotEvery?: number | undefined;
  /**
   * The machine version that wrote a snapshot in which none is recorded. If the log was trimmed
   * up to such a snapshot, the default is the machine's current version: the snapshot is not migrated.
   */
  readonly legacySnapshotVersion?: number | undefined;
}

/**
 * An event-sourced state machine instance, with the same `execute` and `get` as `client.machine`. Transitions run in
 * this process, and the state is derived from the log. `version` is the number of events, and `revision` is that number
 * as a string.
 */
export interface LogMachine<Machine extends AnyMachine> extends Pick<TypedMachine<Machine>, "execute" | "get"> {
  /** The log of every transition that changed the state. A trim beyond the last snapshot first stores a new one. */
  readonly log: Log<Transition>;
  /**
   * Stores a snapshot of the state, from which other processes start their replay. Resolves with the position up to
   * which the log may be trimmed.
   */
  snapshot(options?: CallOptions): Promise<{ readonly position: number }>;
}

/** Opens the instance `id` of a state machine, stored as the log named `MACHINE/ID`. */
export function logMachine<Machine extends AnyMachine>(
  client: Registers,
  definition: Machine,
  id: string,
  settings: LogMachineOptions = {},
): LogMachine<Machine> {
  requireOnly(settings, { snapshotEvery: true, legacySnapshotVersion: true });
  const { snapshotEvery = 1_000, legacySnapshotVersion } = settings;
  if (typeof id !== "string" || id === "")
    throw new TypeError(`instance id must be a non-empty string, got ${id === "" ? '""' : typeof id}`);
  if (!(snapshotEvery >= 1)) throw new TypeError(`snapshotEvery must be at least 1, got ${String(snapshotEvery)}`);
  if (
    legacySnapshotVersion !== undefined &&
    !(Number.isSafeInteger(legacySnapshotVersion) && legacySnapshotVersion >= 1)
  ) {
    throw new TypeError(`legacySnapshotVersion must be a positive integer, got ${String(legacySnapshotVersion)}`);
  }
  const name = `${definition.name}/${id}`;
  const fold = new Fold(client, definition, id, new Journal(client, name), legacySnapshotVersion);
  const batches = new Batcher<Command, CommandResult>(async (commands, deadline) => {
    const { after, events, results } = await fold.run(commands, deadline);
    const before = after.version - events.length;
    // Snapshots are best-effort: without one, replay only takes longer.
    if (Math.floor(after.version / snapshotEvery) > Math.floor(before / snapshotEvery))
      fold.saveSnapshot({}).catch(() => undefined);
    return results;
  });
  const machine = {
    log: logOf<Transition>(new Journal(client, name, true), async (begin, options): Promise<void> => {
      if ((await fold.readSnapshotEnd(options)) < begin) await machine.snapshot(options);
    }),
    async execute(transition: string, input?: unknown, options: CallOptions = {}): Promise<Executed<Json>> {
      requireOptions(options);
      const { output, version } = await batches.submit(parseCommand(definition, transition, input), options);
      return {
        output: JSON.parse(output) as Json,
        revision: version === 0 ? "" : String(version),
        version,
      };
    },
    async get(options: CallOptions = {}): Promise<MachineState<Json>> {
      requireOptions(options);
      const { state, version } = await batches.submit(readCommand, options);
      const revision = version === 0 ? undefined : String(version);
      return { state: JSON.parse(state) as Json, revision, version };
    },
    async snapshot(options: CallOptions = {}): Promise<{ readonly position: number }> {
      requireOptions(options);
      await batches.submit(readCommand, options);
      return { position: positionOf(await fold.saveSnapshot(options)) };
    },
  };
  return machine as unknown as LogMachine<Machine>;
}

const readCommand: Command = { step: undefined, events: 0, bytes: 0 };

function parseCommand(definition: AnyMachine, transition: string, input: unknown): Command {
  const { name } = definition;
  const known = Object.keys(definition.transitions).filter((key) => definition.transitions[key]?.internal !== true);
  const unknownTransitionError = (problem: string): Error =>
    createError("UNKNOWN_TRANSITION", problem, { metadata: { known: known.join() } });
  if (Object.hasOwn(definition.transitions, transition) && !known.includes(transition)) {
    throw unknownTransitionError(`transition ${JSON.stringify(transition)} of state machine ${name} is internal`);
  }
  const checked = checkTransition(definition, transition, input);
  switch (checked.kind) {
    case "unknown-transition":
      throw unknownTransitionError(`state machine ${name} has no transition ${JSON.stringify(transition)}`);
    case "invalid-input":
      throw invalidArgument(`invalid input for ${name}.${transition}: ${checked.message}`);
    case "ok": {
      const step = checked.input === undefined ? { transition } : { transition, input: checked.input };
      return { step, events: 1, bytes: Buffer.byteLength(JSON.stringify(step)) };
    }
  }
}
