import { compareBallots } from "@quorate/synod";
import type { Change, Current } from "../api/change.ts";
import type { Outcome } from "../api/error.ts";
import type { Frame } from "../api/frame.ts";
import { decodeText, encodeText } from "../encoding/text.ts";

/** The output of a change that the ledger tracks. */
export type LedgerOutput =
  | { readonly kind: "appended" }
  | { readonly kind: "mismatch" }
  /** `tags` lists the tags that the deleted value contained. */
  | { readonly kind: "deleted"; readonly tags: readonly string[] };

/** Returns the unique strings (tags) that the test clients have appended to a register. */
function tagsOf(current: Pick<Current, "payload"> | undefined): readonly string[] {
  return current === undefined ? [] : decodeText(current.payload).split(";").slice(0, -1);
}

/**
 * Appends a tag. With `expected`, it appends only if the key has that revision, or is absent if the revision is
 * undefined.
 */
export function appendTag(
  tag: string,
  expected: { readonly revision: string | undefined } | "anything",
): Change<LedgerOutput> {
  return (current) => {
    if (expected !== "anything" && expected.revision !== current?.revision) {
      return { kind: "keep", output: { kind: "mismatch" } };
    }
    const payload = encodeText([...tagsOf(current), tag].map((each) => `${each};`).join(""));
    return { kind: "write", payload, output: { kind: "appended" } };
  };
}

/** Deletes the key and outputs the tags that it contained. */
export const deleteKey: Change<LedgerOutput> = (current) =>
  current === undefined
    ? { kind: "keep", output: { kind: "mismatch" } }
    : { kind: "delete", output: { kind: "deleted", tags: tagsOf(current) } };

/** Compares revisions in the replica's order. The result is negative if `a` is older. */
export function compareRevisions(a: string, b: string): number {
  const [left, right] = [partsOf(a), partsOf(b)];
  return compareBallots(left.ballot, right.ballot) || left.index - right.index;
}

function partsOf(revision: string) {
  const [epoch, counter, proposer = "", index] = revision.split(".");
  return {
    ballot: { epoch: Number(epoch), counter: Number(counter), proposer: proposer as never },
    index: Number(index),
  };
}

interface Entry {
  readonly key: string;
  readonly outcome: Outcome;
}

/**
 * Records the responses that clients received, and finds contradictions. Each append adds a unique string (its tag), so
 * a tag that appears twice was applied twice.
 */
export class Ledger {
  readonly #tags = new Map<string, Entry>();
  /** How often each tag was found in deleted values and in the final values. */
  readonly #found = new Map<string, number>();
  /** The keys that a delete with an unknown outcome may have removed. */
  readonly #lossy = new Set<string>();
  readonly #deletedKeys = new Set<string>();
  readonly #newestRevision = new Map<string, string>();
  readonly #bases = new Map<string, string>();
  readonly #accepts = new Map<string, string>();
  readonly problems: string[] = [];

  get counts(): Readonly<Record<Outcome, number>> {
    const counts = { applied: 0, "not-applied": 0, unknown: 0 };
    for (const { outcome } of this.#tags.values()) counts[outcome]++;
    return counts;
  }

  /** Returns the newest revision of a key that any client has seen. Call it before an operation starts. */
  newestRevision(key: string): string | undefined {
    return this.#newestRevision.get(key);
  }

  /** Records the outcome of an append. `since` is the newest revision that was known when the operation started. */
  recordAppend(key: string, tag: string, outcome: Outcome, revision?: string, since?: string): void {
    this.#tags.set(tag, { key, outcome });
    if (revision !== undefined) this.#checkRevision(key, revision, since, `the write of ${tag}`, true);
  }

  /** Records a successful compare-and-set on `base`. No other one may succeed on that revision. */
  recordCompareAndSet(key: string, base: string | undefined, tag: string): void {
    if (base === undefined) return;
    const rival = this.#bases.get(`${key} ${base}`);
    if (rival !== undefined) this.problems.push(`${key}: ${rival} and ${tag} both replaced revision ${base}`);
    this.#bases.set(`${key} ${base}`, tag);
  }

  /** Records that a delete is about to be sent, after which the key may be absent. */
  beginDelete(key: string): void {
    this.#deletedKeys.add(key);
  }

  recordDelete(key: string, result: LedgerOutput | "unknown"): void {
    if (result === "unknown") this.#lossy.add(key);
    else if (result.kind === "deleted") for (const tag of result.tags) this.#countTag(key, tag);
  }

  recordRead(key: string, current: Current | undefined, since: string | undefined): void {
    if (current !== undefined) this.#checkRevision(key, current.revision, since, "a read", false);
    else if (since !== undefined && !this.#deletedKeys.has(key)) this.problems.push(`${key}: a read found nothing`);
  }

  /** Checks, for every accept in a frame, that its ballot never carries two different values (R15). */
  checkAccepts({ messages }: Frame): void {
    for (const { body } of messages) {
      if (body.kind !== "accept") continue;
      const { ballot, value } = body;
      const name = `${body.key} ${ballot.epoch}.${ballot.counter}.${ballot.proposer}`;
      const bytes = value.join();
      if ((this.#accepts.get(name) ?? bytes) !== bytes) this.problems.push(`ballot ${name} carried two values`);
      this.#accepts.set(name, bytes);
    }
  }

  /** Records the final value of a key, which accounts for its remaining tags. */
  recordFinal(key: string, current: Current | undefined): void {
    for (const tag of tagsOf(current)) this.#countTag(key, tag);
  }

  /** Checks that acknowledged tags appear exactly once, unknown ones at most once, and the others never. */
  checkOutcomes(): void {
    for (const [tag, { key, outcome }] of this.#tags) {
      const count = this.#found.get(tag) ?? 0;
      const isLost = outcome === "applied" && count === 0 && !this.#lossy.has(key);
      const isExtra = count > (outcome === "not-applied" ? 0 : 1);
      if (isLost || isExtra) this.problems.push(`${key}: ${tag} is ${outcome} and was found ${count} times`);
    }
  }

  #countTag(key: string, tag: string): void {
    const entry = this.#tags.get(tag);
    if (entry !== undefined && entry.key !== key) this.problems.push(`${tag} of ${entry.key} is in ${key}`);
    this.#found.set(tag, (this.#found.get(tag) ?? 0) + 1);
  }

  #checkRevision(key: string, revision: string, since: string | undefined, what: string, isNew: boolean): void {
    const order = since === undefined ? 1 : compareRevisions(revision, since);
    if (order < 0 || (isNew && order === 0)) {
      this.problems.push(`${key}: ${what} has revision ${revision}, after ${since} was known`);
    }
    const newest = this.#newestRevision.get(key);
    if (newest === undefined || compareRevisions(revision, newest) > 0) this.#newestRevision.set(key, revision);
  }
}
