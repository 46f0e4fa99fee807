import { Readable } from "node:stream";
import type { FastifyReply } from "fastify";
import { withTimeout } from "@quorate/primitives";
import { encodeValueForJson } from "../../base/json-value.ts";
import {
  type ErrorReason,
  type RequestContext,
  type ServiceError,
  type Subscription,
  type WatchNotification,
  type WatchRequest,
  anyUser,
  invalidArgument,
  startAuthorizedWatch,
} from "@quorate/services/internal";
import { sendErrorResponse } from "../adapter.ts";
import { booleanParameter, nonEmptyParameter, stringParameter } from "../query.ts";
import { onceResponseClosed } from "../../net/response-close.ts";
import { type Route, defineRoute } from "../route.ts";

/** An idle stream sends a comment at this interval. */
const heartbeatMs = 3_000;
/** The longest wait for the first event before the response starts. An error before then gets its own HTTP status. */
const firstEventMs = 500;
/** Tells a browser how soon to reconnect after the stream ends. */
const retryHint = "retry: 500\n\n";
const eventStream = "text/event-stream";
/** Small events are batched up to this length. */
const chunkLength = 64 * 1024;

/** Errors that may not recur on a retry or on another node. */
const transient: ReadonlySet<ErrorReason> = new Set([
  "NOT_READY",
  "DRAINING",
  "NO_QUORUM",
  "NOT_A_MEMBER",
  "OVERLOADED",
]);

type EventBatch = readonly WatchNotification[] | undefined;

/** The route for watches: the current contents, then every change, as Server-Sent Events. */
export const watchRoute: Route = defineRoute({
  id: "watch",
  summary: "Stream the current contents and then the changes of keys or machine instances",
  method: "GET",
  path: "/v1/watch",
  query: {
    key: nonEmptyParameter("Watch this key."),
    prefix: stringParameter("Watch all keys, or instances of `machine`, with this prefix. It may be empty."),
    machine: nonEmptyParameter("Watch the instances of this machine."),
    id: nonEmptyParameter("Watch this instance of `machine`."),
    "keys-only": booleanParameter("Omit values and states."),
    after: stringParameter("Resume after the event with this id."),
  },
  headers: ["Last-Event-ID"],
  statuses: { 200: "Server-Sent Events of the types put, delete, synced, reset and progress, with JSON data." },
  result: eventStream,
  errors: [...transient, "UNKNOWN_MACHINE"],
  // The watch checks the permission for each event.
  access: { permission: () => anyUser, needsCaller: true },
  async handle(context, { query, headers }, reply) {
    let watch: Subscription | undefined;
    try {
      const request = parseWatchTarget(query);
      onceResponseClosed(reply.request.raw.socket, reply.raw, context.heap.openCall());
      // A browser that reconnects sends its last position, which is newer than the one in the URL.
      const after = (headers["last-event-id"] as string | undefined) || (query.after ?? "");
      watch = startAuthorizedWatch(context, { ...request, keysOnly: query["keys-only"] ?? false, after });
      const first = watch.next();
      await arrivesWithin(context, first, firstEventMs);
      sendEvents(context, reply, watch, first, request.machine === undefined ? "key" : "id");
    } catch (error) {
      watch?.close();
      void sendError(context, reply, error);
    }
    return reply;
  },
});

function parseWatchTarget(
  query: Record<"key" | "prefix" | "machine" | "id", string | undefined>,
): Omit<WatchRequest, "keysOnly" | "after"> {
  const { key, machine, id } = query;
  // An empty prefix selects everything, but a missing one is probably a mistake.
  const hasPrefix = query.prefix !== undefined;
  const isUnambiguous =
    machine === undefined ? id === undefined && (key !== undefined) !== hasPrefix : key === undefined;
  if (!isUnambiguous || (id !== undefined && hasPrefix)) {
    const usage = "either key or prefix, or machine with at most one of id and prefix";
    throw invalidArgument("prefix", `a watch requires ${usage}; example: /v1/watch?prefix=config/`);
  }
  return { machine, name: machine === undefined ? key : id, prefix: query.prefix ?? "" };
}

function sendEvents(
  node: RequestContext,
  reply: FastifyReply,
  watch: Subscription,
  first: Promise<EventBatch>,
  nameField: "key" | "id",
): void {
  const unregister = node.watchers.addStream(() => watch.close());
  const end = (): void => {
    unregister();
    watch.close();
  };
  onceResponseClosed(reply.request.raw.socket, reply.raw, end);
  // Stops nginx from buffering the events.
  reply.header("x-accel-buffering", "no").type(eventStream);
  void reply.send(Readable.from(streamEvents(node, watch, [first], nameField)));
}

/**
 * Yields the text of the event stream. The watch is polled only as fast as the client reads. No variable here holds a
 * batch, or an idle watch would keep its values.
 */
async function* streamEvents(
  node: RequestContext,
  watch: Subscription,
  requested: Promise<EventBatch>[],
  nameField: "key" | "id",
): AsyncGenerator<string> {
  yield retryHint;
  try {
    while (yield* streamBatch(node, requested.pop() ?? watch.next(), nameField));
  } catch (error) {
    // The status is already sent, so the stream just ends. A browser reconnects by itself.
    node.log.debug({ err: error }, "HTTP watch ended with an error");
  }
}

/** Yields heartbeats until a batch arrives, and then its text. Returns whether the watch continues. */
async function* streamBatch(
  node: RequestContext,
  next: Promise<EventBatch>,
  nameField: "key" | "id",
): AsyncGenerator<string, boolean> {
  while (!(await arrivesWithin(node, next, heartbeatMs))) yield ":\n\n";
  const batch = await next;
  let text = "";
  for (const event of batch ?? []) {
    text += formatEvent(event, nameField);
    if (text.length < chunkLength) continue;
    yield text;
    text = "";
  }
  // Even an empty text displaces the previous one, which the stream keeps while it waits.
  yield text;
  return batch !== undefined;
}

function formatEvent(event: WatchNotification, nameField: "key" | "id"): string {
  return `event: ${event.kind}\nid: ${event.position}\ndata: ${JSON.stringify(eventDataOf(event, nameField))}\n\n`;
}

/** Returns the same fields as a list entry. A browser ignores an event without data, so other event kinds get `{}`. */
function eventDataOf(event: WatchNotification, nameField: "key" | "id"): object {
  if (event.kind === "delete") return { [nameField]: event.name, more: event.more };
  if (event.kind !== "put") return {};
  const { name, value, revision, version, more } = event;
  const content =
    value === undefined ? {} : nameField === "key" ? encodeValueForJson(value) : { state: parseState(value) };
  return { [nameField]: name, ...content, revision, version, more };
}

function parseState(value: Uint8Array): unknown {
  return JSON.parse(Buffer.from(value).toString());
}

/** EventSource never reconnects after a status other than 200, so a transient error is sent as an empty stream. */
function sendError(node: RequestContext, reply: FastifyReply, error: unknown): FastifyReply {
  const isTransient = "reason" in Object(error) && transient.has((error as ServiceError).reason);
  if (!isTransient || reply.request.headers.accept !== eventStream) return sendErrorResponse(node, reply, error);
  return reply.type(eventStream).send(`${retryHint}: ${(error as ServiceError).reason}\n\n`);
}

/** Resolves with whether the batch arrives within the limit. Rejects if the batch rejects first. */
function arrivesWithin({ clock }: RequestContext, batch: Promise<EventBatch>, timeoutMs: number): Promise<boolean> {
  const arrived = batch.then(() => true);
  return withTimeout(clock, timeoutMs, arrived, () => false);
}
