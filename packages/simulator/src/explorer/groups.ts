import {
  type Envelope,
  type SecondaryUpdate,
  type TransactionStep,
  type Locked,
  Draft,
  applyOperations,
  commitStep,
  removeCommitRecord,
  emptyEnvelope,
  abortUnlessCommitted,
  unlockStep,
  lockStep,
} from "@quorate/replica/internal";
import type { ProposerId } from "@quorate/synod";
import { subsetsOf } from "../collections.ts";
import { bytesOf, textOf } from "../text.ts";
import type { Emit, System } from "./system.ts";
import { committedUpdateOf } from "../watching/snapshot-check.ts";
import { compareRevisions } from "../invariants/revisions-increase.ts";
import { findAtomicityViolation } from "./transactions.ts";

/** An ideal linearizable register. Each operation that changes it is a round of its own. */
interface Register {
  readonly rounds: number;
  readonly envelope: Envelope;
}

/** The state of a key as it was reported to a caller. `text` has one letter for each write. */
interface Report {
  readonly key: string;
  readonly text: string;
  readonly revision: string;
  readonly version: number;
}

/** The coordinator of a group commit. It may stop at any step, which is equivalent to being arbitrarily slow. */
interface Coordinator {
  readonly name: string;
  /** The keys whose lock requests are in flight. They may take effect at any time, even after the group has ended. */
  readonly asked: string;
  readonly locked: Readonly<Record<string, Locked>>;
  readonly step: "home" | "others" | "decide" | "finish" | "abort" | "over";
  /** The transactions that the coordinator is committing, one letter each, and their results. */
  readonly members: string;
  readonly reports: readonly Report[];
  readonly updates: readonly SecondaryUpdate[];
}

/** A state of the group commit model. */
export interface GroupState {
  readonly registers: Readonly<Record<string, Register>>;
  readonly coordinators: readonly Coordinator[];
  /** An operation that was blocked by a lock, has read the group commit's outcome and is about to release that lock. */
  readonly settler: (SecondaryUpdate & { readonly group: string }) | undefined;
  /** The outcome that was reported for each transaction and plain write, by its letter. */
  readonly told: Readonly<Record<string, "applied" | "not-applied">>;
  readonly reports: readonly Report[];
}

/** The groups and writes to explore. */
export interface GroupScope {
  /** The transactions of each group in arrival order: a letter, and the keys to which the transaction appends it. */
  readonly groups: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** Plain writes: a key and the letter to append to it. */
  readonly writes: readonly (readonly [key: string, letter: string])[];
  /** Whether a transaction may time out as not applied after the commit was sent, which is unsafe. */
  readonly mayWithdrawLate?: boolean;
}

const proposer = "p" as ProposerId;

/**
 * Builds the model of group commit (R23). A group commits any subset of the transactions whose keys it has locked: the
 * others failed to get a lock, timed out or did not fit. Blocked operations may abort or complete a group at any time.
 */
export function groupSystem(scope: GroupScope): System<GroupState> {
  const names = Object.keys(scope.groups);
  const keys = names.flatMap((name) => keysOf(scope, name));
  const registers = Object.fromEntries(keys.map((key) => [key, { rounds: 0, envelope: emptyEnvelope }]));
  const coordinators = names.map((name): Coordinator => ({ ...idle, name, asked: "", step: "home" }));
  return {
    initial: [{ registers, coordinators, settler: undefined, told: {}, reports: [] }],
    expand: (state, emit) => new GroupTransitions(scope, state, emit).emitAll(),
    key: keyOf,
    invariant: (state) => findOutcomeViolation(scope, state) ?? findRevisionViolation(state),
    isGoal: (state) => Object.values(state.registers).every(({ envelope }) => envelope.transactionState === undefined),
  };
}

const idle = { locked: {}, members: "", reports: [], updates: [] } as const;

function keysOf({ groups }: GroupScope, name: string): readonly string[] {
  return [...new Set(Object.values(groups[name] ?? {}).join(""))].toSorted();
}

function keyOf(state: GroupState): string {
  const reports = state.reports.map((report) => Object.values(report).join(" ")).toSorted();
  const told = Object.entries(state.told).map(String).toSorted();
  const coordinators = state.coordinators.map((each) => ({
    ...each,
    locked: Object.entries(each.locked)
      .map(([key, { current, position }]) => `${key} ${current?.revision} ${position.ballot.counter}`)
      .toSorted(),
  }));
  return JSON.stringify({ ...state, coordinators, reports, told }, (_, value: unknown) =>
    value instanceof Uint8Array ? textOf(value) : value,
  );
}

class GroupTransitions {
  readonly #scope: GroupScope;
  readonly #state: GroupState;
  readonly #emit: Emit<GroupState>;

  constructor(scope: GroupScope, state: GroupState, emit: Emit<GroupState>) {
    this.#scope = scope;
    this.#state = state;
    this.#emit = emit;
  }

