import {
  type EffectError,
  type InstanceContext,
  type MachineDefinition,
  type MachineOptions,
  type StandardSchema,
  type TransitionContext,
  type TransitionStep,
  defineMachine,
  encodeJson,
  reject,
  typed,
} from "@quorate/machine";
import type { AnyEventObject, AnyStateMachine, EmittedFrom, EventFromLogic, InputFrom, SnapshotFrom } from "xstate";
import { type OptionNames, checkOptions } from "@quorate/primitives";
import { Chart } from "./chart.ts";
import { isAfterEvent } from "./delays.ts";
import { type XStateDeletionOptions, resolveDeletion } from "./deletion.ts";
import { type EmitHandler, type SentEvent, checkedOutput, toErrorPayload, buildHandlers } from "./handlers.ts";
import { InlineCode } from "./inline.ts";
import { type Step, createStep, previewContext } from "./step.ts";
import { createChecker } from "./stored-check.ts";
import type { StoredSystem, System } from "./system.ts";
import type { PendingTimers } from "./timers.ts";
import { findIdleHandlers, requireImplementations } from "./unimplemented.ts";
import { isMachine, isUnsupported } from "./unsupported.ts";
import { type Policy, type SentAction, type XStateEffectOptions, resolveEffectOptions } from "./work.ts";

/** The stored state of an instance: an XState persisted snapshot, plus the adapter's bookkeeping. */
export interface StoredSnapshot<Machine extends AnyStateMachine> {
  /** The XState state value. */
  readonly value: SnapshotFrom<Machine>["value"];
  /** The XState context. */
  readonly context: SnapshotFrom<Machine>["context"];
  /** The XState snapshot status. */
  readonly status: "active" | "done" | "error" | "stopped";
  /** The machine's output, once it has reached a final state. */
  readonly output?: unknown;
  /** The error of a child that the machine did not handle, if `status` is "error". */
  readonly error?: unknown;
  /** False until the first event or the `start` transition starts the instance and its timers. */
  readonly isStarted: boolean;
  /** Bookkeeping for pending delayed events that have an id; absent if there are none. */
  readonly timers?: PendingTimers;
  /** Bookkeeping for the `after` timers of the active states; absent if there are none. */
  readonly delays?: readonly object[];
  /**
   * The counter from which the instance's child actors and queued actions get their numbers. Absent until first used.
   */
  readonly sequence?: number;
  /** Bookkeeping for `deleteWhenDone`; absent without that option. */
  readonly deletion?: object;
}

/** The output of an event: the new snapshot and the actions to execute. */
export interface XStateOutput<Machine extends AnyStateMachine>
  extends Omit<StoredSnapshot<Machine>, "isStarted" | "timers" | "delays" | "sequence" | "deletion"> {
  /** The actions that the event triggered and that no worker runs, in order. */
  readonly actions: readonly SentAction[];
}

/** A transition that delivers an event to the XState machine. */
interface Sending<Machine extends AnyStateMachine, Event> {
  /** Validates the input. An event must be an object with a string `type`. */
  readonly input: StandardSchema<Event, Event>;
  /** Processes the event, and returns the new snapshot and the triggered actions. */
  readonly apply: (
    state: StoredSnapshot<Machine>,
    event: Event,
    context: TransitionContext,
  ) => TransitionStep<StoredSnapshot<Machine>> & { readonly output: XStateOutput<Machine> };
}

/**
 * The machine that {@link fromXState} returns. `send` delivers an event, and `start` starts an instance, optionally with
 * its input.
 */
export type FromXState<Machine extends AnyStateMachine> = MachineDefinition<
  StoredSnapshot<Machine>,
  {
    readonly send: Sending<Machine, EventFromLogic<Machine>>;
    readonly start: Sending<Machine, InputFrom<Machine> | undefined>;
  }
>;

/** Options for {@link fromXState}. */
export interface FromXStateOptions<Machine extends AnyStateMachine>
  extends Pick<
    MachineOptions<StoredSnapshot<Machine>, unknown, unknown>,
    "version" | "migrate" | "migrateEffectInput" | "history"
  > {
  /** The machine's name. Default: the id of the XState machine. */
  readonly name?: string | undefined;
  /** Converts a delayed event, or one in a message, that was created for an earlier `version`. */
  readonly migrateEvent?: ((event: AnyEventObject, version: number) => EventFromLogic<Machine>) | undefined;
  /** The XState input of instances that are started without one. */
  readonly input?: InputFrom<Machine> | undefined;
  /**
   * Whether `client.work` runs the named actions of a client's event, or the caller receives them in `output.actions`.
   * A worker always runs inline actions, and those that follow a delay, a result or a message. Default: "worker".
   */
  readonly actions?: "worker" | "return" | undefined;
  /** Timeouts, retries and limits for all promise actors and actions, or a function from an effect type to them. */
  readonly effects?: XStateEffectOptions | ((effectType: string) => XStateEffectOptions | undefined) | undefined;
  /**
   * Runs in a worker for each event that the machine emits. If omitted, emitted events are returned in
   * `output.actions`.
   */
  readonly onEmit?: EmitHandler<EmittedFrom<Machine>> | undefined;
  /**
   * How a worker finds the inline action or promise actor of a pending effect. "source" requires unchanged source text.
   * "position" does not, but may run a different function after the machine is edited. Default: "source".
   */
  readonly matchInline?: "source" | "position" | undefined;
  /**
   * What happens if a promise, or a child that a timer or result reaches, fails and no `onError` handles it. "list" keeps
   * the state and lists a failure that can be retried. "end" ends the instance with the status "error", as `createActor`
   * does. Default: "list".
   */
  readonly unhandledErrors?: "list" | "end" | undefined;
  /**
   * Deletes an instance when it has reached a top-level final state and its actions have succeeded. Only `start` then
   * creates an instance; an event for an absent one is rejected with `NOT_STARTED`. Default: false.
   */
  readonly deleteWhenDone?: boolean | XStateDeletionOptions | undefined;
}

