import type { CallOptions } from "@quorate/client";
import { requireOptions } from "@quorate/client/local";
import { type Json, encodeJson } from "@quorate/machine";
import { Batcher, type BatchItem } from "./batches.ts";
import type { Registers } from "./claim.ts";
import { invalidArgument } from "./error.ts";
import { Journal } from "./journal.ts";
import { eventsMax, batchOf, positionOf } from "./position.ts";

/**
 * An event and its position in the log. Positions increase but have gaps. To continue after an entry, read with `from:
 * position + 1`.
 */
export interface LogEntry<Event> {
  readonly position: number;
  readonly event: Event;
}

/** Options for reading a log. `timeoutMs` applies to each request, not to the whole read. */
export interface ReadOptions extends CallOptions {
  /** Reads events at or after this position. Default: the beginning of the log. */
  readonly from?: number | undefined;
}

/**
 * An append-only log of JSON events that can be trimmed from the beginning. Failed operations reject with a
 * QuorateError.
 */
export interface Log<Event> {
  readonly name: string;
  /**
   * Atomically appends up to 1,000 events at consecutive positions, at most once. Resolves with the position of the
   * first. Concurrent appends are batched into one write.
   */
  append(events: readonly Event[], options?: CallOptions): Promise<{ readonly position: number }>;
  /** Iterates over the log's events, including every event appended before the call. */
  read(options?: ReadOptions): AsyncGenerator<LogEntry<Event>, void>;
  /** Like `read`, but then waits for new events, until the loop exits or the signal is aborted. */
  follow(options?: ReadOptions): AsyncGenerator<LogEntry<Event>, void>;
  /**
   * Deletes the events before this position, except those in the same batch as a retained event. Resolves with the
   * log's new first position. Reading deleted events fails with `LOG_TRIMMED`.
   */
  trim(before: number, options?: CallOptions): Promise<{ readonly begin: number }>;
  /** Returns the position of the first event, and a position after the last event. */
  bounds(options?: CallOptions): Promise<{ readonly begin: number; readonly end: number }>;
}

interface SerializedEvents extends BatchItem {
  readonly texts: readonly string[];
}

/** Opens the log with this name. The log is created by its first append. */
export function openLog<Event = Json>(client: Registers, name: string): Log<Event> {
  if (typeof name !== "string" || name === "")
    throw new TypeError(`log name must be a non-empty string, got ${name === "" ? '""' : typeof name}`);
  return logOf(new Journal(client, name));
}

/** Returns the log in these registers. `beforeTrim` is called with the first batch that a trim will keep. */
export function logOf<Event>(
  journal: Journal,
  beforeTrim?: (begin: number, options: CallOptions) => Promise<void>,
): Log<Event> {
  const { name } = journal;
  let known: number | undefined;
  const batches = new Batcher<SerializedEvents, number>(async (items, deadline) => {
    const texts = items.flatMap((item) => item.texts);
    const number = await journal.append(known, texts, deadline);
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
      requireOptions(options);
      return { position: await batches.submit(serializeEvents(events), options) };
    },
    read: (options = {}) => readEntries<Event>(journal, options, false),
    follow: (options = {}) => readEntries<Event>(journal, options, true),
    async trim(before, options = {}) {
      requireOptions(options);
      const number = batchOf(requirePosition("before", before));
      const { begin, end } = await journal.readRange(options);
      if (number > end)
        throw invalidArgument(`before must be at most ${positionOf(end)}, the end of log ${name}, got ${before}`);
      await beforeTrim?.(number, options);
      await journal.trim(Math.max(begin, number), options);
      return { begin: positionOf(Math.max(begin, number)) };
    },
    async bounds(options = {}) {
      requireOptions(options);
      const { begin, end } = await journal.readRange(options);
      return { begin: positionOf(begin), end: positionOf(end) };
    },
  };
}

async function* readEntries<Event>(
  journal: Journal,
  given: ReadOptions,
  isLive: boolean,
): AsyncGenerator<LogEntry<Event>, void> {
  requireOptions(given, { from: true });
  const { from, ...options } = given;
  const first =
    from === undefined ? positionOf((await journal.readBounds(options)).begin) : requirePosition("from", from);
  let next = batchOf(first);
  do {
    for await (const { number, events } of journal.readBatches(next, options)) {
      next = number + 1;
      for (const [index, event] of events.entries()) {
        const position = positionOf(number, index);
        if (position >= first) yield { position, event: event as Event };
      }
    }
    if (isLive) await journal.waitForBatch(next, options);
  } while (isLive);
}

function requirePosition(what: string, position: number): number {
  if (Number.isSafeInteger(position) && position >= 0) return position;
  throw invalidArgument(`${what} must be a non-negative integer position, got ${String(position)}`);
}

/** Serializes the events immediately, so that the caller can modify them afterwards. */
function serializeEvents(events: readonly unknown[]): SerializedEvents {
  if (!Array.isArray(events) || events.length === 0 || events.length > eventsMax) {
    throw invalidArgument(
      `events must be an array of 1 to ${eventsMax} events, got ${Array.isArray(events) ? events.length : typeof events}`,
    );
  }
  const texts = events.map((event: unknown, index) => {
    const encoded = encodeJson(event, `events[${index}]`);
    if (encoded.kind === "not-json") throw invalidArgument(encoded.message);
    return encoded.text;
  });
  return { texts, events: texts.length, bytes: texts.reduce((sum, text) => sum + Buffer.byteLength(text), 0) };
}
