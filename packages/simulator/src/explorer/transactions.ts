import {
  type Envelope,
  type SecondaryUpdate,
  type Lock,
  type TransactionStep,
  type TransactionState,
  commitStep,
  removeCommitRecord,
  emptyEnvelope,
  abortUnlessCommitted,
  unlockStep,
  lockStep,
} from "@quorate/replica/internal";
import { bytesOf, textOf } from "../text.ts";
import type { Emit, System } from "./system.ts";
import { committedUpdateOf } from "../watching/snapshot-check.ts";

/** An ideal linearizable register (R1 to R17). The model explores only how transactions combine registers. */
interface Register {
  /** The register's value: one letter for each operation that changed it. */
  readonly text: string;
  readonly marks: TransactionState | undefined;
}

/** One operation on a register. It takes effect at any time after it was sent, once or never. */
interface Sent {
  readonly kind: "hold" | "decide" | "finish" | "drop";
  readonly key: string;
}

/** A transaction and its coordinator, which may die at any time. */
interface Coordinator {
  readonly name: string;
  readonly isAlive: boolean;
  /** The values that the transaction read from the keys it locked. */
  readonly seen: Readonly<Record<string, string>>;
  readonly sent: readonly Sent[];
  readonly told: "applied" | "not-applied" | undefined;
}

/** A client that found a lock and has asked the primary key for the transaction's outcome. */
interface LockResolution {
  readonly key: string;
  readonly transaction: string;
  readonly finish: SecondaryUpdate | undefined;
}

export interface TransactionModelState {
  readonly registers: Readonly<Record<string, Register>>;
  readonly coordinators: readonly Coordinator[];
  readonly settler: LockResolution | undefined;
  /** The acknowledged non-transactional writes, as key and letter. */
  readonly written: readonly string[];
}

/** The transactions and writes to explore. */
export interface TransactionScope {
  /** The keys of each transaction, by its letter; each appends its letter to all of them. */
  readonly transactions: Readonly<Record<string, string>>;
  /** Non-transactional writes: a key and the letter to append to it. */
  readonly writes: readonly (readonly [key: string, letter: string])[];
  /** Whether the primary key is locked before the other keys, as R23 requires. Default: true. */
  readonly isHomeFirst?: boolean;
}

/**
 * Builds the model of transactions over registers, in which coordinators crash and other clients resolve their locks.
 */
export function transactionSystem(scope: TransactionScope): System<TransactionModelState> {
  const keys = [...new Set(Object.values(scope.transactions).join(""))].toSorted();
  const registers = Object.fromEntries(keys.map((key) => [key, { text: "", marks: undefined }]));
  const coordinators = Object.keys(scope.transactions).map(
    (name): Coordinator => ({ name, isAlive: true, seen: {}, sent: [], told: undefined }),
  );
  return {
    initial: [{ registers, coordinators, settler: undefined, written: [] }],
    expand: (state, emit) => new TransactionTransitions(scope, state, emit).emitAll(),
    key: (state) => JSON.stringify(state),
    invariant: (state) => findViolation(scope, state),
    isGoal: (state) => Object.values(state.registers).every(({ marks }) => marks === undefined),
  };
}

class TransactionTransitions {
  readonly #scope: TransactionScope;
  readonly #state: TransactionModelState;
  readonly #emit: Emit<TransactionModelState>;

  constructor(scope: TransactionScope, state: TransactionModelState, emit: Emit<TransactionModelState>) {
    this.#scope = scope;
    this.#state = state;
    this.#emit = emit;
  }

  emitAll(): void {
    for (const coordinator of this.#state.coordinators) {
      this.#emitRequests(coordinator);
      for (const sent of coordinator.sent) this.#emitDelivery(coordinator, sent);
      if (coordinator.isAlive && coordinator.told === undefined) {
        this.#emitStep(`${coordinator.name} dies`, {}, { ...coordinator, isAlive: false });
      }
    }
    this.#emitLockResolutions();
    this.#emitPlainWrites();
  }

