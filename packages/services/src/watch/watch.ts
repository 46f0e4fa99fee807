import { decodeState } from "@quorate/machine";
import { type KeyRange, type WatchEvent, type WatchQuery, keyAfter, withPrefix } from "@quorate/replica";
import { unreachable } from "@quorate/synod";
import { instancePrefix } from "../base/instance-register.ts";
import type { HostedMachine } from "../actors/transitions/hosted-machine.ts";
import { finalResultOf } from "../actors/transitions/final-result.ts";
import { encodeTag } from "../actors/transitions/tag.ts";
import { invalidArgument } from "../base/error.ts";
import { checkText } from "../kv/kv.ts";
import { requireMachine, migratedPayload } from "../actors/instances/execute.ts";
import { keyBytesMax } from "../base/context.ts";
import type { MachineContext } from "../actors/transitions/context.ts";
import type { LocalRole } from "../cluster/directory/local-role.ts";
import type { VoterProxy } from "../cluster/standby/voter-proxy.ts";
import { instanceFilter, resultFilter } from "./instance-filter.ts";
import { repeatAfterReload } from "./repeat-after-reload.ts";
import type { Watchers } from "./watchers.ts";

/** The dependencies of watches. */
export interface WatchContext extends MachineContext {
  readonly watchers: Watchers;
  readonly role: LocalRole;
  readonly relay: VoterProxy;
}

/** The target and options of a watch. */
export interface WatchRequest extends Pick<WatchQuery, "waitForSpace"> {
  /** The machine whose instances are watched; undefined to watch keys. */
  readonly machine: string | undefined;
  /** One key or instance id; undefined to watch the prefix. */
  readonly name: string | undefined;
  readonly prefix: string;
  readonly keysOnly: boolean;
  /** Report the final result of a deleted instance as a put with `outputJson`. */
  readonly results?: boolean | undefined;
  /** The position of the last event received. If empty, the watch starts with the current contents. */
  readonly after: string;
}

/**
 * A watch event. `name` is the key or the instance id. `more` means that further events of the same atomic group
 * follow.
 */
export type WatchNotification =
  | {
      readonly kind: "put";
      readonly name: string;
      /** The value, or an instance's state as JSON; undefined with `keysOnly`. */
      readonly value: Uint8Array | undefined;
      /** Set if `value` is a final state: the output of the transition that deleted the instance. */
      readonly outputJson?: string;
      readonly revision: string;
      readonly version: number;
      readonly position: string;
      readonly more?: true;
    }
  | { readonly kind: "delete"; readonly name: string; readonly position: string; readonly more?: true }
  | { readonly kind: "reset" | "synced" | "progress"; readonly position: string };

/** An open watch, independent of the API that serves it (R22). */
export interface Subscription {
  /**
   * Resolves with at least one event, in order, or with undefined once closed. Rejects if this node cannot continue.
   */
  next(): Promise<readonly WatchNotification[] | undefined>;
  /** Requests a progress event, which confirms that every write acknowledged before this call has been reported. */
  progress(): void;
  close(): void;
}

/** Starts a watch without permission checks, and converts its registers to keys and states. Throws a ServiceError. */
export function beginWatch(node: WatchContext, request: WatchRequest): Subscription {
  const machine = request.machine === undefined ? undefined : requireMachine(node, request.machine);
  const namespace = machine === undefined ? "kv/" : instancePrefix(machine.name);
  const range = rangeOf(namespace, request, machine === undefined ? "key" : "id");
  const { keysOnly, after, results = false, waitForSpace } = request;
  if (results && keysOnly) throw invalidArgument("results", "`results` cannot be combined with `keys_only`");
  if (after !== "") checkText("after", after, keyBytesMax);
  const { watchers } = node;
  watchers.begin();
  let isOpen = true;
  const end = (): void => {
    if (isOpen) watchers.end();
    isOpen = false;
  };
  try {
    const filter = machine === undefined ? undefined : results ? resultFilter : instanceFilter;
    const watch = node
      .replica()
      .watch({ ...range, keysOnly, filter, waitForSpace, isQuiet: results, after: after === "" ? undefined : after });
    const isWait = machine !== undefined && results && request.name !== undefined;
    const source = isWait ? repeatAfterReload(watch, node.code, machine.name) : watch;
    return {
      next: async () => {
        let events = await source.next();
        if (events !== undefined && machine !== undefined && !keysOnly) {
          events = await Promise.all(events.map((event) => withMigratedState(node, machine, namespace, event)));
        }
        return events?.map((event) => toNotification(event, namespace, keysOnly, watchers));
      },
      progress: () => watch.progress(),
      close: () => {
        end();
        source.close();
      },
    };
  } catch (error) {
    end();
    throw error;
  }
}

function rangeOf(namespace: string, { name, prefix }: WatchRequest, field: "key" | "id"): KeyRange {
  if (name !== undefined) {
    checkText(field, name, keyBytesMax);
    return { from: namespace + name, end: keyAfter(namespace + name) };
  }
  if (prefix !== "") checkText("prefix", prefix, keyBytesMax);
  return withPrefix(namespace + prefix);
}

type StateEvent = WatchEvent & { readonly outputJson?: string };

/** Replaces the payload with the state as a read would return it, including migration. */
async function withMigratedState(
  node: WatchContext,
  machine: HostedMachine,
  namespace: string,
  event: WatchEvent,
): Promise<StateEvent> {
  if (event.kind !== "put") return event;
  const result = finalResultOf(event.current);
  const stored = result
    ? { payload: Buffer.from(result.state), tag: encodeTag({ version: result.version }) }
    : event.current;
  const payload = await migratedPayload(node, machine, event.key.slice(namespace.length), stored);
  const state = Buffer.from(JSON.stringify(decodeState(machine, payload)));
  return { ...event, current: { ...event.current, payload: state }, ...(result && { outputJson: result.output }) };
}

function toNotification(
  event: StateEvent,
  namespace: string,
  keysOnly: boolean,
  watchers: Watchers,
): WatchNotification {
  switch (event.kind) {
    case "put": {
      watchers.events++;
      const { key, current, position } = event;
      const { payload, revision, version } = current;
      const value = keysOnly ? undefined : payload;
      const put = { kind: "put", name: key.slice(namespace.length), value, revision, version, position } as const;
      const whole = event.outputJson === undefined ? put : { ...put, outputJson: event.outputJson };
      return event.more ? { ...whole, more: true } : whole;
    }
    case "delete": {
      watchers.events++;
      const deletion = { kind: "delete", name: event.key.slice(namespace.length), position: event.position } as const;
      return event.more ? { ...deletion, more: true } : deletion;
    }
    case "reset":
      watchers.resyncs++;
      return event;
    case "synced":
    case "progress":
      return event;
    default:
      return unreachable(event);
  }
}
