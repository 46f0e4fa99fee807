import {
  type Json,
  type MachineDefinition,
  type MachineOptions,
  type StandardSchema,
  type TransitionContext,
  type TransitionStep,
  checkOptions,
  defineMachine,
  typed,
} from "@quorate/machine";
import {
  type AnyActorScope,
  type AnyEventObject,
  type AnyMachineSnapshot,
  type AnyStateMachine,
  type EventFromLogic,
  type InputFrom,
  type SnapshotFrom,
  createActor,
  initialTransition,
} from "xstate";
import { type PendingTimers, Timers } from "./timers.ts";
import { type Action, checkAction, checkMachine, nodesFrom, unsupported } from "./unsupported.ts";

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
  /** False until the first event or the `start` transition starts the instance and its timers. */
  readonly isStarted: boolean;
  /** Bookkeeping for pending delayed events that have an id; absent if there are none. */
  readonly timers?: PendingTimers;
}

/** An action that the machine emitted. The sender of the event is responsible for executing it. */
export interface SentAction {
  /** The action's name. */
  readonly type: string;
  /** The action's parameters, if any. */
  readonly params?: Json;
}

/** The output of an event: the new snapshot and the actions to execute. */
export interface XStateOutput<Machine extends AnyStateMachine>
  extends Omit<StoredSnapshot<Machine>, "isStarted" | "timers"> {
  /** The actions that the event triggered, in order. */
  readonly actions: readonly SentAction[];
}

/** A transition that delivers an event to the XState machine. */
interface Sending<Machine extends AnyStateMachine, Event> {
  /** Checks that the event is an object with a string `type`. */
  readonly input: StandardSchema<Event, Event>;
  /** Processes the event, and returns the new snapshot and the triggered actions. */
  readonly apply: (
    state: StoredSnapshot<Machine>,
    event: Event,
    context: TransitionContext,
  ) => TransitionStep<StoredSnapshot<Machine>> & { readonly output: XStateOutput<Machine> };
}

/**
 * The machine that {@link fromXState} returns. `send` delivers an event, and `start` starts an instance without one.
 */
export type FromXState<Machine extends AnyStateMachine> = MachineDefinition<
  StoredSnapshot<Machine>,
  {
    readonly send: Sending<Machine, EventFromLogic<Machine>>;
    readonly start: Omit<Sending<Machine, undefined>, "input">;
  }
>;

/** Options for {@link fromXState}. */
export interface FromXStateOptions<Machine extends AnyStateMachine>
  extends Pick<MachineOptions<StoredSnapshot<Machine>, unknown, unknown>, "version" | "migrate"> {
  /** The machine's name. Default: the id of the XState machine. */
  readonly name?: string | undefined;
  /** The XState input from which every instance's initial context is computed. */
  readonly input?: InputFrom<Machine> | undefined;
}

type Stored = StoredSnapshot<AnyStateMachine>;

/** A snapshot, and the actions that XState chose on the way to it. */
type Outcome = readonly [AnyMachineSnapshot, readonly Action[]];

/**
 * Adapts an XState 5 machine. Delays become alarms, and named actions are returned to the sender of the event. Throws a
 * TypeError for what a pure transition cannot do: other actors, and inline actions without a name.
 */
export function fromXState<Machine extends AnyStateMachine>(
  machine: Machine,
  options: FromXStateOptions<Machine> = {},
): FromXState<Machine> {
  checkOptions(options, ["name", "input", "version", "migrate"], "the options of fromXState");
  checkMachine(machine);
  const { name = machine.id, input, version, migrate } = options;
  const send = (state: Stored, given: AnyEventObject | undefined, { random }: TransitionContext) => {
    const timers = new Timers(state.timers, random);
    const event = given && timers.received(given);
    const [initial, initialActions] = state.isStarted ? [undefined, []] : start(machine, input);
    const { isStarted: _, timers: _timers, ...persisted } = initial ? stored(machine, initial, true) : state;
    const [snapshot, actions] = next(machine, persisted, event);
    const sent = [...initialActions, ...actions].flatMap((action) => route(machine, action, timers));
    const { isStarted, ...shown } = stored(machine, snapshot, true);
    const { pending, alarms } = timers;
    return { state: { ...shown, isStarted, timers: pending }, output: { ...shown, actions: sent }, alarms };
  };
  return defineMachine({
    ...(version === undefined ? {} : { version }),
    ...(migrate === undefined ? {} : { migrate }),
    name,
    initial: stored(machine, start(machine, input)[0], false),
    transitions: {
      send: { input: typed("event"), apply: send },
      start: { apply: (state: Stored, _: undefined, context: TransitionContext) => send(state, undefined, context) },
      // Only alarms call this.
      delayed: { input: typed("event"), apply: send },
    },
  } as never) as FromXState<Machine>;
}

