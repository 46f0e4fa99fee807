import type { CallOptions } from "@quorate/client";
import { type Json, encodeJson } from "@quorate/machine";
import { Batches, type Weighed } from "./batches.ts";
import type { Registers } from "./claim.ts";
import { failure } from "./error.ts";
import { Journal } from "./journal.ts";
import { requireKnownOptions } from "./options.ts";
import { eventsMax, placeOf, positionOf } from "./position.ts";

/** An event and its place in the log. Positions grow, and are not without gaps: `from: position + 1` is the next event. */
export interface LogEntry<Event> {
  readonly position: number;
  readonly event: Event;
}

/** Where to begin. Time limits are those of a step, of which a long log takes many. */
export interface ReadOptions extends CallOptions {
  /** Only events at this position or behind it; unless given all there are. */
  readonly from?: number | undefined;
}

/** A log that only grows at its end, and shrinks at its beginning. Every operation rejects with a QuorateError. */
export interface Log<Event> {
  readonly name: string;
  /**
   * Appends events, 1,000 at most, next to each other, once or not at all. Resolves with the position of the first. What is
   * appended at the same time travels together.
   */
  append(events: readonly Event[], options?: CallOptions): Promise<{ readonly position: number }>;
  /** Everything that was appended before this was called, for `for await`. */
  read(options?: ReadOptions): AsyncGenerator<LogEntry<Event>, void>;
  /** The same, and then what is appended, until the loop is left or the signal ends it. */
  follow(options?: ReadOptions): AsyncGenerator<LogEntry<Event>, void>;
  /**
   * Deletes events before this position, but none that was appended together with one that stays. Resolves with where the log
   * begins now. Whoever reads what is gone is told by LOG_TRIMMED.
   */
  trim(before: number, options?: CallOptions): Promise<{ readonly begin: number }>;
  /** The position of the first event, and one behind the last. */
  bounds(options?: CallOptions): Promise<{ readonly begin: number; readonly end: number }>;
}

interface Appended extends Weighed {
  readonly texts: readonly string[];
}

/** The log of this name; it is there as soon as something is appended. */
export function openLog<Event = Json>(client: Registers, name: string): Log<Event> {
  if (typeof name !== "string" || name === "") throw new TypeError("the name of a log is a text that is not empty");
  const journal = new Journal(client, name);
  let known: number | undefined;
  const batches = new Batches<Appended, number>(async (items, patience) => {
    const texts = items.flatMap((item) => item.texts);
    const number = await journal.append(known, texts, patience);
    known = number + 1;
    let index = 0;
    return items.map(({ events }) => {
      const position = positionOf(number, index);
      index += events;
      return () => position;
    });
  });
  return {
    name,
    async append(events, options = {}) {
      requireKnownOptions("append", options);
      return { position: await batches.ask(appendedOf(events), options) };
    },
    read: (options = {}) => entries<Event>(journal, options, false),
    follow: (options = {}) => entries<Event>(journal, options, true),
    async trim(before, options = {}) {
      requireKnownOptions("trim", options);
      const [number] = placeOf(requirePosition("before", before));
      const { begin } = await journal.bounds(options);
      const end = number > begin ? await journal.end(options) : begin;
      if (number > end) throw beyond(name, end);
      await journal.trim(Math.max(begin, number), options);
      return { begin: positionOf(Math.max(begin, number)) };
    },
    async bounds(options = {}) {
      requireKnownOptions("bounds", options);
      const { begin } = await journal.bounds(options);
      return { begin: positionOf(begin), end: positionOf(await journal.end(options)) };
    },
  };
}

async function* entries<Event>(
  journal: Journal,
  { from, ...options }: ReadOptions,
  isLive: boolean,
): AsyncGenerator<LogEntry<Event>, void> {
  requireKnownOptions(isLive ? "follow" : "read", options, ["from", "timeoutMs", "signal"]);
  const first = from === undefined ? positionOf((await journal.bounds(options)).begin) : requirePosition("from", from);
  let [next] = placeOf(first);
  do {
    for await (const { number, events } of journal.batches(next, options)) {
      next = number + 1;
      for (const [index, event] of events.entries()) {
        const position = positionOf(number, index);
        if (position >= first) yield { position, event: event as Event };
      }
    }
    if (isLive) await journal.has(next, options);
  } while (isLive);
}

function beyond(name: string, end: number): Error {
  return failure("INVALID_ARGUMENT", `the log ${name} ends before position ${positionOf(end)}`);
}

function requirePosition(what: string, position: number): number {
  if (Number.isSafeInteger(position) && position >= 0) return position;
  throw failure("INVALID_ARGUMENT", `${what} is a position, a whole number, not ${String(position)}`);
}

/** The texts as they are now: whoever appends may change its events meanwhile. */
function appendedOf(events: readonly unknown[]): Appended {
  if (!Array.isArray(events) || events.length === 0 || events.length > eventsMax) {
    throw failure("INVALID_ARGUMENT", `append takes a list of 1 to ${eventsMax} events`);
  }
  const texts = events.map((event: unknown, index) => {
    const encoded = encodeJson(event, `events[${index}]`);
    if (encoded.kind === "not-json") throw failure("INVALID_ARGUMENT", encoded.message);
    return encoded.text;
  });
  return { texts, events: texts.length, bytes: texts.reduce((sum, text) => sum + Buffer.byteLength(text), 0) };
}
