import { smallBytes } from "../admission/cost.ts";
import type { Reservation } from "../admission/responses.ts";
import { instancePrefix } from "../base/instance-register.ts";
import { hashOf, system } from "../auth/caller.ts";
import { keyPermission, machinePermission, rangePermission, requirePermission } from "../auth/context.ts";
import { checkEtcdKeys, closedEtcdPrefixes, isClosedEtcdKey } from "../auth/etcd-keys.ts";
import { type RequiredPermission, allRights } from "../auth/rights.ts";
import type { BeginWatch, Subscription, WatchContext, WatchNotification, WatchRequest } from "./watch.ts";

type Change = Extract<WatchNotification, { readonly kind: "put" | "delete" }>;

/** A position that no node recognizes. A watch that resumes from it gets a reset, followed by the current contents. */
const resetPosition = "reset";

/** A separator that no position contains. */
const suffixSeparator = "~";

/** Starts a watch that reports only what the caller may currently read. It fails once the caller may read nothing. */
export function authorizeWatch<Context extends WatchContext>(
  node: Context,
  request: WatchRequest,
  begin: BeginWatch<Context>,
): Subscription {
  const mayReadAll = node.caller === system && closedEtcdPrefixes(node, watchedPrefixOf(request)).length === 0;
  return mayReadAll ? begin(node, request) : new AuthorizedWatch(node, request, begin);
}

class AuthorizedWatch<Context extends WatchContext> implements Subscription {
  readonly #node: Context;
  readonly #request: WatchRequest;
  readonly #watchedPrefix: string;
  readonly #begin: BeginWatch<Context>;
  readonly #unsubscribe: () => void;
  #inner: Subscription | undefined;
  /** What the caller could read when the inner watch started. */
  #readable = "";
  /**
   * Appended to each position unless the caller may read everything. Resuming with other permissions then causes a
   * reset.
   */
  #suffix = "";
  #after: string;
  /**
   * The last readable change of a partly received atomic group. If no other follows, it is sent without the `more`
   * flag.
   */
  #withheld: Change | undefined;
  /** The memory of that change (R85). */
  readonly #withheldMemory: Reservation;
  #wantsProgress = false;
  #isClosed = false;

  constructor(node: Context, request: WatchRequest, begin: BeginWatch<Context>) {
    this.#node = node;
    this.#request = request;
    this.#watchedPrefix = watchedPrefixOf(request);
    this.#begin = begin;
    this.#after = request.after;
    this.#withheldMemory = node.gate.watchEvents.reserve();
    this.#unsubscribe = node.access.onChange(() => this.#restartIfPermissionsChanged());
    try {
      if (node.access.isOff) this.#startInnerWatch();
    } catch (error) {
      this.close();
      throw error;
    }
  }

  async next(): Promise<readonly WatchNotification[] | undefined> {
    const { access } = this.#node;
    while (!this.#isClosed) {
      await access.refreshIfStale();
      // A watch that started after close() would never be closed.
      if (this.#isClosed) break;
      this.#authorize();
      const inner = this.#inner ?? this.#startInnerWatch();
      const events = await inner.next();
      // The cached users and permissions may have become stale while waiting for events.
      await access.refreshIfStale();
      // The events were selected under permissions that have since changed.
      if (inner !== this.#inner) continue;
      if (events === undefined) return undefined;
      // The node that proxies a watch can lose its rights without a change of the users. The watch must then fail,
      // because filtering would silently skip changes.
      if (this.#node.caller.rights === undefined) this.#authorize();
      const readableEvents = this.#filterReadable(events);
      this.#countWithheld();
      const suffix = this.#suffix;
      if (readableEvents.length > 0)
        return suffix === ""
          ? readableEvents
          : readableEvents.map((each) => ({ ...each, position: each.position + suffix }));
    }
    return undefined;
  }

  progress(): void {
    this.#wantsProgress = true;
    this.#inner?.progress();
  }

  close(): void {
    this.#isClosed = true;
    this.#unsubscribe();
    this.#inner?.close();
    this.#countWithheld();
  }

  get #withheldBytes(): number {
    return !this.#isClosed && this.#withheld?.kind === "put" ? (this.#withheld.value?.length ?? 0) : 0;
  }

  #countWithheld(): void {
    void this.#withheldMemory.resize(this.#withheldBytes, true);
  }

  #authorize(): void {
    const required = this.#requiredPermission();
    requirePermission(this.#node, "watch", required);
    checkEtcdKeys(this.#node, required);
  }

  #startInnerWatch(): Subscription {
    this.#readable = this.#currentReadableRange();
    const mayReadAll = this.#readable === JSON.stringify(allRights.within("read", this.#watchedPrefix));
    this.#suffix = mayReadAll ? "" : suffixSeparator + hashOf(this.#readable).slice(0, 12);
    const [, position = "", suffix = ""] = /^(.*?)(~.*)?$/s.exec(this.#after) ?? [];
    const after = position === "" || suffix === this.#suffix ? position : resetPosition;
    const { resize } = this.#request.reservation ?? this.#node.gate.watchEvents.reserve();
    // Only the next batch frees a withheld change, so it must not wait for that memory.
    const reservation = { resize: (bytes: number) => resize(bytes, this.#withheldBytes > smallBytes) };
    const inner = this.#begin(this.#node, { ...this.#request, after, reservation });
    this.#inner = inner;
    this.#withheld = undefined;
    this.#countWithheld();
    if (this.#wantsProgress) inner.progress();
    return inner;
  }

  /**
   * Restarts the watch if the readable range has changed, so that the client learns of new keys and drops revoked ones.
   */
  #restartIfPermissionsChanged(): void {
    if (this.#inner === undefined || this.#currentReadableRange() === this.#readable) return;
    const old = this.#inner;
    this.#inner = undefined;
    this.#after = resetPosition;
    old.close();
  }

  #currentReadableRange(): string {
    return JSON.stringify(this.#node.caller.rights?.within("read", this.#watchedPrefix) ?? []);
  }

  #requiredPermission(): RequiredPermission {
    const { machine, name, prefix } = this.#request;
    if (name === undefined) return rangePermission(machine, prefix);
    return machine === undefined ? keyPermission("read", name) : machinePermission("read", machine, name);
  }

  /**
   * Drops the changes that the caller may not read, and ends each atomic group of changes at its last readable one
   * (R32).
   */
  #filterReadable(events: readonly WatchNotification[]): readonly WatchNotification[] {
    const readable: WatchNotification[] = [];
    for (const event of events) {
      const isChange = event.kind === "put" || event.kind === "delete";
      const isHidden = isChange && !this.#mayReport(event);
      if (isHidden && event.more) continue;
      const withheld = this.#withheld;
      if (withheld !== undefined) readable.push(isHidden ? withoutMore(withheld) : withheld);
      this.#withheld = isChange && event.more ? event : undefined;
      if (!isHidden && this.#withheld === undefined) readable.push(event);
    }
    return readable;
  }

  #mayReport(event: Change): boolean {
    const register = namespaceOf(this.#request) + event.name;
    if (isClosedEtcdKey(this.#node, this.#watchedPrefix, register)) return false;
    return this.#node.caller.rights?.allows("read", register) === true;
  }
}

function namespaceOf({ machine }: WatchRequest): string {
  return machine === undefined ? "kv/" : instancePrefix(machine);
}

function watchedPrefixOf(request: WatchRequest): string {
  return namespaceOf(request) + (request.name ?? request.prefix);
}

function withoutMore(change: Change): Change {
  const { more: _, ...bare } = change;
  return bare;
}
