import { setImmediate as nextTurn } from "node:timers/promises";
import type { CallContext, Gateway } from "../gateway/api.ts";
import { type Codec, type LargeMessage, type Sparse, noBytes } from "../wire/codec.ts";
import { type Method, methods } from "../wire/methods.ts";
import { checkHealth, healthMethods, watchHealth } from "./grpc-health.ts";

/** The server's side of a streaming call. */
export interface Stream extends CallContext {
  readonly requests: AsyncIterable<Uint8Array>;
  /** Aborted when the call ends for any reason. */
  readonly signal: AbortSignal;
  /** Returns false if the caller must wait for `drained`. */
  send(response: Uint8Array | LargeMessage): boolean;
  /** Resolves when the client has room for a response, or the call has ended. */
  drained(): Promise<void>;
  fail(error: unknown): void;
}

/** `reserve` counts the memory of the decoded request, and throws if there is none. */
export type UnaryHandler = (
  request: Uint8Array,
  context: CallContext,
  reserve: (bytes: number) => void,
) => Promise<Uint8Array | LargeMessage>;
export type StreamHandler = (stream: Stream) => Promise<void>;

/** A method and its handler for encoded messages. */
export type Rpc = {
  readonly method: { readonly path: string } & Record<"request" | "response", Pick<Codec<never>, "type">>;
} & (
  | { readonly unary: UnaryHandler }
  | { readonly stream: StreamHandler; readonly type: "bidi_stream" | "server_stream" }
);

/** Requests of one stream overlap, so that they can share a round trip to the cluster. */
const pendingRequestsMax = 1_024;
const pendingBytesMax = 64 * 1_024;

/** The methods that a gateway serves, by gRPC path. `elementsMax` limits the requests that have repeated fields. */
export function rpcsOf(gateway: Gateway, elementsMax: number): ReadonlyMap<string, Rpc> {
  const { leaseKeepAlive: _, ...unaryCalls } = gateway.calls;
  const { check } = healthMethods;
  const rpcs: Rpc[] = [
    ...Object.entries(unaryCalls).map(([name, call]): Rpc => {
      const method = methods[name as keyof typeof unaryCalls];
      return {
        method,
        async unary(request, context, reserve) {
          const decoded = method.request.decodeRequest(request, elementsMax, reserve);
          return method.response.encodeLazily(await call(decoded as never, context));
        },
      };
    }),
    { method: methods.watch, type: "bidi_stream", stream: (stream) => serveWatch(gateway, stream, elementsMax) },
    { method: methods.leaseKeepAlive, type: "bidi_stream", stream: (stream) => serveKeepAlive(gateway, stream) },
    serverStreaming(methods.observe, gateway.streamingCalls.observe),
    serverStreaming(methods.snapshot, gateway.streamingCalls.snapshot),
    {
      method: check,
      unary: (request) => Promise.resolve(check.response.encode(checkHealth(check.request.decode(request)))),
    },
    serverStreaming(healthMethods.watch, watchHealth),
  ];
  return new Map(rpcs.map((rpc) => [rpc.method.path, rpc]));
}

function serverStreaming<Request, Response>(
  method: Omit<Method<Request, Response>, "route">,
  call: (request: Request, context: CallContext) => AsyncIterable<Response>,
): Rpc {
  return {
    method,
    type: "server_stream",
    async stream(stream) {
      let request = noBytes;
      for await (const message of stream.requests) request = message;
      for await (const response of call(method.request.decode(request), stream)) {
        if (!stream.send(method.response.encode(response as Sparse<Response>))) await stream.drained();
        // A fast client never fills the connection, and must not hold the event loop.
        await nextTurn(undefined, { signal: stream.signal });
      }
    },
  };
}

async function serveWatch(gateway: Gateway, stream: Stream, elementsMax: number): Promise<void> {
  const watches = gateway.watch(
    {
      send(response) {
        // One revision can delete every key, and a watcher may ask for their values.
        const hasRoom = stream.send(methods.watch.response.encodeLazily(response));
        if (!hasRoom)
          stream
            .drained()
            .then(() => watches.resume())
            .catch((error: unknown) => stream.fail(error));
        return hasRoom;
      },
      fail: (error) => stream.fail(error),
    },
    stream,
  );
  const ended = new Promise<void>((resolve) => stream.signal.addEventListener("abort", () => resolve(watches.close())));
  await forEachRequest(stream, (request) => watches.handle(methods.watch.request.decodeRequest(request, elementsMax)));
  await ended;
}

async function serveKeepAlive(gateway: Gateway, stream: Stream): Promise<void> {
  const method = methods.leaseKeepAlive;
  let previous: Promise<unknown> = Promise.resolve();
  await forEachRequest(stream, (request) => {
    const renewing = gateway.calls.leaseKeepAlive(method.request.decode(request), stream);
    // Responses keep the order of the requests.
    previous = Promise.all([renewing, previous]).then(([response]) => stream.send(method.response.encode(response)));
    return previous;
  });
}

/** Stops reading while too many requests are pending, or the client does not read its responses. */
async function forEachRequest(stream: Stream, handle: (request: Uint8Array) => Promise<unknown>): Promise<void> {
  const pending = new Set<Promise<unknown>>();
  let pendingBytes = 0;
  for await (const request of stream.requests) {
    if (stream.signal.aborted) return;
    pendingBytes += request.length;
    const handling = handle(request)
      .catch((error: unknown) => stream.fail(error))
      .finally(() => {
        pendingBytes -= request.length;
        pending.delete(handling);
      });
    pending.add(handling);
    if (pending.size >= pendingRequestsMax || pendingBytes >= pendingBytesMax) await Promise.all(pending);
    await stream.drained();
  }
  await Promise.all(pending);
}
