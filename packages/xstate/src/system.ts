import { type Alarm, reject } from "@quorate/machine";
import {
  type AnyActorLogic,
  type AnyActorRef,
  type AnyActorScope,
  type AnyEventObject,
  type AnyStateNode,
  createActor,
} from "xstate";
import type { Chart, Source } from "./chart.ts";
import { Delays, isAfterEvent } from "./delays.ts";
import type { StoredDeletion } from "./deletion.ts";
import { rebindChildren } from "./invokes.ts";
import { copyMessage, messageAction } from "./messages.ts";
import {
  type ActorRecord,
  type Persisted,
  type StoredChild,
  convertValues,
  initialSnapshot,
  isErrorWithoutState,
  isRunning,
  persist,
  toRestorableSnapshot,
} from "./snapshots.ts";
import { type DelayedEvent, type StoredTimers, Timers } from "./timers.ts";
import { isUnsupported, unsupportedError } from "./unsupported.ts";
import { type Reference, copyOf, encode, revive } from "./values.ts";
import type { ChosenAction, Work } from "./work.ts";

/** The stored state of an instance, as far as the actor system reads it. */
export interface StoredSystem extends Persisted, StoredTimers {
  readonly isStarted: boolean;
  readonly sequence?: number | undefined;
  readonly deletion?: StoredDeletion | undefined;
}

/** What a transition provides to its actors. */
interface TransitionEnvironment {
  readonly id: string;
  readonly input: unknown;
  readonly random: () => number;
  readonly work: Work;
}

/** The parts of XState's actors and actor system that its types do not expose. The tests run on both ends of the peer range. */
interface Internals {
  logic: AnyActorLogic;
  id: string;
  sessionId: string;
  readonly src: unknown;
  readonly _parent?: AnyActorRef;
  readonly options: { readonly systemId?: string; readonly syncSnapshot?: boolean };
  readonly system: {
    _bookId: () => string;
    _relay: (source: AnyActorRef | undefined, target: AnyActorRef, event: AnyEventObject) => void;
    readonly scheduler: object;
  };
}

/** The built-in actions that only affect the actor system, and therefore run within the transition. */
const systemActions = new Set(["raise", "cancel", "sendTo", "spawnChild", "stopChild"].map((name) => `xstate.${name}`));
const rootSessionId = "x:0";
/** The maximum number of events in one transition, which stops an endless exchange between a parent and a child. */
const eventsMax = 10_000;

/**
 * The actors of one instance, for the duration of one transition. They are real XState actors, so that events between
 * them are ordered exactly as under `createActor`, but their timers, promises and custom actions are only recorded.
 */
export class System {
  readonly #actors = new Map<string, ActorRecord>();
  readonly #byActor = new Map<unknown, ActorRecord>();
  readonly #stopped = new Map<string, object>();
  readonly #alarms = new Map<string, Alarm | null>();
  readonly #work: Work;
  readonly #random: () => number;
  readonly #root: ActorRecord;
  #sequence: number;
  #isRestoring: boolean;
  #events = 0;
  /** An error that fails the whole transition. XState would catch it and pass it to a parent's `onError`. */
  #fatal: { readonly error: unknown } | undefined;
  /** Whether the root ended because it did not handle a child's error. */
  #hasFailed = false;
  /** Whether this transition delivers the error of a promise. */
  #isRejection = false;

