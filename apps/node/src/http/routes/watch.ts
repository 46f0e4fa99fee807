import { Readable } from "node:stream";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { valueInJson } from "../../base/json-value.ts";
import { nodeFor } from "@quorate/services/api/view";
import { watchFor } from "@quorate/services/watch/authorized-watch";
import { ServiceError, type ErrorReason } from "@quorate/services/base/error";
import type { WatchNotification, WatchRequest, Subscription } from "@quorate/services/watch/watch";
import { sendThrown } from "../adapter.ts";
import { keysOnlyIn, parametersOf } from "../query.ts";
import type { RequestContext } from "@quorate/services/assembly/services";

/** Whoever has heard nothing for so long hears that the stream lives. */
const heartbeatMs = 3_000;
/** A refusal that comes within this has a status of its own; the stream begins then at the latest. */
const refusalMs = 500;
/** When a browser comes back after the stream has ended. */
const begin = "retry: 500\n\n";
const eventStream = "text/event-stream";
/** Small events travel together up to this. */
const chunkLength = 64 * 1024;

/** What another node, or this one in a moment, does not say. */
const passing: ReadonlySet<ErrorReason> = new Set(["NOT_READY", "DRAINING", "NO_QUORUM", "NOT_A_MEMBER", "OVERLOADED"]);

type Batch = readonly WatchNotification[] | undefined;

/** `GET /v1/watch`: what there is, and then what changes, as Server-Sent Events. */
export function watchRoutes(server: FastifyInstance, node: RequestContext): void {
  server.get("/v1/watch", { exposeHeadRoute: false }, async (request, reply) => {
    let watched: Subscription | undefined;
    try {
      const wanted = wantedBy(request);
      watched = watchFor(nodeFor(node, request), wanted);
      const first = watched.next();
      await inTime(node, first, refusalMs);
      tell(node, reply, watched, first, wanted.machine === undefined ? "key" : "id");
    } catch (error) {
      watched?.close();
      void refuse(node, reply, error);
    }
    return reply;
  });
}

function wantedBy(request: FastifyRequest): WatchRequest {
  const given = parametersOf(request);
  const [key, machine, id, last] = [given("key"), given("machine"), given("id"), request.headers["last-event-id"]];
  // An empty prefix means all there are; none at all may be a mistake.
  const hasPrefix = Object.hasOwn(request.query as object, "prefix");
  const isClear = machine === undefined ? id === undefined && (key !== undefined) !== hasPrefix : key === undefined;
  if (!isClear || (id !== undefined && hasPrefix)) {
    const detail = "give a key or a prefix, or a machine with an id, a prefix or neither: /v1/watch?prefix=config/";
    throw new ServiceError("INVALID_ARGUMENT", detail, { field: "prefix" });
  }
  return {
    machine,
    name: machine === undefined ? key : id,
    prefix: given("prefix") ?? "",
    keysOnly: keysOnlyIn(request),
    // A browser that comes back says where it was, and knows better than the address.
    after: typeof last === "string" && last !== "" ? last : (given("after") ?? ""),
  };
}

function tell(
  node: RequestContext,
  reply: FastifyReply,
  watched: Subscription,
  first: Promise<Batch>,
  names: "key" | "id",
): void {
  const leave = node.watchers.join(() => watched.close());
  const end = (): void => {
    leave();
    watched.close();
  };
  // Whoever has left while there was nothing to tell does not leave again.
  if (reply.raw.destroyed) end();
  else reply.raw.once("close", end);
  // A proxy would gather what is to arrive at once.
  reply.header("x-accel-buffering", "no").type(eventStream);
  void reply.send(Readable.from(textOf(node, watched, first, names)));
}

/** It is read as its reader takes it, and so is the watch. */
async function* textOf(
  node: RequestContext,
  watched: Subscription,
  first: Promise<Batch>,
  names: "key" | "id",
): AsyncGenerator<string> {
  yield begin;
  try {
    for (let next = first; ; next = watched.next()) {
      while (!(await inTime(node, next, heartbeatMs))) yield ":\n\n";
      const batch = await next;
      if (batch === undefined) return;
      let text = "";
      for (const told of batch) {
        text += eventOf(told, names);
        if (text.length < chunkLength) continue;
        yield text;
        text = "";
      }
      if (text !== "") yield text;
    }
  } catch (error) {
    // It has begun, so that only its end can say that another node should go on; a browser sees to that by itself.
    node.log.debug({ err: error }, "a watch over HTTP ended");
  }
}

function eventOf(told: WatchNotification, names: "key" | "id"): string {
  return `event: ${told.kind}\nid: ${told.position}\ndata: ${JSON.stringify(dataOf(told, names))}\n\n`;
}

/** As an entry of a list; without any data a browser would ignore the event. */
function dataOf(told: WatchNotification, names: "key" | "id"): object {
  if (told.kind === "delete") return { [names]: told.name };
  if (told.kind !== "put") return {};
  const { name, value, revision, version } = told;
  const held = value === undefined ? {} : names === "key" ? valueInJson(value) : { state: stateIn(value) };
  return { [names]: name, ...held, revision, version };
}

function stateIn(value: Uint8Array): unknown {
  return JSON.parse(Buffer.from(value).toString());
}

/** Browsers give up for good at every status but 200, so what passes is told them by a stream that ends at once. */
function refuse(node: RequestContext, reply: FastifyReply, error: unknown): FastifyReply {
  const isPassing = "reason" in Object(error) && passing.has((error as ServiceError).reason);
  if (!isPassing || reply.request.headers.accept !== eventStream) return sendThrown(node, reply, error);
  return reply.type(eventStream).send(`${begin}: ${(error as ServiceError).reason}\n\n`);
}

/** Whether the batch comes within this time. Rejects if it does so by then. */
async function inTime({ clock }: RequestContext, batch: Promise<Batch>, limitMs: number): Promise<boolean> {
  let cancel = (): void => {};
  const late = new Promise<false>((resolve) => {
    cancel = clock.after(limitMs, () => resolve(false));
  });
  try {
    return await Promise.race([batch.then(() => true), late]);
  } finally {
    cancel();
  }
}