const optionNames: OptionNames<FromXStateOptions<AnyStateMachine>> = {
  name: true,
  input: true,
  version: true,
  migrate: true,
  migrateEvent: true,
  migrateEffectInput: true,
  actions: true,
  effects: true,
  onEmit: true,
  matchInline: true,
  unhandledErrors: true,
  deleteWhenDone: true,
  history: true,
};

/** `client.work` refuses the handlers that a definition lists under this key. */
const idleHandlersKey = Symbol.for("quorate.idleHandlers");

const anyValue: StandardSchema = { "~standard": { version: 1, vendor: "quorate", validate: (value) => ({ value }) } };

/**
 * Adapts an XState 5 machine. Delays become alarms, promise actors become effects for `client.work`, and child machines
 * are stored with their parent. Throws a TypeError for a feature that cannot be made durable, such as `fromCallback`.
 */
export function fromXState<Machine extends AnyStateMachine>(
  machine: Machine,
  options: FromXStateOptions<Machine> = {},
): FromXState<Machine> {
  if (!isMachine(machine)) throw new TypeError("machine must be the result of XState's createMachine");
  checkOptions(options, optionNames);
  const { name = machine.id, version, migrate, migrateEvent, migrateEffectInput, onEmit } = options;
  if (migrateEvent !== undefined && typeof migrateEvent !== "function") {
    throw new TypeError(`migrateEvent must be a function, got ${typeof migrateEvent}`);
  }
  const chart = new Chart(machine);
  const policy = resolvePolicy(chart, options as FromXStateOptions<AnyStateMachine>);
  requireImplementations(chart.checkSupported());
  const handlers = buildHandlers(chart, policy, onEmit);
  const step = createStep(chart, policy, name, options.input);
  const { initial, problem } = computeInitialState(machine, step, options.input !== undefined);
  const definition = defineMachine({
    ...(version === undefined ? {} : { version }),
    ...(migrate === undefined ? {} : { migrate: preserveBookkeeping(migrate) }),
    handlers,
    name,
    migrateEffectInput,
    history: options.history,
    initial,
    transitions: createTransitions(step, policy, problem, migrateEvent),
  } as never) as FromXState<Machine>;
  return Object.freeze({ ...definition, [idleHandlersKey]: findIdleHandlers(chart, handlers) });
}

/**
 * Wraps `migrate` to keep the adapter's own fields, such as pending timers. A `migrate` that builds a new state usually
 * omits them, which would lose pending work.
 */
function preserveBookkeeping(migrate: (state: StoredSystem, version: number) => unknown): unknown {
  if (typeof migrate !== "function") return migrate;
  return (state: StoredSystem, version: number) => {
    const { children, timers, delays, sequence, deletion } = state;
    const migrated = migrate(state, version);
    if (typeof migrated !== "object" || migrated === null || !("value" in migrated)) return migrated;
    return { children, timers, delays, sequence, deletion, ...migrated };
  };
}

type MigrateEvent = (event: AnyEventObject, version: number) => object;

/**
 * Wraps `migrateEvent` so that it sees neither the routing properties of a delayed event nor the events of `after`
 * timers.
 */
function preserveRouting(migrateEvent: MigrateEvent): MigrateEvent {
  return (delayed, version) => {
    if (isAfterEvent(delayed.type)) return delayed;
    const pickFields = (isRoute: boolean) =>
      Object.fromEntries(Object.entries(delayed).filter(([key]) => key.startsWith("quorate.") === isRoute));
    return { ...migrateEvent(pickFields(false) as AnyEventObject, version), ...pickFields(true) };
  };
}

