import type { OutgoingHttpHeaders, ServerResponse } from "node:http";
import type { FastifyReply } from "fastify";
import { withTimeout } from "@quorate/primitives";
import {
  type ErrorReason,
  type RequestContext,
  type Reservation,
  type ServiceError,
  type Subscription,
  type Unsent,
  type WatchNotification,
  type WatchRequest,
  anyUser,
  invalidArgument,
  sizeOfEvent,
  startAuthorizedWatch,
} from "@quorate/services/internal";
import { sendErrorResponse } from "../adapter.ts";
import { formatEvents } from "../event-stream.ts";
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
      const reservation = context.gate.watchEvents.reserve();
      watch = startAuthorizedWatch(context, { ...request, keysOnly: query["keys-only"] ?? false, after, reservation });
      const first = watch.next();
      await arrivesWithin(context, first, firstEventMs);
      const nameField = request.machine === undefined ? "key" : "id";
      void new EventSender(context, reply, watch, reservation, nameField).run([first]);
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

/** Writes the events of a watch, which it polls only as fast as the client reads. */
class EventSender {
  readonly #node: RequestContext;
  readonly #response: ServerResponse;
  readonly #watch: Subscription;
  readonly #reservation: Reservation;
  readonly #nameField: "key" | "id";
  readonly #unsent: Unsent;
  #onWritten = (): void => {};
  #isClosed = false;

  /** Starts the response. Throws if the node accepts no watches now. */
  constructor(
    node: RequestContext,
    reply: FastifyReply,
    watch: Subscription,
    reservation: Reservation,
    nameField: "key" | "id",
  ) {
    const { socket } = reply.request.raw;
    const unregister = node.watchers.addStream(() => watch.close());
    [this.#node, this.#response, this.#watch] = [node, reply.raw, watch];
    [this.#reservation, this.#nameField] = [reservation, nameField];
    this.#unsent = node.gate.watchEvents.open(() => socket.destroy());
    // Stops nginx from buffering the events.
    reply.header("x-accel-buffering", "no").type(eventStream).hijack();
    reply.raw.writeHead(200, reply.getHeaders() as OutgoingHttpHeaders);
    onceResponseClosed(socket, reply.raw, () => {
      this.#isClosed = true;
      unregister();
      watch.close();
      this.#unsent.close();
      this.#onWritten();
    });
  }

  /** Never rejects. No variable here holds a batch, or an idle watch would keep its values. */
  async run(requested: Promise<EventBatch>[]): Promise<void> {
    try {
      await this.#write(retryHint);
      while (await this.#sendBatch(requested.pop() ?? this.#watch.next()));
    } catch (error) {
      // The status is already sent, so the stream just ends. A browser reconnects by itself.
      this.#node.log.debug({ err: error }, "HTTP watch ended with an error");
    }
    this.#response.end();
  }

  /** Writes heartbeats until a batch arrives, and then its events. Resolves with whether the watch continues. */
  async #sendBatch(next: Promise<EventBatch>): Promise<boolean> {
    while (!(await arrivesWithin(this.#node, next, heartbeatMs))) await this.#write(":\n\n");
    const batch = await next;
    if (batch === undefined) return false;
    const release = this.#unsent.add(batch.reduce((sum, event) => sum + sizeOfEvent(event), 0));
    void this.#reservation.resize(0);
    for (const text of formatEvents(batch, this.#nameField)) if (!this.#isClosed) await this.#write(text);
    release();
    return true;
  }

  /** Resolves when the kernel has the text, or the response has closed. */
  async #write(text: string): Promise<void> {
    if (this.#isClosed) return;
    const release = this.#unsent.add(text.length);
    await new Promise<void>((resolve) => this.#response.write(text, (this.#onWritten = () => resolve())));
    release();
  }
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
