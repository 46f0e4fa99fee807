// Finds the copies of redacted values in JSON texts, and marks them for later steps (R40). All functions are pure.

/** The positions of redacted values in a text, one for each value. Unlike the values, they may be stored anywhere. */
export type Marks = readonly (readonly [start: number, length: number])[];

/** The parts of an alarm, message or effect that can hold a copy. They never change while it is pending or failed. */
export interface MarkedWork {
  readonly input?: string | undefined;
  readonly meta?: string | undefined;
  readonly effect?: { readonly meta?: string | undefined } | undefined;
  readonly limit?: { readonly key?: string | undefined } | undefined;
  readonly queue?: string | undefined;
  readonly redacted?: Marks | undefined;
}

export const placeholder = "[redacted]";
/** The number of values that one step looks for. Each costs a scan of its input, state and work. */
export const valuesMax = 256;
/** A value may be marked twice: as it is, and escaped inside nested JSON. */
export const marksMax: number = 2 * valuesMax;
/** A shorter value must be a whole word, because it occurs in IDs and times by chance. */
const substringLengthMin = 6;
const scalarPattern = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** The values that occur in the strings, keys or numbers of a JSON text. */
export function copiesIn(json: string | undefined, values: readonly string[]): readonly string[] {
  const candidates = values.filter((value) => json?.includes(escapeJson(value)));
  if (candidates.length === 0) return candidates;
  const scalars = (json?.match(scalarPattern) ?? []).map(decodeScalar).join("\n");
  return candidates.filter((value) => splitAt(scalars, value).length > 1);
}

/** Replaces the values in the strings, keys and numbers of a JSON text. */
export function hideCopies(json: string, values: readonly string[]): string {
  const copies = copiesIn(json, values).toSorted((one, other) => other.length - one.length);
  if (copies.length === 0) return json;
  return json.replaceAll(scalarPattern, (scalar) => {
    const text = decodeScalar(scalar);
    const hidden = copies
      .filter((value) => text.includes(value))
      .reduce((pieces, value) => pieces.flatMap((piece) => splitAt(piece, value)), text.split(placeholder))
      .join(placeholder);
    return hidden === text ? scalar : JSON.stringify(hidden);
  });
}

/** Marks values that {@link copiesIn} has found. */
export function markValues(json: string, values: readonly string[]): Marks | undefined {
  const marks = values
    .map(escapeJson)
    .map((value) => [json.indexOf(value), value.length] as const)
    .filter(([start]) => start >= 0);
  return marks.length === 0 ? undefined : marks;
}

export function markedValues(json: string, marks: Marks = []): readonly string[] {
  return marks.flatMap(([start, length]) => {
    try {
      return decodeScalar(`"${json.slice(start, start + length)}"`) || [];
    } catch {
      // A restored backup entry may have any marks.
      return [];
    }
  });
}

export function markWork<Work extends MarkedWork>(work: Work, values: readonly string[]): Work {
  if (values.length === 0) return work;
  const text = textOf(work);
  const redacted = markValues(text, copiesIn(text, values));
  return redacted === undefined ? work : { ...work, redacted };
}

export function markedValuesOf(work: MarkedWork): readonly string[] {
  return work.redacted === undefined ? [] : markedValues(textOf(work), work.redacted);
}

/** A value as it appears inside a JSON string. */
export function escapeJson(value: string): string {
  return JSON.stringify(value).slice(1, -1);
}

/** Stored marks refer to this text, so its layout is part of the format. */
function textOf({ input, meta, effect, limit, queue }: MarkedWork): string {
  return [input, meta ?? effect?.meta, JSON.stringify(limit?.key), JSON.stringify(queue)].join(" ");
}

function decodeScalar(scalar: string): string {
  return scalar.startsWith('"') ? (JSON.parse(scalar) as string) : scalar;
}

function splitAt(text: string, value: string): readonly string[] {
  if (value.length >= substringLengthMin) return text.split(value);
  return text.split(new RegExp(`(?<![A-Za-z0-9])${RegExp.escape(value)}(?![A-Za-z0-9])`));
}
