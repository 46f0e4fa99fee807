import { isDeepStrictEqual } from "node:util";
import type { KeyValue } from "../../../apps/etcd/src/wire/messages.ts";

/** A key and its new value, or undefined if it was deleted. */
export type Change = readonly [key: string, value: string | undefined];

/** Reports a violated invariant, with its rule in docs/internals/rules.md. */
export type Report = (invariant: string, rule: string, detail: string) => void;

/** Every write also sets this key to its id, which identifies its revision. */
export const markerKey = "last";

/** A write that sets `key`, or deletes all keys before it. */
export interface Write {
  readonly id: string;
  readonly kind: "put" | "deleteBefore";
  readonly key: string;
  /** It applies only if the key was last changed before this revision. */
  readonly unchangedSince: number;
  /** The highest revision that any caller had seen when the call started. */
  readonly floor: number;
  /** The revision of its response, or how it failed. */
  outcome: number | "not-applied" | "unknown";
}

/** A read of all keys. */
export interface Read {
  readonly revision: number;
  readonly floor: number;
  readonly entries: readonly (readonly [key: string, value: string, modRevision: number])[];
}

/** The state in which a history begins. */
export type Start = Pick<Read, "revision" | "entries">;

type State = Map<string, Read["entries"][number]>;

/**
 * Checks linearizability without a search. The revisions claim a total order, so it is enough that this order respects
 * real time, and that replaying it explains every response.
 */
export class RevisionHistory {
  readonly writes = new Map<string, Write>();
  readonly reads: Read[] = [];
  /** The highest revision in any response or event. */
  highest: number;
  /** Some watcher has seen each revision up to this one. */
  watchedThrough: number;
  readonly start: Start;
  readonly #changes = new Map<number, readonly Change[]>();
  readonly #report: Report;

  constructor(report: Report, start: Start = { revision: 1, entries: [] }) {
    this.start = start;
    this.highest = this.watchedThrough = start.revision;
    this.#report = report;
  }

  observe(revision: number): void {
    this.highest = Math.max(this.highest, revision);
  }

  addRevision(revision: number, changes: readonly Change[]): void {
    this.#expect("a revision has one content", "E1", revision, changes, this.#changes.get(revision) ?? changes);
    this.#changes.set(revision, changes);
    this.observe(revision);
    while (this.#changes.has(this.watchedThrough + 1)) this.watchedThrough++;
  }

  /** Checks everything up to `watchedThrough`. */
  check(): void {
    const state = this.#startState();
    const applied = new Map<string, number>();
    const reads = Map.groupBy(this.reads, ({ revision }) => revision);
    for (let revision = this.start.revision; revision <= this.watchedThrough; revision++) {
      const changes = this.#changes.get(revision) ?? [];
      const write = this.writes.get(changes.find(([key]) => key === markerKey)?.[1] ?? "");
      if (write !== undefined) {
        this.#expect("a write is applied at most once", "E2", revision, applied.get(write.id) ?? revision, revision);
        applied.set(write.id, revision);
        this.#checkWrite(write, revision, changes, state);
      }
      this.#apply(state, revision);
      for (const { floor, entries } of reads.get(revision) ?? []) {
        if (revision < floor) this.#report("reads are linearizable", "E3", `read revision ${revision} after ${floor}`);
        this.#expect("a read returns the state at its revision", "E4", revision, entries, sorted(state));
      }
    }
    for (const { id, outcome } of this.writes.values()) {
      if (typeof outcome !== "number" || outcome > this.watchedThrough) continue;
      this.#expect("no acknowledged write is lost", "E1", outcome, applied.get(id), outcome);
    }
  }

  /** Returns the last revision that had exactly these keys, or 0. */
  findRevisionWith(kvs: readonly KeyValue[]): number {
    const state = this.#startState();
    let found = 0;
    for (let revision = this.start.revision; revision <= this.watchedThrough; revision++) {
      this.#apply(state, revision);
      if (isDeepStrictEqual(sorted(state), toEntries(kvs))) found = revision;
    }
    return found;
  }

  /**
   * Returns a key that is inconsistent with the last write in a rescued state. The writes that were concurrent with that
   * one may or may not be included, because the last rescued entry need not have been chosen.
   */
  findInconsistentKey(kvs: readonly KeyValue[]): string | undefined {
    const rescued: State = new Map(toEntries(kvs).map((entry) => [entry[0], entry]));
    const [, lastId = "", end = 0] = rescued.get(markerKey) ?? [];
    const settled = Math.min(this.writes.get(lastId)?.floor ?? 0, this.watchedThrough);
    const state = this.#startState();
    for (let revision = this.start.revision; revision <= settled; revision++) this.#apply(state, revision);
    const writes = [...this.writes.values()];
    const concurrent = writes.filter(
      ({ floor, outcome }) => floor < end && (typeof outcome !== "number" || outcome > settled),
    );
    const isExplained = (key: string): boolean =>
      isDeepStrictEqual(rescued.get(key), state.get(key)) ||
      concurrent.some((write) =>
        rescued.has(key) ? write.id === rescued.get(key)?.[1] : write.kind === "deleteBefore" && key < write.key,
      );
    return writes.find(({ key }) => !isExplained(key))?.key;
  }

  #startState(): State {
    return new Map(this.start.entries.map((entry) => [entry[0], entry]));
  }

  #apply(state: State, revision: number): void {
    for (const [key, value] of this.#changes.get(revision) ?? []) {
      if (value === undefined) state.delete(key);
      else state.set(key, [key, value, revision]);
    }
  }

  #checkWrite(write: Write, revision: number, changes: readonly Change[], state: State): void {
    const { id, kind, key, unchangedSince, floor, outcome } = write;
    const detail = `revision ${revision} has ${JSON.stringify(write)}`;
    if (outcome === "not-applied") this.#report("a call reported as not applied has no effect", "E2", detail);
    if (revision <= floor || (state.get(key)?.[2] ?? 0) >= unchangedSince)
      this.#report("writes are linearizable", "E1", detail);
    const deleted = [...state.keys()].filter((other) => other < key).toSorted();
    const expected = kind === "put" ? [[key, id]] : deleted.map((other) => [other, undefined]);
    this.#expect("a revision has the changes of its write", "E4", revision, changes, [[markerKey, id], ...expected]);
  }

  #expect(invariant: string, rule: string, revision: number, actual: unknown, expected: unknown): void {
    if (isDeepStrictEqual(actual, expected)) return;
    this.#report(
      invariant,
      rule,
      `revision ${revision}: expected ${JSON.stringify(expected)}, got ${JSON.stringify(actual)}`,
    );
  }
}

export function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString();
}

export function toEntries(kvs: readonly KeyValue[]): Read["entries"] {
  return kvs.map(({ key, value, modRevision }) => [textOf(key), textOf(value), modRevision]);
}

function sorted(state: State): Read["entries"] {
  return [...state.values()].toSorted(([a], [b]) => (a < b ? -1 : 1));
}