  /** Sends a coordinator's next request once it has the responses it needs. */
  #emitRequests(coordinator: Coordinator): void {
    const { name, isAlive, seen, sent, told } = coordinator;
    if (!isAlive || sent.length > 0 || told === "not-applied") return;
    const keys = this.#keysOf(name);
    const [primaryKey = "", ...others] = keys;
    const missing = keys.filter((key) => seen[key] === undefined);
    if (told === undefined && missing.length > 0) {
      const asked = this.#scope.isHomeFirst !== false && missing.includes(primaryKey) ? [primaryKey] : missing;
      const lockRequests = asked.map((key): Sent => ({ kind: "hold", key }));
      return this.#emitStep(`${name} asks to hold ${asked.join(", ")}`, {}, { ...coordinator, sent: lockRequests });
    }
    if (told === undefined) {
      const next = { ...coordinator, sent: [{ kind: "decide", key: primaryKey }] as const };
      return this.#emitStep(`${name} sends its decision to ${primaryKey}`, {}, next);
    }
    const remaining = others.filter((key) => seen[key] !== undefined);
    const next: readonly Sent[] =
      remaining.length > 0 ? remaining.map((key) => ({ kind: "finish", key })) : [{ kind: "drop", key: primaryKey }];
    if (seen[primaryKey] === undefined) return;
    const label = `${name} goes on with ${next.map(({ kind, key }) => `${kind} ${key}`).join(", ")}`;
    this.#emitStep(label, {}, { ...coordinator, sent: next });
  }

  /** Applies a request. The coordinator receives the response if it is alive. */
  #emitDelivery(coordinator: Coordinator, sent: Sent): void {
    const { name, isAlive, seen } = coordinator;
    const { kind, key } = sent;
    const rest = coordinator.sent.filter((each) => each !== sent);
    const before = { ...coordinator, sent: rest };
    const label = `${key} takes ${kind} of ${name}`;
    const [primaryKey = "", ...others] = this.#keysOf(name);
    const omitSeenKey = (gone: string) => Object.fromEntries(Object.entries(seen).filter(([each]) => each !== gone));
    // A crashed coordinator does not receive the response.
    const emitResult = (registers: TransactionModelState["registers"], change: Partial<Coordinator>): void =>
      this.#emitStep(label, { registers }, isAlive ? { ...before, ...change } : before);
    switch (kind) {
      case "hold": {
        const lock: Lock = { transaction: name, primaryKey, attempt: 0 };
        const { registers, output } = this.#applyStep(key, lockStep(lock, key === primaryKey));
        const isLocked = output.kind === "held";
        const text = isLocked && output.current !== undefined ? textOf(output.current.payload) : "";
        return emitResult(registers, isLocked ? { seen: { ...seen, [key]: text } } : { told: "not-applied" });
      }
      case "decide": {
        const secondaryUpdates = others.map((other) => appendUpdateFor(other, seen, name));
        const write = appendUpdateFor(primaryKey, seen, name).write;
        const { registers, output } = this.#applyStep(key, commitStep(name, write, secondaryUpdates));
        return emitResult(registers, { told: output === "decided" ? "applied" : "not-applied" });
      }
      case "finish": {
        const { registers } = this.#applyStep(key, unlockStep(name, appendUpdateFor(key, seen, name).write));
        return emitResult(registers, { seen: omitSeenKey(key) });
      }
      case "drop": {
        const { registers } = this.#applyStep(key, removeCommitRecord(name));
        return emitResult(registers, { seen: omitSeenKey(primaryKey) });
      }
    }
  }

  /** A client finds a lock, queries its primary key, and releases the lock later or never. */
  #emitLockResolutions(): void {
    const { settler, registers: before } = this.#state;
    if (settler !== undefined) {
      const { key, transaction, finish: found } = settler;
      const { registers } = this.#applyStep(key, unlockStep(transaction, found?.write));
      this.#emitStep(`${key} is freed of ${transaction}`, { registers, settler: undefined });
      return this.#emitStep("the process that met a hold crashes", { settler: undefined });
    }
    for (const [key, { marks }] of Object.entries(before)) {
      const record = marks?.commitRecord;
      const isLocked = (update: SecondaryUpdate) =>
        before[update.key]?.marks?.lock?.transaction === record?.transaction;
      if (record !== undefined && !record.secondaryUpdates.some(isLocked)) {
        const { registers } = this.#applyStep(key, removeCommitRecord(record.transaction));
        this.#emitStep(`the note of ${record.transaction} goes`, { registers });
      }
      const lock = marks?.lock;
      if (lock === undefined) continue;
      const { registers, output: status } = this.#applyStep(lock.primaryKey, abortUnlessCommitted(lock.transaction));
      const met = `somebody meets the hold of ${lock.transaction} on ${key}, and its home says ${status.kind}`;
      const found =
        status.kind === "decided" ? status.commitRecord.secondaryUpdates.find((one) => one.key === key) : undefined;
      const next = key === lock.primaryKey ? undefined : { key, transaction: lock.transaction, finish: found };
      this.#emitStep(met, { registers, settler: next });
    }
  }

  /** Applies a non-transactional write, which takes effect immediately if the key is not locked. */
  #emitPlainWrites(): void {
    for (const [key, letter] of this.#scope.writes) {
      const register = this.#registerAt(key);
      const name = `${key}${letter}`;
      if (this.#state.written.includes(name) || register.marks?.lock !== undefined) continue;
      const written = [...this.#state.written, name];
      const registers = { ...this.#state.registers, [key]: { ...register, text: register.text + letter } };
      this.#emitStep(`${letter} is written to ${key}`, { registers, written });
    }
  }

  /** Applies a production step function to a register. */
  #applyStep<Output>(key: string, step: TransactionStep<Output>) {
    const { text, marks: transactionState } = this.#registerAt(key);
    const content: Envelope = { ...emptyEnvelope, version: 1, payload: bytesOf(text) };
    const done = step(transactionState === undefined ? content : { ...content, transactionState }, content);
    if (done.kind === "keep") return { registers: this.#state.registers, output: done.output };
    const payload = done.write?.payload;
    const register = { text: payload === undefined ? text : textOf(payload), marks: done.transactionState };
    return { registers: { ...this.#state.registers, [key]: register }, output: done.output };
  }

  #keysOf(transaction: string): readonly string[] {
    return (this.#scope.transactions[transaction] ?? "").split("");
  }

  #registerAt(key: string): Register {
    return this.#state.registers[key] ?? { text: "", marks: undefined };
  }

  #emitStep(label: string, change: Partial<TransactionModelState>, coordinator?: Coordinator): void {
    const coordinators = this.#state.coordinators.map((each) => (each.name === coordinator?.name ? coordinator : each));
    this.#emit({ ...this.#state, ...change, coordinators }, label);
  }
}

/** Returns a transaction's write to a key, which appends its letter to the value that it read. */
function appendUpdateFor(key: string, seen: Readonly<Record<string, string>>, letter: string): SecondaryUpdate {
  return { key, write: { payload: bytesOf(`${seen[key] ?? ""}${letter}`) } };
}

/** The value that a read of the key would return. */
function readVisibleValue({ registers }: TransactionModelState, key: string): string {
  const payload = committedUpdateOf(key, (each) => registers[each]?.marks)?.write?.payload;
  return payload === undefined ? (registers[key]?.text ?? "") : textOf(payload);
}

/** Checks that transactions are atomic and serializable, and that no acknowledged write is lost. */
function findViolation({ transactions }: TransactionScope, state: TransactionModelState): string | undefined {
  const texts = new Map(Object.keys(state.registers).map((key) => [key, readVisibleValue(state, key)]));
  for (const { name, told } of state.coordinators) {
    const keys = (transactions[name] ?? "").split("");
    const having = keys.filter((key) => texts.get(key)?.includes(name));
    const problem = findAtomicityViolation(keys, having, told);
    if (problem !== undefined) return `transaction ${name} ${problem}`;
  }
  for (const name of state.written) {
    const [key = "", letter = ""] = name;
    if (texts.get(key)?.includes(letter) !== true) return `the acknowledged write of ${letter} to ${key} was lost`;
  }
  const [one, other] = Object.keys(transactions);
  if (one === undefined || other === undefined) return undefined;
  const orders = [...texts.values()].flatMap((text) =>
    text.includes(one) && text.includes(other) ? [text.indexOf(one) < text.indexOf(other)] : [],
  );
  return new Set(orders).size > 1
    ? `transactions ${one} and ${other} were applied in different orders on different keys`
    : undefined;
}

/** Checks that a transaction took effect on all of its `keys` or on none, in agreement with its reported outcome. */
export function findAtomicityViolation(
  keys: readonly string[],
  having: readonly string[],
  told: Coordinator["told"],
): string | undefined {
  if (having.length === 0) return told === "applied" ? "was acknowledged but lost" : undefined;
  if (having.length < keys.length) return `was applied only to ${having.join(", ")}`;
  return told === "not-applied" ? "was reported as not applied but took effect" : undefined;
}
