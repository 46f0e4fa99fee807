import { type ReceivedOperation, type ProxiedRequest, ServiceError, invalidArgument } from "@quorate/services/internal";
import * as v from "valibot";
import { readQuery } from "./query.ts";
import type { Decoded, Route } from "./route.ts";

// A standby or witness proxies a REST request to a voter (G2) in the form in which it was received, so that the voter
// parses it with its own route and no option is lost. The proxying node renders the operation's output.

const text = v.string();
const headerNames = ["if-match", "if-none-match"] as const;

const envelope = v.object({
  route: text,
  params: v.record(text, text),
  query: v.record(text, v.union([text, v.array(text)])),
  headers: v.record(v.picklist(headerNames), text),
  idempotencyKey: v.optional(text),
});

/** The parts of a request that an operation's input can depend on. */
export interface RawRequest extends Pick<Decoded, "params" | "headers"> {
  readonly query: unknown;
  readonly body: Uint8Array;
  readonly idempotencyKey: string | undefined;
}

/** Probes and metrics, which are not under `/v1/`, describe the node that receives them. */
export function isProxiable({ path }: Route): boolean {
  return path.startsWith("/v1/");
}

/** Encodes a request for proxying as one line of JSON, followed by the body. */
export function encodeProxiedRequest(route: Route, { body, headers, ...rest }: RawRequest): ProxiedRequest<unknown> {
  const conditions = Object.fromEntries(headerNames.map((name) => [name, headers[name]]));
  const head = Buffer.from(`${JSON.stringify({ ...rest, route: route.id, headers: conditions })}\n`);
  return { form: "http", request: Buffer.concat([head, body]), isRead: route.method === "GET", decode: decodeOutput };
}

/** Returns the decoder of the requests that {@link encodeProxiedRequest} encodes. */
export function createRequestDecoder(routes: readonly Route[]): (request: Buffer) => ReceivedOperation {
  return (request) => {
    const end = request.indexOf("\n");
    const head = request.subarray(0, Math.max(0, end));
    const { route: id, params: given, query, headers, idempotencyKey } = parseEnvelope(head);
    const route = routes.find((each) => each.id === id);
    const unknown = Object.keys(query).find((name) => !Object.hasOwn(route?.query ?? {}, name));
    if (route === undefined || !("operation" in route) || !isProxiable(route) || unknown !== undefined) {
      throw new ServiceError("MEMBER_OUTDATED", "the voter does not support the relayed REST request; update it");
    }
    const names = [...route.path.replace("*", ":key").matchAll(/:(\w+)/g)].map(([, name = ""]) => name);
    const input = route.input({
      params: Object.fromEntries(names.map((name) => [name, given[name] ?? ""])) as Decoded["params"],
      query: readQuery(route.query ?? {}, { query, url: "" }),
      body: route.body?.read(request.subarray(end + 1)),
      headers,
    });
    const { operation, method, path } = route;
    return { name: `${method} ${path}`, operation, input, idempotencyKey, encode: encodeOutput };
  };
}

function parseEnvelope(line: Buffer): v.InferOutput<typeof envelope> {
  try {
    return v.parse(envelope, JSON.parse(line.toString()));
  } catch {
    throw invalidArgument("request", "the relayed REST request is malformed; only nodes of the cluster may send it");
  }
}

function encodeOutput(output: unknown): Buffer {
  return Buffer.from(JSON.stringify({ output: bytesToBase64(output) }));
}

/**
 * Replaces byte arrays with base64. A JSON replacer would run too late: `Buffer.toJSON` first makes an array of all
 * bytes.
 */
function bytesToBase64(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof Uint8Array) {
    return { $base64: Buffer.from(value.buffer, value.byteOffset, value.length).toString("base64") };
  }
  if (Array.isArray(value)) return value.map(bytesToBase64);
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, bytesToBase64(field)]));
}

function decodeOutput(response: Buffer): unknown {
  const reviveBytes = (_: string, value: { readonly $base64?: string } | null): unknown =>
    value?.$base64 === undefined ? value : Buffer.from(value.$base64, "base64");
  return (JSON.parse(response.toString(), reviveBytes) as { output: unknown }).output;
}
