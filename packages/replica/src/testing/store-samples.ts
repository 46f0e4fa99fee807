import type { Ballot, Register } from "@quorate/synod";
import { compareKeys } from "../encoding/keys.ts";
import type { AcceptorStore, StorePage } from "../api/ports.ts";
import { encodeText } from "../encoding/text.ts";
import { assertDeepEqual } from "./same.ts";

/** Returns a register whose value was accepted at the given ballot counter. */
export function acceptedRegister(counter: number, value: string): Register {
  const accepted = ballotOf(counter, "p1");
  return { promised: counter % 2 === 0 ? accepted : ballotOf(counter + 1, "p2"), accepted, value: bytesOf(value) };
}

/** Returns a register that holds only a promise. */
export function promiseOnlyRegister(counter: number): Register {
  return { promised: ballotOf(counter, "p1"), accepted: { ...ballotOf(0, ""), epoch: 0 }, value: undefined };
}

/** A minimal assertion. `label` names the value in the failure message. */
export function expect(actual: unknown, label = "the result"): { toEqual(wanted: unknown): void } {
  return { toEqual: (wanted) => assertDeepEqual(normalize(actual), normalize(wanted), label) };
}

/** The UTF-8 bytes of a text. */
export const bytesOf: (text: string) => Uint8Array = encodeText;

/** A deterministic, unsorted list of distinct keys of mixed lengths and scripts. */
export function sampleKeys(count: number): string[] {
  const heads = ["key/", "\u00fc", "\ue000", "\u{1f600}", "z"];
  return Array.from({ length: count }, (_, index) => `${heads[index % heads.length]}${(index * 7919) % 100_003}`);
}

/** Sorts keys in the order in which every store lists them. */
export function sortedKeys(keys: readonly string[]): string[] {
  return keys.toSorted(compareKeys);
}

/**
 * Lists page by page until the end, or until there are `count` entries. Throws on an empty page that is not the last.
 */
export async function listAllPages(
  store: AcceptorStore,
  entriesMax: number,
  bytesMax: number,
  count: number,
): Promise<StorePage["entries"]> {
  const entries: (readonly [string, Register])[] = [];
  for (;;) {
    const page = await store.list(entries.at(-1)?.[0], entriesMax, bytesMax);
    entries.push(...page.entries);
    if (page.last || entries.length >= count) return entries;
    if (page.entries.length === 0)
      throw new Error(
        `the store returned an empty page after ${entries.length} entries without marking it as the last`,
      );
  }
}

/** Throws unless the call rejects. `what` names it in the message. */
export async function expectRejection(call: Promise<unknown>, what: string): Promise<void> {
  const [{ status }] = await Promise.allSettled([call]);
  if (status === "fulfilled") throw new Error(`expected ${what} to reject, but it resolved`);
}

function ballotOf(counter: number, proposer: string): Ballot {
  return { epoch: 1, counter, proposer: proposer as Ballot["proposer"] };
}

/** In a head, the metadata records are unordered, and a missing level is 1. */
function normalize(value: unknown): unknown {
  if (typeof value !== "object" || value === null || !("meta" in value) || !(value.meta instanceof Map)) return value;
  const { level = 1 } = value as { readonly level?: number };
  return { ...value, level, meta: [...value.meta].toSorted(([a], [b]) => (a < b ? -1 : 1)) };
}
