import type { AnyActorRef, AnyActorScope, AnyMachineSnapshot, AnyStateMachine } from "xstate";
import type { Chart, Invoke, Source } from "./chart.ts";
import { type Reaction, type StateName, findState, nameFromId, stateNameOf } from "./identity.ts";
import type { StoredTimers, Timers } from "./timers.ts";
import { unsupportedError } from "./unsupported.ts";
import { copyOf } from "./values.ts";

/** An actor of an instance, during one transition. */
export interface ActorRecord {
  readonly actor: AnyActorRef;
  readonly source: Source;
  readonly parent: ActorRecord | undefined;
  readonly children: ActorRecord[];
  readonly systemId: string | undefined;
  readonly syncSnapshot: boolean | undefined;
  timers: Timers;
  /** The stored children that match no invoke of the current chart. */
  detached: Readonly<Record<string, StoredChild>>;
  /** "restored" means running since before this transition, and "started" means started during it. */
  phase: "created" | "restored" | "started" | "stopped";
  /** Whether the actor was running before this transition. */
  wasRunning: boolean;
}

/** The JSON form of an actor's snapshot. */
export interface Persisted {
  readonly status: string;
  readonly children?: Readonly<Record<string, StoredChild>>;
  readonly historyValue?: Readonly<Record<string, readonly { readonly id: string }[]>>;
}

/** A child in its parent's snapshot: XState's persisted form, plus what XState would lose. */
export interface StoredChild extends StoredTimers {
  readonly src: string;
  readonly snapshot: Persisted;
  readonly systemId?: string | undefined;
  readonly syncSnapshot?: boolean | undefined;
  /** Absent in old snapshots, whose spawned actors never ran. */
  readonly sessionId?: string;
  /** The actor's id, unless it is the key under which the child is stored. */
  readonly id?: string | undefined;
  /** False for a spawned actor. Absent in old snapshots. */
  readonly invoke?: StoredInvoke | false;
  /** Set while no active state has the child's invoke. */
  readonly isDetached?: true | undefined;
}

/** The `invoke` that started a child, described by the chart that last ran the instance. */
export interface StoredInvoke extends StateName, Reaction {
  /** Identifies inline logic. */
  readonly code?: string | undefined;
}

/**
 * Whether an actor can still receive events. XState leaves the children of a failed machine running, but this adapter
 * stops them.
 */
export function isRunning({ actor, phase, parent }: ActorRecord): boolean {
  if (phase === "created" || phase === "stopped" || actor.getSnapshot().status !== "active") return false;
  return parent === undefined || isRunning(parent);
}

/** Whether a snapshot has no state besides its error, like that of a machine that failed to start in XState 5.19. */
export function isErrorWithoutState(snapshot: { readonly status: string }): boolean {
  return snapshot.status === "error" && !("value" in snapshot);
}

/**
 * Returns an actor's first snapshot. Its input and initial context may be constants that all instances share, so the
 * entry actions get copies.
 */
export function initialSnapshot(source: Source, scope: AnyActorScope, input: unknown): AnyMachineSnapshot {
  if (source.kind !== "machine") return source.logic.getInitialSnapshot(scope, copyOf(input));
  const { machine } = source.chart;
  const given: unknown = machine.config.context;
  const context = typeof given === "function" ? (args: object) => copyOf(given(args)) : copyOf(given);
  const derived: unknown = Object.create(machine, { config: { value: { ...machine.config, context } } });
  // The machine's own method is bound to it, and would read the original context.
  const prototype = Object.getPrototypeOf(machine) as AnyStateMachine;
  return prototype.getInitialSnapshot.call(derived, scope, copyOf(input));
}

/** Applies `convert` to the fields of a snapshot that hold the user's values. */
export function convertValues(snapshot: object, convert: (value: unknown) => unknown): object {
  const fields = snapshot as Record<string, unknown>;
  for (const key of ["context", "output", "error", "input"]) {
    if (fields[key] !== undefined) fields[key] = convert(fields[key]);
  }
  return snapshot;
}

