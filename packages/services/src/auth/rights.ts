import { compareKeys, firstPlace } from "@quorate/replica";

// What somebody may do, and whether it is enough (R27). Pure: the one decision for every edge.

export const rightNames = ["read", "write", "execute", "admin"] as const;

/** `admin` is all the others together, and on everything it is the administration of the cluster. */
export type Right = (typeof rightNames)[number];

/** One register, or all that begin so: `kv/config`, `machine/counter/`, or an empty text for everything there is. */
export interface Span {
  readonly on: string;
  readonly isPrefix: boolean;
}

/** What a role allows. */
export interface Grant extends Span {
  readonly right: Right;
}

/** What a call needs. */
export type RequiredPermission =
  /** Anybody may call. */
  | { readonly kind: "nothing" }
  /** Any user. */
  | { readonly kind: "user" }
  | { readonly kind: "administrator" }
  /** Each of these, or nothing is done. */
  | { readonly kind: "each"; readonly wanted: readonly Wanted[] }
  /** This right on something that begins so: the answer leaves out all else. */
  | { readonly kind: "some"; readonly right: Right; readonly within: string };

/** A right on one register, or on all that begin so. */
export interface Wanted {
  readonly right: Right;
  readonly on: string;
  readonly isWhole?: true;
}

export type Refusal = "UNAUTHENTICATED" | "PERMISSION_DENIED";

/** The rights of one user, made ready for the question that each operation asks. */
export class Rights {
  readonly grants: readonly Grant[];
  readonly isAdministrator: boolean;
  /** None lies within another one, so that few have to be looked at. */
  readonly #spans: Readonly<Record<Right, readonly Span[]>>;

  constructor(grants: readonly Grant[]) {
    this.grants = grants;
    this.isAdministrator = administers(grants);
    const spansOf = (right: Right): readonly Span[] =>
      simplified(grants.filter((grant) => grant.right === right || grant.right === "admin"));
    this.#spans = {
      read: spansOf("read"),
      write: spansOf("write"),
      execute: spansOf("execute"),
      admin: spansOf("admin"),
    };
  }

  /** Whether there is this right on one register. */
  allows(right: Right, register: string): boolean {
    const span = lastUpTo(this.#spans[right], register);
    return span !== undefined && covers(span, register);
  }

  /** What there is this right on, of all that begins so: everything of it, some parts in their order, or nothing. */
  within(right: Right, prefix: string): readonly Span[] {
    const spans = this.#spans[right];
    const around = lastUpTo(spans, prefix);
    if (around?.isPrefix === true && covers(around, prefix)) return [{ on: prefix, isPrefix: true }];
    const first = firstPlace(spans.length, (place) => compareKeys(onAt(spans, place), prefix) >= 0);
    const count = firstPlace(spans.length - first, (place) => !onAt(spans, first + place).startsWith(prefix));
    return spans.slice(first, first + count);
  }
}

/** Whether whoever has these may administer the cluster. */
export function administers(grants: readonly Grant[]): boolean {
  return grants.some(({ right, on, isPrefix }) => right === "admin" && isPrefix && on === "");
}

/** The rights of whoever need not be asked. */
export const allRights: Rights = new Rights([{ right: "admin", on: "", isPrefix: true }]);

/** Why somebody may not do this; undefined if it may. Without rights it is nobody that is known. */
export function refusalOf(rights: Rights | undefined, required: RequiredPermission): Refusal | undefined {
  if (required.kind === "nothing") return undefined;
  if (rights === undefined) return "UNAUTHENTICATED";
  return isEnough(rights, required) ? undefined : "PERMISSION_DENIED";
}

function isEnough(rights: Rights, required: Exclude<RequiredPermission, { readonly kind: "nothing" }>): boolean {
  switch (required.kind) {
    case "user":
      return true;
    case "administrator":
      return rights.isAdministrator;
    case "each":
      return required.wanted.every(({ right, on, isWhole }) =>
        isWhole === true ? isAll(rights.within(right, on), on) : rights.allows(right, on),
      );
    case "some":
      return rights.within(required.right, required.within).length > 0;
  }
}

/** Whether the parts are everything that begins so. */
export function isAll([first]: readonly Span[], prefix: string): boolean {
  return first !== undefined && first.isPrefix && first.on === prefix;
}

function onAt(spans: readonly Span[], place: number): string {
  return (spans[place] as Span).on;
}

/** The only one that can cover a register, or all that begin so: whatever begins between the two would lie within it. */
function lastUpTo(spans: readonly Span[], name: string): Span | undefined {
  return spans[firstPlace(spans.length, (place) => compareKeys(onAt(spans, place), name) > 0) - 1];
}

function covers({ on, isPrefix }: Span, register: string): boolean {
  return isPrefix ? register.startsWith(on) : register === on;
}

/** Without what is within another one, and in the order of the registers, so that a list can go from one to the next. */
function simplified(spans: readonly Span[]): readonly Span[] {
  const ordered = spans.toSorted((a, b) => compareKeys(a.on, b.on) || Number(b.isPrefix) - Number(a.isPrefix));
  const kept: Span[] = [];
  for (const { on, isPrefix } of ordered) {
    // What is within a span comes right behind it.
    const last = kept.at(-1);
    if (last === undefined || !covers(last, on)) kept.push({ on, isPrefix });
  }
  return kept;
}
