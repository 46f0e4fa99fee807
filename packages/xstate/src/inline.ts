import type { Chart } from "./chart.ts";
import { hash, normalizeSource } from "./identity.ts";

/** The effect type of all inline code, so that a worker also claims the effects of code that was moved or removed. */
export const inlineType = "xstate.inline";

/** Identifies an inline function in a pending effect. */
export interface InlineName {
  /** The function's name by position. */
  readonly type: string;
  /** The number of inline functions in its list. */
  readonly of: number;
  /** The hash of its source. Absent in a minified build, whose source cannot be compared with another. */
  readonly source?: string | undefined;
  /** If other functions have the same source, as closures do: its list, and its position among those in the list. */
  readonly twin?: string | undefined;
}

const minificationProbe = (notMinified: unknown): unknown => notMinified;
const isMinified = !String(minificationProbe).includes("notMinified");

/** Names the inline promise actors and actions of a machine and its children by their source (R30). */
export class InlineCode {
  readonly #names = new Map<string, InlineName>();

  constructor(root: Chart) {
    const all = [...root.reachableCharts()].flatMap((chart) =>
      [...chart.inline].map(([type, { code, kind }]) => {
        const source = hash(`${kind} ${normalizeSource(code)}`);
        return { type, code, source, list: type.replaceAll(/:\d+(?=>|$)/g, "") };
      }),
    );
    for (const entry of all) {
      const { type, code, source, list } = entry;
      const siblings = all.filter((each) => each.list === list);
      const same = siblings.filter((each) => each.source === source);
      const hasTwin = all.some((each) => each.source === source && each.code !== code);
      const twin = hasTwin ? `${hash(list)} ${same.indexOf(entry)}/${same.length}` : undefined;
      this.#names.set(type, { type, of: siblings.length, ...(isMinified ? {} : { source, twin }) });
    }
  }

  /** The name to store for the function with this effect type; undefined unless it is inline. */
  nameOf(type: string): InlineName | undefined {
    return this.#names.get(type);
  }

  /** The current effect type of a stored function; undefined if it was changed or removed, or is ambiguous. */
  find({ type, of, source, twin }: InlineName): string | undefined {
    const atPosition = this.#names.get(type);
    if (isMinified || source === undefined) return atPosition?.of === of ? type : undefined;
    const same = [...this.#names.values()].filter((each) => each.source === source);
    const found = same.filter((each) => each.twin === twin);
    if (found.length > 0) return (found.find((each) => each === atPosition) ?? found[0])?.type;
    // A function with the same source was added or removed elsewhere, and this list is unchanged.
    const hasUniqueSource = (name: string | undefined): boolean => name === undefined || name.endsWith(" 0/1");
    const isInPlace = atPosition?.source === source && atPosition.of === of;
    return isInPlace && hasUniqueSource(twin) && hasUniqueSource(atPosition.twin) ? type : undefined;
  }
}