function start(machine: AnyStateMachine, input: unknown): Outcome {
  const [snapshot, actions]: Outcome = initialTransition(machine, input);
  if (Object.keys(checked(snapshot).children).length > 0) throw unsupported("spawn");
  return [snapshot, actions];
}

/**
 * Runs one event. XState's own `transition` would also run it in a final state, accept `spawn`, and give the machine a
 * `self` that is still in the initial state.
 */
function next(machine: AnyStateMachine, persisted: object, event: AnyEventObject | undefined): Outcome {
  const snapshot = withHistory(persisted, (id) => [...nodesFrom(machine.root)].find((node) => node.id === id));
  // This actor is never started, so it executes nothing.
  const self = createActor(machine, { snapshot: snapshot as never });
  const before = checked(self.getSnapshot());
  if (event === undefined || before.status !== "active") return [before, []];
  const refuse = (what: string) => (): never => {
    throw unsupported(what);
  };
  self.send = refuse("self.send");
  const actions: Action[] = [];
  const scope: AnyActorScope = {
    self,
    id: self.id,
    sessionId: self.sessionId,
    system: self.system,
    actionExecutor: (action) => actions.push(action),
    // Actions are only collected, so nothing but `spawn` defers work, and the other three are never called.
    defer: refuse("spawn"),
    stopChild: refuse("stopChild"),
    emit: refuse("emit"),
    logger: refuse("log"),
  };
  return [checked(machine.transition(before, event, scope)), actions];
}

function checked(snapshot: AnyMachineSnapshot): AnyMachineSnapshot {
  if (snapshot.status === "error") throw snapshot.error;
  return snapshot;
}

/** Applies an action to the timers, or returns it for the sender of the event. */
function route(machine: AnyStateMachine, action: Action, timers: Timers): readonly SentAction[] {
  checkAction(machine, action);
  const { type, params } = action;
  const { id, event, delay, sendId } = (params ?? {}) as Readonly<Record<string, unknown>>;
  if (type === "xstate.cancel") timers.cancel(String(sendId));
  else if (type === "xstate.raise") {
    // Without a delay, XState has already processed the event.
    if (typeof delay === "number") timers.set(event as AnyEventObject, delay, id as string | undefined);
  } else if (type !== "xstate.stopChild") return [params === undefined ? { type } : { type, params: params as Json }];
  return [];
}

function stored(machine: AnyStateMachine, snapshot: AnyMachineSnapshot, isStarted: boolean): Stored {
  const persisted = withHistory(machine.getPersistedSnapshot(snapshot), (id) => ({ id }));
  return { ...(persisted as Stored), isStarted };
}

/**
 * Replaces the state nodes in a snapshot's history, and drops those that `convert` does not know. They are stored as
 * `{ id }`, as recent versions of XState do; 5.19 neither writes nor reads that form.
 */
function withHistory(snapshot: object, convert: (id: string) => object | undefined): object {
  const { historyValue = {} } = snapshot as { readonly historyValue?: Record<string, readonly { id: string }[]> };
  const entries = Object.entries(historyValue)
    .map(([key, nodes]) => [key, nodes.flatMap(({ id }) => convert(id) ?? [])] as const)
    .filter(([, nodes]) => nodes.length > 0);
  return { ...snapshot, historyValue: Object.fromEntries(entries) };
}
