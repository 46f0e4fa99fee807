import type { LocalWatch, Target, Told as LocalEvent } from "@quorate/client/local";
import {
  type RequestContext,
  type Subscription,
  type WatchNotification,
  toWireError,
  startAuthorizedWatch,
} from "@quorate/services/internal";

const emptyEventFields = { key: "", value: new Uint8Array(0), revision: "", version: 0 };
const kinds = { put: "PUT", delete: "DELETE", reset: "RESET", synced: "SYNCED", progress: "PROGRESS" } as const;

/** A watch for a client in the same process. It delivers the events of a watch stream without encoding them. */
export function openLocalWatch(node: RequestContext, target: Target, after: string): LocalWatch {
  let subscription: Subscription | undefined;
  return {
    close: () => subscription?.close(),
    progress: () => subscription?.progress(),
    next: async () => {
      try {
        subscription ??= startAuthorizedWatch(node, { ...targetToQuery(target), keysOnly: false, after });
        const events = await subscription.next();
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