function resolvePolicy(chart: Chart, options: FromXStateOptions<AnyStateMachine>): Policy {
  const { actions, effects, onEmit, matchInline = "source", unhandledErrors = "list" } = options;
  if (unhandledErrors !== "list" && unhandledErrors !== "end") {
    throw new TypeError(`unhandledErrors must be "list" or "end", got ${JSON.stringify(unhandledErrors)}`);
  }
  if (matchInline !== "source" && matchInline !== "position") {
    throw new TypeError(`matchInline must be "source" or "position", got ${JSON.stringify(matchInline)}`);
  }
  if (actions !== undefined && actions !== "worker" && actions !== "return") {
    throw new TypeError(`actions must be "worker" or "return", got ${JSON.stringify(actions)}`);
  }
  if (onEmit !== undefined && typeof onEmit !== "function") {
    throw new TypeError(`onEmit must be a function, got ${typeof onEmit}`);
  }
  const hasCustomActions = [...chart.reachableCharts()].some(({ actions }) => actions.size > 0);
  // A machine whose only actions are `log` and `emit` needs no worker by default.
  const runsActions = actions === undefined ? chart.invokes || hasCustomActions : actions === "worker";
  return {
    runsActions,
    runsEmit: onEmit !== undefined,
    hasActions: runsActions || onEmit !== undefined || hasCustomActions,
    optionsOf: resolveEffectOptions(effects),
    inline: new InlineCode(chart),
    matchesSource: matchInline === "source",
    endsOnError: unhandledErrors === "end",
    deletion: resolveDeletion(options.deleteWhenDone),
  };
}

/**
 * The state that an instance shows before it starts. If the machine cannot start without input, that state has an empty
 * context, and `problem` says why.
 */
function computeInitialState(
  machine: AnyStateMachine,
  step: Step,
  hasInput: boolean,
): { initial: object; problem?: string } {
  const unstarted = { status: "active", isStarted: false };
  try {
    const { timers: _, delays: _delays, sequence: _sequence, ...state } = step(unstarted, previewContext).state;
    const encoded = encodeJson(state, "initial");
    // A missing input can produce NaN. In any other case, `defineMachine` reports the value that is not JSON.
    if (encoded.kind === "not-json" && readsInput(machine)) throw new TypeError(encoded.message);
    return { initial: { ...state, isStarted: false } };
  } catch (error) {
    if (hasInput || isUnsupported(error)) throw error;
    const { value } = machine.resolveState({ value: {}, context: {} });
    return {
      initial: { ...unstarted, value, context: {} },
      problem: error instanceof Error ? error.message : String(error),
    };
  }
}

function readsInput({ config: { context } }: AnyStateMachine): boolean {
  let isRead = false;
  const args = {
    spawn: () => ({}),
    self: {},
    get input(): undefined {
      isRead = true;
      return undefined;
    },
  };
  if (typeof context === "function") context(args);
  return isRead;
}

function createTransitions(step: Step, policy: Policy, problem?: string, migrateEvent?: MigrateEvent): object {
  type Apply<Input> = (state: StoredSystem, input: Input, context: InstanceContext) => TransitionStep<StoredSystem>;
  const checkStartable = ({ isStarted }: StoredSystem): void => {
    if (isStarted || problem === undefined) return;
    reject("INPUT_REQUIRED", undefined, `call "start" with the machine's input first; without input: ${problem}`);
  };
  const send: Apply<AnyEventObject> = (state, event, context) => {
    if (policy.deletion === undefined) checkStartable(state);
    return step(state, context, (system) => system.send(event));
  };
  const start: Apply<unknown> = (state, input, context) => {
    // Callers without an input have always been able to pass null.
    if (input === undefined || input === null) checkStartable(state);
    else if (state.isStarted)
      reject("ALREADY_STARTED", undefined, "the instance has already started, so it takes no input");
    return step(state, context, undefined, input ?? undefined);
  };
  const internalTransition = <Input>(act: (system: System, input: Input, sessionId: string) => void) => {
    const apply: Apply<Input> = (state, input, context) =>
      step(state, { ...context, isInternal: true }, (system) => act(system, input, context.effect?.name ?? ""));
    return { internal: true, input: anyValue, apply };
  };
  return {
    send: { input: typed("event"), apply: send, migrateInput: migrateEvent },
    start: { input: anyValue, apply: start, ...createChecker(step) },
    delayed: {
      ...internalTransition<AnyEventObject>((system, event) => system.sendDelayed(event)),
      input: typed("event"),
      migrateInput: migrateEvent && preserveRouting(migrateEvent),
    },
    resolved: internalTransition((system, data, sessionId) =>
      system.settlePromise(sessionId, { type: "xstate.promise.resolve", data: checkedOutput(data) }),
    ),
    rejected: internalTransition<EffectError>((system, error, sessionId) =>
      system.settlePromise(sessionId, { type: "xstate.promise.reject", data: toErrorPayload(error) }),
    ),
    acted: internalTransition<{ readonly send?: readonly SentEvent[] } | undefined>((system, output) => {
      for (const { to, event } of checkedOutput(output)?.send ?? []) system.sendTo(to, event);
    }),
  };
}