/** Returns the JSON form of an actor and its descendants. */
export function persist(record: ActorRecord, encode: (value: unknown) => unknown): Persisted {
  return convertValues(persistedSnapshot(record, encode), encode) as Persisted;
}

/** Returns a new object whose own values are not encoded yet. */
function persistedSnapshot(record: ActorRecord, encode: (value: unknown) => unknown): object {
  const { actor, source } = record;
  const snapshot = actor.getSnapshot() as AnyMachineSnapshot;
  if (isErrorWithoutState(snapshot)) return { ...snapshot };
  if (source.kind !== "machine") return { ...source.logic.getPersistedSnapshot(snapshot) };
  // XState's own form cannot hold a reference to a parent or sibling, or a child that is not in `children`.
  const bare = source.logic.getPersistedSnapshot({ ...snapshot, context: {}, children: {} });
  const invokes = source.chart.invokesOfStates(snapshot._nodes);
  const children = isRunning(record)
    ? [
        ...record.children.flatMap((child) => persistChild(child, snapshot, invokes, encode)),
        ...Object.entries(record.detached),
      ]
    : [];
  const persisted = { ...bare, context: snapshot.context, children: Object.fromEntries(children) };
  return mapHistoryStates(persisted, (id) => ({ id }));
}

function persistChild(
  child: ActorRecord,
  { children }: AnyMachineSnapshot,
  invokes: ReadonlyMap<string, Invoke>,
  encode: (value: unknown) => unknown,
) {
  const { actor, source, systemId, syncSnapshot } = child;
  const { id, sessionId } = actor;
  // A child keeps running when a later one takes its key, as happens to all that `spawnChild` starts without an id.
  const listed = Object.keys(children).find((key) => children[key] === actor);
  const hasEnded = ["done", "error"].includes(actor.getSnapshot().status);
  if (!isRunning(child) && !(hasEnded && listed !== undefined)) return [];
  const key = listed ?? sessionId;
  const invoke = invokes.get(key);
  const stored: StoredChild = {
    src: source.name,
    sessionId,
    id: id === key ? undefined : id,
    invoke: invoke?.source === source && storedInvoke(invoke),
    systemId,
    syncSnapshot: syncSnapshot || undefined,
    snapshot: persist(child, encode),
    ...child.timers.stored,
  };
  return [[key, stored] as const];
}

function storedInvoke({ node, targets, hash, code }: Invoke): StoredInvoke {
  return { ...stateNameOf(node), targets, hash, code };
}

/** Converts a machine's stored snapshot to what XState restores. Each child gets its whole entry as its `snapshot`. */
export function toRestorableSnapshot(chart: Chart, persisted: Persisted): object {
  const children = Object.entries(persisted.children ?? {}).flatMap(([key, child]) => {
    const source = chart.sources.find(({ name }) => name === child.src);
    // Such children were stored without ever being started.
    if (child.sessionId === undefined && (source === undefined || source.kind === "unsupported")) return [];
    if (source === undefined) {
      throw unsupportedError(
        `the child ${JSON.stringify(key)} runs the actor ${JSON.stringify(child.src)}, which ${chart.machine.id} no longer defines; restore it, or change the child in migrate`,
      );
    }
    return [[key, { ...child, src: source.reference, snapshot: child }] as const];
  });
  const snapshot = { ...persisted, children: Object.fromEntries(children) };
  return mapHistoryStates(snapshot, (id) => findState(chart.nodes, nameFromId(id)));
}

/**
 * Replaces the state nodes in a snapshot's history, and drops those that `convert` does not know. They are stored as
 * `{ id }`, as recent versions of XState do; 5.19 neither writes nor reads that form.
 */
function mapHistoryStates(snapshot: object, convert: (id: string) => { readonly id: string } | undefined): object {
  const { historyValue = {} } = snapshot as Persisted;
  const entries = Object.entries(historyValue)
    .map(([key, nodes]) => [convert(key)?.id ?? key, nodes.flatMap(({ id }) => convert(id) ?? [])] as const)
    .filter(([, nodes]) => nodes.length > 0);
  return { ...snapshot, historyValue: Object.fromEntries(entries) };
}
