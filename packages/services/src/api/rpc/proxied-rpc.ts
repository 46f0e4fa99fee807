import { isMalformed, type lenient, services as definitions } from "@quorate/protos/codecs";
import type { RequestContext } from "../../assembly/services.ts";
import { ServiceError } from "../../store/base/error.ts";
import type { ProxiedRequest } from "../../cluster/standby/voter-proxy.ts";
import type { Downstream } from "../../cluster/standby/stream.ts";
import { type AccessRule, type Operation, type Stream, countUnsent, malformedError } from "../operation.ts";
import type { ReceivedOperation } from "../proxied.ts";
import { heartbeatMs } from "./watch-stream.ts";

// Proxies gRPC calls to a voter. A call is sent as its own protobuf message (G2).

/** The definition of an RPC, with its codecs. */
export type Definition = (typeof lenient extends (service: Record<string, infer One>) => unknown ? One : never) & {};

const { Effect, Watch } = definitions;

/** The RPCs that change nothing, so that repeating them is harmless. */
export const readPathPattern: RegExp =
  /\/(Get|\w*List|\w*Status|\w*Watch|Alarms|Pending|TimeToLive|Holder|Describe|History|WhoAmI|Fetch|Inspect|Examine|\w*Backup)$/;

export function encodeProxiedRpc(name: string, method: Definition, request: unknown): ProxiedRequest<object> {
  const { path } = method;
  const decode = (response: Buffer): object => withMemberName(name, method.responseDeserialize(response));
  // The claims of a poll whose response was lost are released or time out (R34).
  const isRepeatable = path === Effect.Poll.path;
  return {
    form: path,
    request: method.requestSerialize(request),
    isRead: readPathPattern.test(path),
    isRepeatable,
    decode,
  };
}

/** The inverse of {@link encodeProxiedRpc}. `withHeader` adds the header to a response. */
export function decodeProxiedRpc(
  method: Definition & { readonly operation: unknown },
  message: Buffer,
  withHeader: (output: object) => object,
): ReceivedOperation {
  const input = method.requestDeserialize(message);
  if (isMalformed(input)) throw malformedError(input.malformed);
  const encode = (output: unknown): Buffer => method.responseSerialize(withHeader(output as object));
  return { name: method.path, operation: method.operation as Operation<unknown, unknown>, input, encode };
}

/** Serves a streaming RPC through a voter. */
export async function proxyStream(
  { access, relay, caller, name, watchers, gate, clock }: RequestContext,
  method: Definition & { readonly operation: AccessRule<unknown> },
  request: unknown,
  stream: Stream<unknown, unknown>,
): Promise<void> {
  const guard = access.checkGuard({ caller, call: method.path, required: method.operation.permission(request) });
  if (guard !== undefined) await guard;
  const ended = new AbortController();
  let failure: ServiceError | undefined;
  const unsent = countUnsent(method.path === Watch.Watch.path ? gate.watchEvents : gate.responses, stream);
  let latest: { readonly header: unknown; readonly at: number } | undefined;
  const send = (response: object, bytes: number, onSent?: () => void): void => {
    latest = { header: "header" in response ? response.header : null, at: clock.now() };
    const release = unsent.add(bytes);
    stream.write(response, () => {
      release();
      onSent?.();
    });
  };
  const client: Downstream = {
    timeoutMs: stream.timeoutMs,
    request: method.requestStream ? undefined : method.requestSerialize(request),
    read: (onRequest, onEnd) =>
      stream.read((next) => {
        if (ended.signal.aborted) return;
        if (!isMalformed(next)) return void (onRequest(method.requestSerialize(next)) || stream.pause());
        failure = malformedError(next.malformed);
        ended.abort();
      }, onEnd),
    resume: () => stream.resume(),
    write: (response, onSent) =>
      send(withMemberName(name, method.responseDeserialize(response)), response.length, onSent),
    signal: ended.signal,
  };
  const drain = (): void => {
    stream.write({ draining: true });
    ended.abort();
  };
  // The voter's heartbeats wait behind a large message.
  const sendHeartbeat = (): void => {
    if (latest !== undefined && unsent.bytes === 0 && clock.now() - latest.at >= heartbeatMs)
      send({ header: latest.header }, 1);
  };
  const unregister =
    method.path === Watch.Watch.path ? [watchers.addStream(drain), relay.onTransfer(sendHeartbeat)] : [];
  const stopListening = stream.onClose(() => ended.abort());
  try {
    if (!stream.isClosed()) await relay.stream(caller, method.path, client, readPathPattern.test(method.path));
  } catch (error) {
    if (!ended.signal.aborted) throw error;
  } finally {
    for (const stop of unregister) stop();
    stopListening();
    ended.abort();
  }
  if (failure instanceof ServiceError) throw failure;
}

/** Puts this node's name into the response header, by which a client identifies the endpoint that it called. */
function withMemberName(name: string, response: unknown): object {
  const { header } = response as { readonly header?: object | null };
  return header === undefined || header === null
    ? (response as object)
    : { ...(response as object), header: { ...header, member: name } };
}
