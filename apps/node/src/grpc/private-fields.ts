import { type Http2Server, type ServerHttp2Session, type ServerHttp2Stream, constants } from "node:http2";
import { types } from "node:util";
import type { Server, ServerInterceptingCallInterface } from "@grpc/grpc-js";

// Every use of a private field of grpc-js or Node.js. private-fields.io.test.ts checks the pinned versions.

/** Detaches grpc-js from the input of a call. It exposes neither the length of a message nor the means to delay one. */
export function takeOverInput(call: ServerInterceptingCallInterface): { stream: ServerHttp2Stream; encoding: string } {
  const { stream, incomingEncoding } = call as unknown as { stream: ServerHttp2Stream; incomingEncoding: string };
  stream.removeAllListeners("data");
  // Node.js has a listener of its own, which precedes that of grpc-js.
  stream.off("end", stream.listeners("end").at(-1) as () => void);
  return { stream, encoding: incomingEncoding };
}

/** Keeps grpc-js from replacing the status of a call with DEADLINE_EXCEEDED. */
export function clearDeadline(call: ServerInterceptingCallInterface): void {
  clearTimeout((call as unknown as { deadlineTimer?: NodeJS.Timeout }).deadlineTimer);
}

/** The HTTP/2 stream of the call that a handler receives. */
export function streamOf(call: object): ServerHttp2Stream | undefined {
  return (call as { readonly call?: { readonly stream?: ServerHttp2Stream } }).call?.stream;
}

/** Resets a stream without waiting for its unsent data. */
export function abortStream(stream: ServerHttp2Stream): void {
  stream.on("error", () => {}).close(constants.NGHTTP2_CANCEL);
  stream.destroy();
}

/** Limits read-ahead to one message. A paused object stream reads 16 messages ahead, each of up to a megabyte. */
export function limitReadAhead(call: object): void {
  (call as { readonly _readableState: { highWaterMark: number } })._readableState.highWaterMark = 1;
}

/** Adds options to the HTTP/2 servers of grpc-js, and passes each to `onCreated`. Call it before the server accepts connections. */
export function customizeHttp2Servers(
  server: Server,
  options: object,
  onCreated: (created: Http2Server) => void,
): void {
  const internals = server as unknown as {
    commonServerOptions: object;
    createHttp2Server: (...args: unknown[]) => Http2Server;
  };
  const create = internals.createHttp2Server.bind(server);
  Object.assign(internals.commonServerOptions, options);
  internals.createHttp2Server = (...args) => {
    const created = create(...args);
    onCreated(created);
    return created;
  };
}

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
