import { textOf } from "../text.ts";
import { type GroupScope, type GroupState, groupSystem, visibleValue } from "./groups.ts";
import type { Emit, System } from "./system.ts";

/** The values of some keys. Values only grow, so each also serves as its own revision. */
type KeyValues = Readonly<Record<string, string>>;

/** A lock-free read on the node that coordinates the first group commit in the model. */
interface Reader {
  /** Whether the read arrived before the group's commit request was sent. */
  readonly isEarly: boolean;
  /** Every state that the keys being read have had since the read arrived. */
  readonly states: readonly string[];
  /** The previous result, or the cached revisions. */
  readonly before: KeyValues;
  readonly after: KeyValues;
  /** The keys on which the read has encountered the group's lock, and that it has not resolved yet. */
  readonly met: string;
}

/** A state of the model of reads without locks. */
export interface GroupReadState {
  readonly groups: GroupState;
  /** The values that the group's commit writes to its locked keys. */
  readonly draft: KeyValues;
  readonly isCommitted: boolean;
  readonly reader: Reader | "idle" | "done";
}

/** The groups, writes and read to explore. */
export interface GroupReadScope extends GroupScope {
  /** The keys to read. */
  readonly read: string;
  /** A deliberate bug to inject, which the exploration should detect. */
  readonly flaw?: "answers a late reader" | "reads behind a sent commit" | "reads once";
}

/** Adds a read without locks (R23) to the model of group commit. Its result must have been current during the read. */
export function groupReadSystem(scope: GroupReadScope): System<GroupReadState> {
  const groups = groupSystem(scope);
  return {
    initial: groups.initial.map((each) => ({ groups: each, draft: {}, isCommitted: false, reader: "idle" })),
    expand: (state, emit) => {
      const { reader } = state;
      if (reader === "done") return;
      groups.expand(state.groups, (next, label) => emit(applyGroupStep(scope, state, next), label));
      if (reader === "idle") startReadForEachCacheState(scope, state, emit);
      else emitReadSteps(scope, state, reader, emit);
    },
    key: (state) => JSON.stringify({ ...state, groups: groups.key(state.groups) }),
    invariant: () => undefined,
  };
}

function localCoordinatorOf({ coordinators }: GroupState): GroupState["coordinators"][number] {
  return coordinators[0] as GroupState["coordinators"][number];
}

function isCommitSent(groups: GroupState): boolean {
  return !["home", "others"].includes(localCoordinatorOf(groups).step);
}

function lockedValueOf(groups: GroupState, key: string): string | undefined {
  const locked = localCoordinatorOf(groups).locked[key];
  return locked && textOf(locked.current?.payload ?? new Uint8Array());
}

function joinValues({ read }: GroupReadScope, textAt: (key: string) => string | undefined): string {
  return read.split("").map(textAt).join("|");
}

/** Applies a step of the groups, and records what the reader's node learns from it. */
function applyGroupStep(scope: GroupReadScope, state: GroupReadState, groups: GroupState): GroupReadState {
  const { step, updates } = localCoordinatorOf(groups);
  const drafted = updates.map(({ key, write }) => [
    key,
    write?.payload ? textOf(write.payload) : lockedValueOf(state.groups, key),
  ]);
  const draft =
    step === "decide" && !isCommitSent(state.groups) ? (Object.fromEntries(drafted) as KeyValues) : state.draft;
  const next = { ...state, groups, draft, isCommitted: state.isCommitted || step === "finish" };
  if (typeof state.reader === "string") return next;
  const states = [...new Set([...state.reader.states, joinValues(scope, (key) => visibleValue(groups, key))])];
  return { ...next, reader: { ...state.reader, states } };
}

/** Starts the read once for each combination of committed revisions that the reader's node may have cached. */
function startReadForEachCacheState(scope: GroupReadScope, state: GroupReadState, emit: Emit<GroupReadState>): void {
  let cachedRevisions: readonly KeyValues[] = [{}];
  for (const key of scope.read) {
    const text = visibleValue(state.groups, key);
    const texts = Array.from({ length: text.length + 1 }, (_, length) => text.slice(0, length));
    cachedRevisions = cachedRevisions.flatMap((memory) => texts.map((each) => ({ ...memory, [key]: each })));
  }
  const states = [joinValues(scope, (key) => visibleValue(state.groups, key))];
  const isEarly = !isCommitSent(state.groups);
  for (const before of cachedRevisions)
    emit({ ...state, reader: { isEarly, states, before, after: {}, met: "" } }, "a read arrives");
}

function emitReadSteps(scope: GroupReadScope, state: GroupReadState, reader: Reader, emit: Emit<GroupReadState>): void {
  const { groups, draft, isCommitted } = state;
  const keys = scope.read.split("");
  const emitReaderStep = (change: Partial<Reader>, label: string) =>
    emit({ ...state, reader: { ...reader, ...change } }, label);
  const finishRead = (texts: KeyValues, label: string): void => {
    const result = joinValues(scope, (key) => texts[key]);
    const broken = reader.states.includes(result) ? undefined : `the keys were never "${result}" during the read`;
    emit({ ...state, reader: "done" }, label, broken);
  };
  if (isCommitted && (reader.isEarly || scope.flaw === "answers a late reader") && keys.every((key) => key in draft)) {
    finishRead(draft, "the group answers the read");
  }
  const unread = keys.filter((key) => !(key in reader.after));
  for (const key of unread) {
    const { transactionState, payload = new Uint8Array() } = groups.registers[key]?.envelope ?? {};
    const withValueRead = (text: string) => ({
      after: { ...reader.after, [key]: text },
      met: reader.met.replace(key, ""),
    });
    if (reader.met.includes(key)) {
      const locked = scope.flaw === "reads behind a sent commit" ? textOf(payload) : lockedValueOf(groups, key);
      const text = isCommitted && scope.flaw !== "reads behind a sent commit" ? draft[key] : locked;
      if (text !== undefined) emitReaderStep(withValueRead(text), `the group supplies ${key}`);
    } else if (transactionState?.lock === undefined)
      emitReaderStep(withValueRead(textOf(payload)), `the read finds ${key}`);
    else if (transactionState.lock.transaction === localCoordinatorOf(groups).name)
      emitReaderStep({ met: reader.met + key }, `the read meets a lock on ${key}`);
  }
  if (unread.length > 0) return;
  const isConfirmed = scope.flaw === "reads once" || keys.every((key) => reader.before[key] === reader.after[key]);
  if (isConfirmed) finishRead(reader.after, "the read ends");
  else emitReaderStep({ before: reader.after, after: {} }, "the read starts again");
}