  emitAll(): void {
    for (const group of this.#state.coordinators) {
      const [primaryKey = "", ...others] = keysOf(this.#scope, group.name);
      for (const key of group.step === "home" ? primaryKey : group.asked)
        this.#emitLock(group, key, primaryKey, others.join(""));
      if (group.step === "others") this.#emitCommitRequests(group);
      if (group.step === "decide") this.#emitCommit(group, primaryKey);
      if (group.step === "finish" || group.step === "abort") this.#emitUnlocks(group, primaryKey);
    }
    this.#emitLockResolutions();
    this.#emitPlainWrites();
  }

  #emitLock(group: Coordinator, key: string, primaryKey: string, others: string): void {
    const { output, registers } = this.#applyStep(
      key,
      lockStep({ transaction: group.name, primaryKey, attempt: 0 }, key === primaryKey),
    );
    const isLocked = output.kind === "held";
    // The group commit cannot proceed until its primary key is locked.
    if (key === primaryKey && !isLocked) return;
    const isInTime = group.step === "home" || group.step === "others";
    const locked = isLocked && isInTime ? { ...group.locked, [key]: output } : group.locked;
    const next: Coordinator =
      key === primaryKey
        ? { ...group, step: "others", asked: others, locked }
        : { ...group, asked: group.asked.replace(key, ""), locked };
    this.#emitStep(`${group.name} ${isLocked ? "locks" : "is refused"} ${key}`, { registers }, next);
  }

  /** The coordinator need not wait for every lock: an unanswered request is one that failed. */
  #emitCommitRequests(group: Coordinator): void {
    const members = Object.entries(this.#scope.groups[group.name] ?? {});
    const ready = members.filter(([, keys]) => keys.split("").every((key) => key in group.locked));
    for (const chosen of subsetsOf(ready).slice(1)) {
      const draft = new Draft(new Map(Object.entries(group.locked)));
      const reports = chosen.flatMap(([letter, keys]) => appendToKeys(draft, keys.split(""), letter));
      const locked = Object.keys(group.locked).toSorted();
      const updates = locked.map((key) => ({ key, write: draft.writeOf(key) }));
      const letters = chosen.map(([letter]) => letter).join("");
      const left = members.filter(([letter]) => !letters.includes(letter)).map(([letter]) => letter);
      const next: Coordinator = { ...group, step: "decide", locked: {}, members: letters, reports, updates };
      this.#emitStep(
        `${group.name} sends the commit of ${letters}`,
        { told: this.#withOutcomes(left, "not-applied") },
        next,
      );
    }
  }

  #emitCommit(group: Coordinator, primaryKey: string): void {
    const [first, ...rest] = group.updates;
    const members = group.members.split("");
    if (this.#scope.mayWithdrawLate === true) {
      this.#emitStep(`${members[0]} times out`, { told: this.#withOutcomes(members.slice(0, 1), "not-applied") });
    }
    const { output, registers } = this.#applyStep(primaryKey, commitStep(group.name, first?.write, rest));
    const next = { ...group, ...idle, updates: rest };
    if (output === "lost") {
      const told = this.#withOutcomes(members, "not-applied");
      return this.#emitStep(`${group.name} finds itself aborted`, { told }, { ...next, step: "abort" });
    }
    const reports = [...this.#state.reports, ...group.reports];
    const told = this.#withOutcomes(members, "applied");
    this.#emitStep(`${group.name} commits`, { registers, reports, told }, { ...next, step: "finish" });
  }

  #emitUnlocks(group: Coordinator, primaryKey: string): void {
    for (const update of group.updates) {
      const write = group.step === "finish" ? update.write : undefined;
      const { registers } = this.#applyStep(update.key, unlockStep(group.name, write));
      const updates = group.updates.filter((other) => other !== update);
      this.#emitStep(`${group.name} unlocks ${update.key}`, { registers }, { ...group, updates });
    }
    if (group.updates.length > 0) return;
    const { registers } = this.#applyStep(primaryKey, removeCommitRecord(group.name));
    this.#emitStep(`${group.name} ends`, { registers }, { ...group, step: "over" });
  }

  #emitLockResolutions(): void {
    const { settler } = this.#state;
    if (settler !== undefined) {
      const { registers } = this.#applyStep(settler.key, unlockStep(settler.group, settler.write));
      return this.#emitStep(`a blocked operation unlocks ${settler.key}`, { registers, settler: undefined });
    }
    for (const [key, { envelope }] of Object.entries(this.#state.registers)) {
      const lock = envelope.transactionState?.lock;
      if (lock === undefined) continue;
      const { output: status, registers } = this.#applyStep(lock.primaryKey, abortUnlessCommitted(lock.transaction));
      const write =
        status.kind === "decided"
          ? status.commitRecord.secondaryUpdates.find((each) => each.key === key)?.write
          : undefined;
      const next = key === lock.primaryKey ? undefined : { key, write, group: lock.transaction };
      this.#emitStep(`an operation blocked on ${key} finds ${lock.transaction} ${status.kind}`, {
        registers,
        settler: next,
      });
    }
  }

  #emitPlainWrites(): void {
    for (const [key, letter] of this.#scope.writes) {
      const { transactionState, payload } = this.#registerAt(key).envelope;
      if (letter in this.#state.told || transactionState?.lock !== undefined) continue;
      const text = payloadText(payload) + letter;
      const write = { payload: bytesOf(text) };
      const step: TransactionStep<number> = () => ({ kind: "mark", transactionState, write, output: 0 });
      const { registers, revision = "", version } = this.#applyStep(key, step);
      const reports = [...this.#state.reports, { key, text, revision, version }];
      this.#emitStep(`${letter} is written to ${key}`, {
        registers,
        reports,
        told: this.#withOutcomes([letter], "applied"),
      });
    }
  }

  /** Applies a production transaction step to a register, in a separate Paxos round. */
  #applyStep<Output>(key: string, transactionStep: TransactionStep<Output>) {
    const before = this.#registerAt(key);
    const rounds = before.rounds + 1;
    const ballot = { epoch: 1, counter: rounds, proposer };
    const operation = {
      change: () => ({ kind: "keep", output: undefined }) as const,
      transactionStep,
      doubt: undefined,
    };
    const input = { envelope: before.envelope, floor: ballot, ballot, origin: proposer, lastNumber: 0 };
    const { envelope, changed, steps } = applyOperations([operation], input);
    const [step] = steps;
    if (step?.kind !== "answer") throw new Error("an operation that is not in doubt must have a result");
    const after = changed ? { rounds, envelope: { ...envelope, entries: [] } } : before;
    const registers = { ...this.#state.registers, [key]: after };
    return { ...step.answer, output: step.answer.output as Output, registers };
  }

  #registerAt(key: string): Register {
    return this.#state.registers[key] as Register;
  }

  /** Records an outcome for the transactions named by `letters`. A caller receives only its first outcome. */
  #withOutcomes(letters: readonly string[], outcome: "applied" | "not-applied"): GroupState["told"] {
    return { ...Object.fromEntries(letters.map((letter) => [letter, outcome])), ...this.#state.told };
  }

  #emitStep(label: string, change: Partial<GroupState>, group?: Coordinator): void {
    const coordinators = this.#state.coordinators.map((each) => (each.name === group?.name ? group : each));
    this.#emit({ ...this.#state, ...change, coordinators }, label);
  }
}

