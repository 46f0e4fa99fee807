import type { ServerHttp2Session } from "node:http2";
import { types } from "node:util";

/** The open streams of a connection. It is a private field of Node.js. */
interface SessionState {
  streams: Map<number, unknown>;
}

/** The streams move to a new Map after this many new streams per open one, but no fewer than `streamsMin`. */
const streamsPerEntry = 2;
const streamsMin = 32;

/**
 * Lets the finished calls of a connection die young. Node.js keeps its streams in one Map, whose outgrown tables retain
 * them until a full garbage collection (see `ChurnMap`). Does nothing if this version of Node.js lacks the field.
 */
export function renewStreamTables(session: ServerHttp2Session): void {
  const state = stateOf(session);
  if (state === undefined) return;
  let opened = 0;
  session.on("stream", () => {
    if (++opened <= streamsMin + streamsPerEntry * state.streams.size) return;
    opened = 0;
    state.streams = new Map(state.streams);
  });
}

function stateOf(session: ServerHttp2Session): SessionState | undefined {
  const symbol = Object.getOwnPropertySymbols(session).find(({ description }) => description === "state");
  const state: Partial<SessionState> | undefined = symbol && Reflect.get(session, symbol);
  // The Maps of Node.js do not inherit from the global one.
  return types.isMap(state?.streams) ? (state as SessionState) : undefined;
}
