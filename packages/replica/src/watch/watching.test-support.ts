import type { KeyRange } from "../api/listing.ts";
import type { Watch, WatchEvent, WatchQuery } from "../api/watching.ts";
import { decodeText } from "../encoding/text.ts";
import { withPrefix } from "../encoding/keys.ts";
import type { TestNode } from "../test-support/cluster.test-support.ts";

/** Consumes a watch and records its events, as a client would. */
export interface WatchRecorder {
  readonly watch: Watch;
  /** All events in short form: `k=v` for a put, `-k` for a deletion, and the kind for any other event. */
  readonly eventLog: readonly string[];
  /** The key-value state that results from the events so far. */
  readonly state: ReadonlyMap<string, string>;
  readonly revisions: readonly (readonly [key: string, revision: string])[];
  readonly position: string | undefined;
  readonly error: unknown;
  /** Pauses or resumes the consumption of events, to simulate a busy client. */
  readonly setPaused: (isPaused: boolean) => void;
}

export function recordWatch(node: TestNode, range: KeyRange | string, query: Partial<WatchQuery> = {}): WatchRecorder {
  const watched = typeof range === "string" ? withPrefix(range) : range;
  const watch = node.replica.watch({ ...watched, ...query });
  const eventLog: string[] = [];
  const state = new Map<string, string>();
  const revisions: (readonly [string, string])[] = [];
  const seen: { position: string | undefined; error: unknown } = { position: undefined, error: undefined };
  let [paused, wake] = [Promise.resolve(), () => {}];
  const recordEvent = (event: WatchEvent) => {
    seen.position = event.position;
    if (event.kind === "put") {
      const text = decodeText(event.current.payload);
      eventLog.push(`${event.key}=${text}`);
      state.set(event.key, text);
      revisions.push([event.key, event.current.revision]);
    } else if (event.kind === "delete") {
      eventLog.push(`-${event.key}`);
      state.delete(event.key);
    } else {
      eventLog.push(event.kind);
      if (event.kind === "reset") state.clear();
    }
  };
  const listen = async () => {
    for (let events = await watch.next(); events !== undefined; events = await watch.next()) {
      for (const event of events) recordEvent(event);
      await paused;
    }
  };
  listen().catch((error: unknown) => {
    seen.error = error;
  });
  return {
    watch,
    eventLog,
    state,
    revisions,
    get position() {
      return seen.position;
    },
    get error() {
      return seen.error;
    },
    setPaused: (isPaused) => {
      wake();
      if (isPaused) {
        paused = new Promise((resolve) => {
          wake = resolve;
        });
      }
    },
  };
}