function payloadText(payload: Uint8Array | undefined): string {
  return payload === undefined ? "" : textOf(payload);
}

/** Evaluates one transaction, and returns the key states that will be reported to its caller. */
function appendToKeys(draft: Draft, keys: readonly string[], letter: string): readonly Report[] {
  const writes = new Map(keys.map((key) => [key, bytesOf(payloadText(draft.currentOf(key)?.payload) + letter)]));
  draft.apply({ writes, output: undefined });
  return keys.map((key) => {
    const { payload, revision = "", version = 0 } = draft.currentOf(key) ?? {};
    return { key, text: payloadText(payload), revision, version };
  });
}

/** Returns the value that a read of the key would return. */
export function visibleValue({ registers }: GroupState, key: string): string {
  const update = committedUpdateOf(key, (each) => registers[each]?.envelope.transactionState);
  return payloadText(update?.write?.payload ?? registers[key]?.envelope.payload);
}

/**
 * Checks that each transaction is atomic and has the outcome that was reported, and that all keys agree on the order of
 * transactions.
 */
function findOutcomeViolation({ groups, writes }: GroupScope, state: GroupState): string | undefined {
  const members = Object.values(groups).flatMap((group) => Object.entries(group));
  for (const [letter, keys] of [...members, ...writes.map(([key, letter]) => [letter, key] as const)]) {
    const having = keys.split("").filter((key) => visibleValue(state, key).includes(letter));
    const problem = findAtomicityViolation(keys.split(""), having, state.told[letter]);
    if (problem !== undefined) return `${letter} ${problem}`;
  }
  const texts = Object.keys(state.registers).map((key) => visibleValue(state, key));
  const pairs = texts.flatMap((text) =>
    text.split("").flatMap((a, at) => Array.from(text.slice(at + 1), (b) => a + b)),
  );
  const crossed = pairs.find((pair) => pairs.includes(`${pair[1]}${pair[0]}`));
  return crossed && `${crossed[0]} and ${crossed[1]} were applied in different orders on different keys`;
}

/** Checks that the reported and the stored revisions and versions describe one history for each key. */
function findRevisionViolation(state: GroupState): string | undefined {
  const stored = Object.entries(state.registers).flatMap(([key, { envelope }]) => {
    const { payload, ballot, index, version } = envelope;
    const revision = `${ballot.epoch}.${ballot.counter}.${ballot.proposer}.${index}`;
    return payload === undefined ? [] : [{ key, text: textOf(payload), revision, version }];
  });
  const all = [...state.reports, ...stored];
  for (const { key, text, revision, version } of all) {
    if (!visibleValue(state, key).startsWith(text)) return `${key} was reported as "${text}", which it never was`;
    if (version !== text.length) return `${key} has version ${version} after ${text.length} writes`;
    const other = all.find(
      (each) =>
        each.key === key && Math.sign(compareRevisions(each.revision, revision)) !== Math.sign(each.version - version),
    );
    if (other !== undefined) return `${key} is "${text}" at ${revision}, and "${other.text}" at ${other.revision}`;
  }
  return undefined;
}
