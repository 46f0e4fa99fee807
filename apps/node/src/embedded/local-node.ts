import {
  type LocalNode,
  type LocalWatch,
  type Target,
  type Told as LocalEvent,
  type Transport,
  type WatchableNode,
  http2Transport,
} from "@quorate/client/local";
import { Semaphore } from "@quorate/primitives";
import {
  type RequestContext,
  type Subscription,
  type WatchNotification,
  Pipeline,
  RpcServer,
  deadlineOf,
  inProcessConnection,
  operationFor,
  operationsMax,
  startAuthorizedWatch,
  toWireError,
} from "@quorate/services/internal";
import { localClientEncryption } from "../net/tls/dial.ts";
import type { NodeComponents } from "../start/compose.ts";

/** The most that a small request takes in its lane while it waits. */
const slotBytes = 24 * 1024;

const isClosed = (): boolean => false;

/** Runs the operations and watches of a session for a client in the same process, without encoding them. */
export function createLocalNode(context: RequestContext, url: string): LocalNode & WatchableNode {
  const { clock, deadlines, gate, requestTimeoutMs } = context;
  const pipeline = new Pipeline(context);
  // As in a session, a burst waits in order instead of being refused. The client bounds the number of waiters.
  const createSlots = (laneBytes: number) => new Semaphore(Math.min(operationsMax, Math.ceil(laneBytes / slotBytes)));
  const slots = { keys: createSlots(gate.plan.parts.keys), machines: createSlots(gate.plan.parts.machines) };
  return {
    url,
    watch: (target, after) => openLocalWatch(context, target, after),
    operate: (request, timeoutMs) =>
      new Promise((resolve) => {
        const endsAt = clock.now() + timeoutMs;
        const fail = (error: unknown): void => resolve(toWireError(context, request.kind, error));
        const wait = deadlines.add(endsAt - timeoutMs / 4, () => fail(gate.refuseMessage()), undefined);
        const operation = operationFor(request);
        void slots[operation.lane === "machines" ? "machines" : "keys"].run(async () => {
          if (!wait.cancel()) return;
          const call = {
            name: request.kind,
            deadline: deadlineOf(clock, requestTimeoutMs, endsAt - clock.now()),
            isClosed,
          };
          await pipeline.invoke(context, operation, request, call).then(resolve, fail);
        });
      }),
  };
}

/** Serves calls to `ownUrls` in process. Only a call that names another node, such as `status(url)`, opens a socket. */
export function createEmbeddedTransport(
  { node, certificates, grpc }: NodeComponents,
  ownUrls: readonly string[],
): Transport {
  const network = http2Transport(localClientEncryption(certificates, node));
  const server = new RpcServer(node);
  // The member token identifies the node in the audit log, and is valid on this node immediately.
  const getAuthorization = (): string | undefined => node.access.pass && `Bearer ${node.access.pass}`;
  return {
    connect(url) {
      if (!ownUrls.includes(url)) return network.connect(url);
      const connection = inProcessConnection(server, {
        authorization: getAuthorization,
        isServing: () => grpc.isServing(),
      });
      return { ready: Promise.resolve(connection), cancel: () => {} };
    },
    diagnose: (urls) => network.diagnose(urls.filter((url) => !ownUrls.includes(url))),
  };
}

const emptyEventFields = { key: "", value: new Uint8Array(0), revision: "", version: 0 };
const kinds = { put: "PUT", delete: "DELETE", reset: "RESET", synced: "SYNCED", progress: "PROGRESS" } as const;

/** A watch for a client in the same process. It delivers the events of a watch stream without encoding them. */
function openLocalWatch(node: RequestContext, target: Target, after: string): LocalWatch {
  let subscription: Subscription | undefined;
  const [reservation, withheldReservation] = [node.gate.watchEvents.reserve(), node.gate.watchEvents.reserve()];
  return {
    close: () => subscription?.close(),
    progress: () => subscription?.progress(),
    next: async () => {
      try {
        subscription ??= startAuthorizedWatch(node, {
          ...targetToQuery(target),
          keysOnly: false,
          after,
          reservation,
          withheldReservation,
        });
        const events = await subscription.next();
        // The events now belong to the program, whose client limits its queue.
        for (const { resize } of [reservation, withheldReservation]) void resize(0);
        return events?.map(toLocalEvent);
      } catch (error) {
        return toWireError(node, "watch", error);
      }
    },
  };
}

function targetToQuery(target: Target) {
  if ("key" in target) return { machine: undefined, name: target.key, prefix: "" };
  if ("prefix" in target) return { machine: undefined, name: undefined, prefix: target.prefix };
  const { name: machine, id: name, prefix = "", results } = target.machine;
  return { machine, name, prefix, results };
}

function toLocalEvent(event: WatchNotification): LocalEvent {
  const { kind, position } = event;
  if (event.kind !== "put" && event.kind !== "delete") return { ...emptyEventFields, kind: kinds[kind], position };
  const more = event.more && { more: true };
  if (event.kind === "delete") return { ...emptyEventFields, kind: "DELETE", key: event.name, position, ...more };
  const { name: key, value = emptyEventFields.value, revision, version, outputJson } = event;
  return { kind: "PUT", key, value, revision, version, position, outputJson, ...more };
}
