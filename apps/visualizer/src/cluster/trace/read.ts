/** One event of a trace file, as the simulator documents it. */
export interface TraceRecord {
  readonly atMs: number;
  readonly kind: string;
  readonly where: string;
  readonly detail: string;
  readonly data?: unknown;
}

/** A trace file: a simulator run and its violation. */
export interface TraceFile {
  readonly seed: number;
  readonly hash: string;
  readonly virtualMs: number;
  readonly plan: unknown;
  readonly violation: TraceViolation | undefined;
  readonly events: readonly TraceRecord[];
}

export interface TraceViolation {
  readonly invariant: string;
  readonly rule: string;
  readonly detail: string;
}

/** Parses a trace file. Throws a TypeError that describes the problem and how to fix it. */
export function readTrace(text: string): TraceFile {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw new TypeError("The file is not valid JSON. Open the file that --trace wrote, not the .txt or .html file.");
  }
  if (typeof value !== "object" || value === null || !("format" in value) || !("events" in value)) {
    throw new TypeError(
      "The file is not a trace: the format and events fields are missing. Write one with npm run simulate -- --seed N --trace FILE.",
    );
  }
  const { format, seed, hash, virtualMs, plan, violation, events } = value as Record<string, unknown>;
  if (format !== 1) throw new TypeError(`The trace must have format 1, got ${JSON.stringify(format)}.`);
  if (!Array.isArray(events) || events.length === 0) throw new TypeError("The trace contains no events.");
  const invalidIndex = events.findIndex((event) => !isRecord(event));
  if (invalidIndex >= 0)
    throw new TypeError(
      `The file is damaged: event ${invalidIndex} must have the form { atMs, kind, where, detail, data }.`,
    );
  return {
    seed: Number(seed),
    hash: String(hash),
    virtualMs: Number(virtualMs),
    plan,
    violation: parseViolation(violation),
    events: events as readonly TraceRecord[],
  };
}

function isRecord(event: unknown): boolean {
  if (!isObject(event)) return false;
  const { atMs, kind, where, detail, data } = event;
  const hasStrings = typeof kind === "string" && typeof where === "string" && typeof detail === "string";
  if (!hasStrings || !Number.isFinite(atMs)) return false;
  if (data === undefined) return true;
  if (kind === "send" || kind === "arrive") return isFrame(data);
  return kind !== "durable" || (isObject(data) && isUndefinedOr(data["registers"], isListOf(isRegister)));
}

/** Validates the frame fields that the diagrams use. Other fields are only displayed verbatim. */
function isFrame(data: unknown): boolean {
  if (!isObject(data)) return false;
  const { address, from, seen, messages } = data;
  const hasValidLists = isUndefinedOr(seen, isListOf(isObject)) && isUndefinedOr(messages, isListOf(isObject));
  return hasValidLists && isUndefinedOr(address, (value) => typeof value === "string") && isUndefinedOr(from, isObject);
}

function isRegister(value: unknown): boolean {
  if (!isObject(value) || typeof value["key"] !== "string") return false;
  return isUndefinedOr(value["promised"], isBallot) && isUndefinedOr(value["accepted"], isBallot);
}

function isBallot(value: unknown): boolean {
  if (!isObject(value)) return false;
  return Number.isFinite(value["epoch"]) && Number.isFinite(value["counter"]) && typeof value["proposer"] === "string";
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function isUndefinedOr(value: unknown, isValid: (value: unknown) => boolean): boolean {
  return value === undefined || isValid(value);
}

function isListOf(isValid: (value: unknown) => boolean): (value: unknown) => boolean {
  return (value) => Array.isArray(value) && value.every(isValid);
}

function parseViolation(value: unknown): TraceViolation | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  const { invariant, rule, detail } = value as Record<string, unknown>;
  return { invariant: String(invariant), rule: String(rule), detail: String(detail) };
}