  /** Restores the actors of `stored`, or starts the machine with `input` if there is none. */
  constructor(chart: Chart, stored: StoredSystem | undefined, given: TransitionEnvironment) {
    this.#work = given.work;
    this.#random = given.random;
    this.#sequence = stored?.sequence ?? 0;
    this.#isRestoring = stored !== undefined;
    const root = createActor(chart.machine, {
      id: given.id,
      input: given.input,
      ...(stored === undefined ? {} : { snapshot: toStoredChild(stored) as never }),
      // XState reports each new actor before it runs any of its logic.
      inspect: (event) => event.type === "@xstate.actor" && this.#registerActor(event.actorRef as AnyActorRef, chart),
    });
    this.#root = this.#recordOf(root);
    if (root.getSnapshot().status === "error") this.#failTransition(root.getSnapshot().error);
    this.#throwIfFailed();
    if (this.#isRestoring) {
      for (const { actor } of this.#actors.values()) convertValues(actor.getSnapshot(), this.#revive);
    }
    // Without an observer, XState would rethrow the error from a timer and end the process.
    root.subscribe({ error: (error) => this.#hasFailed || this.#failTransition(error) });
    root.start();
    this.#isRestoring = false;
    this.#throwIfFailed();
  }

  /** The actors that can still receive events, parents first. */
  get running(): readonly ActorRecord[] {
    return [...this.#byActor.values()].filter(isRunning);
  }

  /** Delivers an event from a client or a message to the root. XState's own events would forge timers and results. */
  send(event: AnyEventObject): void {
    if (event.type.startsWith("xstate.")) {
      reject("RESERVED_EVENT", undefined, `only XState itself can raise the event ${JSON.stringify(event.type)}`);
    }
    this.#deliver(this.#root, event);
  }

  /** Delivers the event of an alarm. */
  sendDelayed(delayed: DelayedEvent): void {
    const sender = delayed["quorate.from"]?.sessionId ?? rootSessionId;
    const from = this.#requireRunningActor(sender, `the timer ${delayed.type}`);
    const event = from.timers.onAlarmFired(delayed);
    if (event === undefined) return;
    const sessionId = delayed["quorate.to"] ?? from.actor.sessionId;
    if (delayed["quorate.handled"] && handlesEvent(this.#actors.get(sessionId), event) === false) {
      throw unsupportedError(
        `no state handles the delayed event ${JSON.stringify(event.type)} any more; restore its transition and retry, or discard it if it is obsolete`,
      );
    }
    this.sendTo({ sessionId }, event);
  }

  /** Delivers the encoded event with the result of a promise to its actor. */
  settlePromise(sessionId: string, event: AnyEventObject): void {
    this.#requireRunningActor(sessionId, "the result");
    this.#isRejection = event.type === "xstate.promise.reject";
    this.sendTo({ sessionId }, event);
  }

  /** Delivers an encoded event to an actor, if it is still running. */
  sendTo(to: { readonly sessionId?: string; readonly systemId?: string }, event: unknown): void {
    const record =
      to.systemId === undefined
        ? this.#actors.get(String(to.sessionId))
        : this.#byActor.get(this.#root.actor.system.get(to.systemId));
    this.#deliver(record, this.#revive(event) as AnyEventObject);
  }

  /** Fails the transition if the root has ended because it did not handle a child's error. */
  throwIfUnhandled(): void {
    if (!this.#hasFailed) return;
    // The node then lists the effect itself as failed, so that a retry runs the promise again.
    if (this.#isRejection) reject("UNHANDLED_EFFECT_ERROR", undefined, "a promise failed, and no onError handles it");
    throw this.#root.actor.getSnapshot().error;
  }

  /** Returns the new state and the alarm changes, and records the promises that started or were cancelled. */
  finish(): { readonly state: StoredSystem; readonly alarms: ReadonlyMap<string, Alarm | null> } {
    for (const record of this.#actors.values()) {
      const { actor, source, phase, wasRunning } = record;
      const runs = isRunning(record);
      if (!runs) record.timers.cancelAll();
      else if (source.kind === "machine") record.timers.retainActive(actor.getSnapshot()._nodes);
      if (source.kind !== "promise") continue;
      const { input, status } = actor.getSnapshot();
      if (runs && phase === "started") this.#work.startPromise(actor, source.effectType, input);
      else if (!runs && wasRunning && status !== "done" && status !== "error") this.#work.cancelPromise(actor);
    }
    const sequence = this.#sequence === 0 ? undefined : this.#sequence;
    const state = { ...persist(this.#root, this.#encode), isStarted: true, ...this.#root.timers.stored, sequence };
    return { state, alarms: this.#alarms };
  }

  /**
   * Returns the running actor that a timer or result belongs to. A stopping actor cancels its work, so a missing one
   * was removed by an edit or by `migrate`, and the work must fail.
   */
  #requireRunningActor(sessionId: string, work: string): ActorRecord {
    const record = this.#actors.get(sessionId);
    if (record !== undefined && isRunning(record)) return record;
    throw unsupportedError(
      `${work} belongs to the actor ${sessionId}, which no active state invokes any more; restore its invoke and retry, or discard it if it is obsolete`,
    );
  }

  #deliver(record: ActorRecord | undefined, event: AnyEventObject): void {
    if (record !== undefined && isRunning(record)) record.actor.send(event);
    this.#throwIfFailed();
  }

  #failTransition(error: unknown): void {
    this.#fatal ??= { error };
  }

  #throwIfFailed(): void {
    if (this.#fatal !== undefined) throw this.#fatal.error;
  }

  #recordOf(actor: unknown): ActorRecord {
    const record = this.#byActor.get(actor);
    if (record !== undefined) return record;
    const error = unsupportedError(
      `the actor ${JSON.stringify((actor as Reference | undefined)?.id)} was created outside this instance, so it cannot be stored or receive events; invoke or spawn it instead`,
    );
    this.#failTransition(error);
    throw error;
  }

  #isStub(actor: unknown): boolean {
    return this.#stopped.get((actor as Reference | undefined)?.sessionId ?? "") === actor && actor !== undefined;
  }

  readonly #encode = (value: unknown, keepsTraces = false): unknown =>
    encode(value, (actor) => this.#isStub(actor) || this.#recordOf(actor), keepsTraces);

  readonly #revive = (value: unknown): unknown =>
    revive(value, (reference) => {
      const { sessionId } = reference;
      const createStub = () => ({ ...reference, send: () => undefined, getSnapshot: () => ({ status: "stopped" }) });
      return this.#actors.get(sessionId)?.actor ?? this.#stopped.getOrInsertComputed(sessionId, createStub);
    });

  /** Registers a new actor and wraps its logic, while its constructor runs. */
  #registerActor(actor: AnyActorRef, rootChart: Chart): void {
    const internals = actor as unknown as Internals;
    const parent = this.#byActor.get(internals._parent);
    let source: Source = { kind: "machine", name: "", reference: "", logic: rootChart.machine, chart: rootChart };
    if (parent === undefined) {
      internals.sessionId = rootSessionId;
      this.#interceptSystem(internals.system);
    } else {
      const { chart } = parent.source as Source & { readonly kind: "machine" };
      source =
        this.#findUnstartableLogic(chart, internals.src) ??
        this.#runGuarded(parent, () => chart.findActorLogic(internals.src));
    }
    const { systemId, syncSnapshot } = internals.options;
    const timers = this.#createTimers({}, actor, source, []);
    const record: ActorRecord = {
      actor,
      source,
      parent,
      children: [],
      systemId,
      syncSnapshot,
      timers,
      detached: {},
      phase: "created",
      wasRunning: false,
    };
    parent?.children.push(record);
    this.#byActor.set(actor, record);
    if (!this.#isRestoring) this.#actors.set(actor.sessionId, record);
    internals.logic = this.#wrapLogic(record);
  }

  /** Returns the unsupported logic of a stored child that was spawned but never started, so that its instance still runs. */
  #findUnstartableLogic(chart: Chart, src: unknown): Source | undefined {
    const source = chart.sources.find(({ reference }) => reference === src);
    return this.#isRestoring && source?.kind === "unsupported" ? source : undefined;
  }

  #createTimers(
    stored: StoredTimers,
    { sessionId }: Reference,
    source: Source,
    active: readonly AnyStateNode[],
  ): Timers {
    const delays = source.kind === "machine" ? new Delays(source.chart, stored.delays, active) : undefined;
    const child = sessionId === rootSessionId ? undefined : sessionId;
    return new Timers(stored, this.#alarms, this.#random, { child, delays });
  }

  #interceptSystem(system: Internals["system"]): void {
    // XState numbers actors per process, but these ids are stored and must be the same on every node.
    system._bookId = () => (this.#isRestoring ? "" : `x:${++this.#sequence}`);
    const relay = system._relay;
    system._relay = (source, target, event) => {
      // A restored child announces its snapshot again when it starts.
      if (this.#isRestoring || this.#isStub(target)) return;
      const { actor, phase } = this.#recordOf(target);
      // XState would log a warning.
      if (phase === "stopped" || (phase !== "created" && actor.getSnapshot().status !== "active")) return;
      relay(source, target, event);
    };
    Object.assign(system.scheduler, {
      schedule: (source: AnyActorRef, target: AnyActorRef, event: AnyEventObject, delay: number, id?: string) => {
        if (!this.#isStub(target)) this.#recordOf(target);
        const encoded = this.#runGuarded(undefined, () => this.#encode(event)) as DelayedEvent;
        const isHandled = !isAfterEvent(event.type) && handlesEvent(this.#byActor.get(target), event);
        const routed = source === target ? encoded : { ...encoded, "quorate.to": target.sessionId };
        this.#recordOf(source).timers.set(isHandled ? { ...routed, "quorate.handled": true } : routed, delay, id);
      },
      cancel: (source: AnyActorRef, id: string) => this.#recordOf(source).timers.cancel(id),
    });
  }

  /** Wraps an actor's logic so that it has no side effects. */
  #wrapLogic(record: ActorRecord): AnyActorLogic {
    const { logic, kind } = record.source;
    let scoped: AnyActorScope | undefined;
    const wrapActorScope = (given: AnyActorScope) => (scoped ??= this.#wrapActorScope(record, given));
    return {
      getPersistedSnapshot: (snapshot, options) => logic.getPersistedSnapshot(snapshot, options),
      getInitialSnapshot: (given, input) =>
        this.#runGuarded(record, () => {
          const snapshot = initialSnapshot(record.source, wrapActorScope(given), input);
          // Recent versions of XState return the error instead of throwing it.
          if (snapshot.status === "error") this.#handleError(record, snapshot.error);
          // An entry action or a reducer may have stored a constant of the definition, which an event could mutate.
          return convertValues({ ...snapshot }, copyOf);
        }),
      restoreSnapshot: (stored, given) =>
        this.#runGuarded(undefined, () => this.#restore(record, stored as unknown as StoredChild, given)),
      start: (snapshot, given) => {
        record.phase = this.#isRestoring ? "restored" : "started";
        if (kind === "machine") logic.start?.(snapshot, wrapActorScope(given));
      },
      transition: (snapshot, event, given) => {
        if (++this.#events > eventsMax) {
          this.#failTransition(new RangeError(`the actors exchanged more than ${eventsMax} events in one transition`));
        }
        if (this.#fatal !== undefined) return snapshot;
        if (event.type === "xstate.stop") record.phase = "stopped";
        if (kind === "unsupported") return snapshot;
        const next = this.#runGuarded(record, () => logic.transition(snapshot, event, wrapActorScope(given)));
        if (record === this.#root && next.status === "error") this.#hasFailed = true;
        return next;
      },
    };
  }

  #restore(record: ActorRecord, stored: StoredChild, scope: AnyActorScope): unknown {
    const { actor, source } = record;
    const { sessionId = `x:${++this.#sequence}`, id = actor.id, snapshot } = stored;
    Object.assign(actor, { sessionId, id });
    // A `migrate` function may have dropped the stored counter from which actor ids are generated.
    this.#sequence = Math.max(this.#sequence, Number(sessionId.slice(2)) || 0);
    this.#actors.set(sessionId, record);
    record.wasRunning = snapshot.status === "active";
    const active = source.kind === "machine" && record.wasRunning ? source.chart.activeStatesOf(snapshot) : [];
    record.timers = this.#createTimers(stored, actor, source, active);
    if (isErrorWithoutState(snapshot)) return { ...snapshot };
    let restored: object = { ...snapshot };
    if (source.kind === "machine") {
      const { children, detached } = rebindChildren(source.chart, snapshot.children ?? {}, active);
      record.detached = detached;
      restored = toRestorableSnapshot(source.chart, { ...snapshot, children });
    }
    return source.logic.restoreSnapshot?.(restored as never, scope) ?? restored;
  }

  #wrapActorScope(record: ActorRecord, given: AnyActorScope): AnyActorScope {
    const { actor, source, parent } = record;
    const enqueue = (action: ChosenAction) => () => {
      if (source.kind !== "machine") return;
      const name = () => `action:${++this.#sequence}`;
      this.#runGuarded(undefined, () => this.#work.addAction(source.chart, action, { name, encode: this.#encode }));
    };
    return {
      ...given,
      id: actor.id,
      sessionId: actor.sessionId,
      // An actor that has already stopped may be known only from a reference in the context.
      stopChild: (child) => this.#isStub(child) || given.stopChild(child),
      actionExecutor: (action) => {
        if (action.type === "xstate.spawnChild" && source.kind === "machine") {
          this.#runGuarded(record, () => source.chart.findActorLogic((action.params as { src: unknown }).src));
        }
        if (systemActions.has(action.type)) return given.actionExecutor(action);
        if (action.type === messageAction) {
          // XState defers initial actions, so the message is copied before later ones can mutate its input.
          const message = this.#runGuarded(undefined, () => copyMessage(action.params));
          return given.actionExecutor({ ...action, exec: () => this.#work.messages.push(message) });
        }
        const chosen = action as ChosenAction;
        if (action.type !== "xstate.emit") return given.actionExecutor({ ...action, exec: enqueue(chosen) });
        // Only the root's events have listeners, and XState calls them after the event's other actions.
        if (parent !== undefined) return;
        const exec = this.#work.runsEmit ? () => given.defer(enqueue(chosen)) : enqueue(chosen);
        given.actionExecutor({ ...action, exec });
      },
    };
  }

  /** Runs code on behalf of an actor. Without an actor, any exception fails the transition. */
  #runGuarded<Result>(record: ActorRecord | undefined, run: () => Result): Result {
    try {
      return run();
    } catch (error) {
      this.#handleError(record, error);
      throw error;
    }
  }

  /** An exception in a child goes to its parent, as in XState, unless it comes from `reject` or from this adapter. */
  #handleError(record: ActorRecord | undefined, error: unknown): void {
    const isRejection = (error as { readonly kind?: unknown } | undefined)?.kind === "quorate-refusal";
    if (record?.parent === undefined || isRejection || isUnsupported(error)) this.#failTransition(error);
  }
}

/** Whether the receiver's chart has a transition for an event; undefined unless the receiver is a machine. */
function handlesEvent(receiver: ActorRecord | undefined, { type }: AnyEventObject): boolean | undefined {
  return receiver?.source.kind === "machine" ? receiver.source.chart.handlesEvent(type) : undefined;
}

function toStoredChild(stored: StoredSystem): StoredChild {
  const { isStarted: _, sequence: _sequence, deletion: _deletion, timers, delays, ...snapshot } = stored;
  return { src: "", sessionId: rootSessionId, snapshot, timers, delays };
}
