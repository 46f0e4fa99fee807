/** One event in the trace of a run. */
export interface TraceEvent {
  readonly atMs: number;
  readonly kind: string;
  /**
   * The subject of the event: a node, client, administrator, `network` or `storm` (the fault injector). For a
   * violation, the invariant's name.
   */
  readonly where: string;
  readonly detail: string;
  /**
   * Structured details for visualization: the frame of a "send" or "arrive" event, or the registers of a "durable"
   * event.
   */
  readonly data?: unknown;
}

/**
 * Records the events of a run. The hash is always computed, from numbers only; detail text is built only for events
 * that are kept.
 */
export class Trace {
  readonly #now: () => number;
  readonly #eventsMax: number;
  readonly #codes = new Map<string, number>();
  readonly events: TraceEvent[] = [];
  #low = 0x811c9dc5;
  #high = 0x1b873593;

  /** Keeps the last `eventsMax` events; none with 0. */
  constructor(now: () => number, eventsMax: number) {
    this.#now = now;
    this.#eventsMax = eventsMax;
  }

  note(kind: string, where: string, number: number, detail: () => string, data?: () => unknown): void {
    const atMs = this.#now();
    this.#mixIntoHash(atMs);
    this.#mixIntoHash(this.#hashOfText(kind));
    this.#mixIntoHash(this.#hashOfText(where));
    this.#mixIntoHash(number);
    if (this.#eventsMax === 0) return;
    this.events.push({ atMs, kind, where, detail: detail(), ...(data && { data: data() }) });
    // Dropping half of the buffered events at a time amortizes the cost.
    if (this.events.length >= 2 * this.#eventsMax) this.events.splice(0, this.#eventsMax);
  }

  /** The hash of all events so far, as 16 hexadecimal digits. */
  get hash(): string {
    return [this.#high, this.#low].map((half) => (half >>> 0).toString(16).padStart(8, "0")).join("");
  }

  #mixIntoHash(value: number): void {
    this.#low = Math.imul(this.#low ^ value, 0x01000193);
    this.#high = Math.imul(this.#high ^ this.#low ^ (value >>> 16), 0x85ebca6b) + 0x9e3779b9;
  }

  /** Hashes a string and caches the result. */
  #hashOfText(text: string): number {
    const known = this.#codes.get(text);
    if (known !== undefined) return known;
    let code = 0;
    for (let index = 0; index < text.length; index++) code = Math.imul(code ^ text.charCodeAt(index), 0x01000193);
    this.#codes.set(text, code);
    return code;
  }
}

/** Formats a trace as text, one event per line. */
export function renderTrace(events: readonly TraceEvent[]): string {
  return events
    .map(({ atMs, kind, where, detail }) => `${String(atMs).padStart(7)} ms  ${where.padEnd(10)} ${kind} ${detail}`)
    .map((line) => `${line.trimEnd()}\n`)
    .join("");
}
