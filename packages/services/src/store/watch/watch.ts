import type { KeyRange, Watch, WatchEvent, WatchFilter, WatchQuery } from "@quorate/replica";
import { keyAfter, withPrefix } from "@quorate/replica/internal";
import type { Gate } from "../admission/gate.ts";
import type { Reservation } from "../admission/responses.ts";
import type { AuthContext } from "../auth/context.ts";
import { type BaseContext, keyBytesMax } from "../base/context.ts";
import { invalidArgument } from "../base/error.ts";
import { checkText } from "../kv/kv.ts";
import type { Watchers } from "./watchers.ts";

/** The dependencies of watches. */
export interface WatchContext extends BaseContext, AuthContext {
  readonly watchers: Watchers;
  readonly gate: Pick<Gate, "watchEvents">;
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
  /**
   * Holds the memory of a batch until `next` is called again (R85). A consumer that may take long to do that passes its
   * own, of `gate.watchEvents`, and releases it once it has counted the batch otherwise.
   */
  readonly reservation?: Reservation;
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

/** The approximate size of an event without its name and value. */
const eventBytes = 96;

/** The approximate size of an event in a message. */
export function sizeOfEvent(event: WatchNotification): number {
  if (event.kind === "put") return eventBytes + event.name.length + (event.value?.length ?? 0);
  return eventBytes + (event.kind === "delete" ? event.name.length : 0);
}

/** Starts a watch without permission checks. Throws a ServiceError. */
export type BeginWatch<Context> = (node: Context, request: WatchRequest) => Subscription;

/** The registers that a watch reports, and how it reports them. */
export interface WatchTarget {
  /** The prefix of the registers. The rest of a register is its name in requests and notifications. */
  readonly namespace: string;
  /** What errors call that name. */
  readonly field: "key" | "id";
  readonly filter?: WatchFilter;
  /** Adds events to those of the replica. */
  readonly wrap?: ((source: EventSource) => EventSource) | undefined;
  /** Replaces the stored payload of an event with the value that clients see. */
  readonly decode?: (event: WatchEvent) => Promise<DecodedEvent>;
}

/** The events of the watched registers. */
export type EventSource = Pick<Watch, "next" | "close">;

/** An event whose payload is the value that clients see. */
export type DecodedEvent = WatchEvent & { readonly outputJson?: string };

const keys: WatchTarget = { namespace: "kv/", field: "key" };

/** Starts a watch of keys, without permission checks. Throws a ServiceError. */
export function watchKeys(node: WatchContext, request: WatchRequest): Subscription {
  return watchRegisters(node, request, keys);
}

/** Starts a watch without permission checks, and converts its events to notifications. Throws a ServiceError. */
export function watchRegisters(node: WatchContext, request: WatchRequest, target: WatchTarget): Subscription {
  const { namespace, field, filter, wrap, decode } = target;
  const range = rangeOf(namespace, request, field);
  const { keysOnly, after, results = false, waitForSpace } = request;
  const { resize: reserve } = request.reservation ?? node.gate.watchEvents.reserve();
  if (results && keysOnly) throw invalidArgument("results", "`results` cannot be combined with `keys_only`");
  if (after !== "") checkText("after", after, keyBytesMax);
  const { watchers } = node;
  watchers.addWatch();
  let isOpen = true;
  const end = (): void => {
    if (isOpen) watchers.end();
    isOpen = false;
  };
  try {
    const watch = node.replica().watch({
      ...range,
      keysOnly,
      filter,
      waitForSpace,
      reserve,
      isQuiet: results,
      after: after === "" ? undefined : after,
    });
    const source = wrap?.(watch) ?? watch;
    return {
      next: async () => {
        let events = await source.next();
        if (events !== undefined && decode !== undefined && !keysOnly) events = await Promise.all(events.map(decode));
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

function toNotification(
  event: DecodedEvent,
  namespace: string,
  keysOnly: boolean,
  watchers: Watchers,
): WatchNotification {
  if (event.kind === "reset") watchers.resyncs++;
  if (event.kind !== "put" && event.kind !== "delete") return event;
  watchers.events++;
  const { key, position } = event;
  const name = key.slice(namespace.length);
  if (event.kind === "delete") {
    const deletion = { kind: "delete", name, position } as const;
    return event.more ? { ...deletion, more: true } : deletion;
  }
  const { payload, revision, version } = event.current;
  const put = { kind: "put", name, value: keysOnly ? undefined : payload, revision, version, position } as const;
  const whole = event.outputJson === undefined ? put : { ...put, outputJson: event.outputJson };
  return event.more ? { ...whole, more: true } : whole;
}
