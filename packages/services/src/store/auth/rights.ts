import { compareKeys, findFirstIndex } from "@quorate/replica/internal";

// The permissions of a user, and whether they allow a request (R27). Pure, and shared by all interfaces.

export const rightNames = ["read", "write", "execute", "backup", "admin"] as const;

/**
 * A kind of permission. `admin` includes the others. If it is granted on everything, it allows cluster
 * administration.
 */
export type Right = (typeof rightNames)[number];

/** One register or a prefix: `kv/config`, `machine/counter/`, or the empty prefix for everything. */
export interface Span {
  readonly on: string;
  readonly isPrefix: boolean;
}

/** One permission of a role. */
export interface Grant extends Span {
  readonly right: Right;
}

/** The permission that a request requires. */
export type RequiredPermission =
  /** No authentication is required. */
  | { readonly kind: "nothing" }
  /** Any authenticated user. */
  | { readonly kind: "user" }
  /** `joinUrl` is set if the request only adds the node at that URL, which a restriction may allow. */
  | { readonly kind: "administrator"; readonly joinUrl?: string | undefined }
  /** All of these permissions. `isAudited` logs an allowed request too, as for an administrator. */
  | { readonly kind: "each"; readonly wanted: readonly PermissionCheck[]; readonly isAudited?: true }
  /** This permission on anything under the prefix. The response omits what the caller may not access. */
  | { readonly kind: "some"; readonly right: Right; readonly within: string };

/** A permission on one register or, with `isWhole`, on a whole prefix. */
export interface PermissionCheck {
  readonly right: Right;
  readonly on: string;
  readonly isWhole?: true;
}

export type DenialReason = "UNAUTHENTICATED" | "PERMISSION_DENIED";

/** The permissions of one user, indexed for fast checks. */
export class Rights {
  readonly grants: readonly Grant[];
  readonly isAdministrator: boolean;
  /** The keys and prefixes of each permission, sorted and non-overlapping, so that a check is a binary search. */
  readonly #spans: Readonly<Record<Right, readonly Span[]>>;

  constructor(grants: readonly Grant[]) {
    this.grants = grants;
    this.isAdministrator = grantsAdministration(grants);
    const spansOf = (right: Right): readonly Span[] =>
      normalizeSpans(grants.filter((grant) => grant.right === right || grant.right === "admin"));
    this.#spans = {
      read: spansOf("read"),
      write: spansOf("write"),
      execute: spansOf("execute"),
      backup: spansOf("backup"),
      admin: spansOf("admin"),
    };
  }

  /** Whether the user has this permission on one register. */
  allows(right: Right, register: string): boolean {
    const span = lastSpanAtOrBefore(this.#spans[right], register);
    return span !== undefined && covers(span, register);
  }

  /** The sorted spans under a prefix on which the user has this permission. */
  within(right: Right, prefix: string): readonly Span[] {
    const spans = this.#spans[right];
    const preceding = lastSpanAtOrBefore(spans, prefix);
    if (preceding?.isPrefix === true && covers(preceding, prefix)) return [{ on: prefix, isPrefix: true }];
    const first = findFirstIndex(spans.length, (index) => compareKeys(spanNameAt(spans, index), prefix) >= 0);
    const count = findFirstIndex(spans.length - first, (index) => !spanNameAt(spans, first + index).startsWith(prefix));
    return spans.slice(first, first + count);
  }
}

/** Whether these grants allow cluster administration. */
export function grantsAdministration(grants: readonly Grant[]): boolean {
  return grants.some(({ right, on, isPrefix }) => right === "admin" && isPrefix && on === "");
}

/** The permissions of nodes, and of every caller while authentication is disabled. */
export const allRights: Rights = new Rights([{ right: "admin", on: "", isPrefix: true }]);

/** The reason to deny a request, or undefined to allow it. `rights` is undefined for an unauthenticated caller. */
export function denialReasonFor(rights: Rights | undefined, required: RequiredPermission): DenialReason | undefined {
  if (required.kind === "nothing") return undefined;
  if (rights === undefined) return "UNAUTHENTICATED";
  return hasPermission(rights, required) ? undefined : "PERMISSION_DENIED";
}

function hasPermission(rights: Rights, required: Exclude<RequiredPermission, { readonly kind: "nothing" }>): boolean {
  switch (required.kind) {
    case "user":
      return true;
    case "administrator":
      return rights.isAdministrator;
    case "each":
      return required.wanted.every(({ right, on, isWhole }) =>
        isWhole === true ? coversPrefix(rights.within(right, on), on) : rights.allows(right, on),
      );
    case "some":
      return rights.within(required.right, required.within).length > 0;
  }
}

/** Whether the spans cover the whole prefix. */
export function coversPrefix([first]: readonly Span[], prefix: string): boolean {
  return first !== undefined && first.isPrefix && first.on === prefix;
}

function spanNameAt(spans: readonly Span[], index: number): string {
  return (spans[index] as Span).on;
}

/** Returns the only span that can cover `name`. Spans do not overlap, so an earlier one ends before this one starts. */
function lastSpanAtOrBefore(spans: readonly Span[], name: string): Span | undefined {
  return spans[findFirstIndex(spans.length, (index) => compareKeys(spanNameAt(spans, index), name) > 0) - 1];
}

/** Whether the span contains the register. */
export function covers({ on, isPrefix }: Span, register: string): boolean {
  return isPrefix ? register.startsWith(on) : register === on;
}

/** Sorts spans in key order and removes those that are nested in another. */
export function normalizeSpans(spans: readonly Span[]): readonly Span[] {
  const ordered = spans.toSorted((a, b) => compareKeys(a.on, b.on) || Number(b.isPrefix) - Number(a.isPrefix));
  const kept: Span[] = [];
  for (const { on, isPrefix } of ordered) {
    // A nested span sorts directly after the span that contains it.
    const last = kept.at(-1);
    if (last === undefined || !covers(last, on)) kept.push({ on, isPrefix });
  }
  return kept;
}
