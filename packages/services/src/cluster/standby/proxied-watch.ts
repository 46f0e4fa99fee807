import {
  type WatchCreate,
  type WatchEventReceived,
  type WatchRequest as Message,
  services,
} from "@quorate/protos/codecs";
import type { Gate } from "../../store/admission/gate.ts";
import type { Unsent } from "../../store/admission/responses.ts";
import type { Caller } from "../../store/auth/caller.ts";
import { ServiceError } from "../../store/base/error.ts";
import type { VoterProxy } from "./voter-proxy.ts";
import type { Downstream } from "./stream.ts";
import { toCallError } from "./unary.ts";
import type { Subscription, WatchNotification, WatchRequest } from "../../store/watch/watch.ts";
import type { Watchers } from "../../store/watch/watchers.ts";

const { Watch } = services.Watch;

/** The dependencies of a watch on a node that is not a voter. */
export interface ProxiedWatchContext {
  readonly name: string;
  readonly caller: Caller;
  readonly relay: Pick<VoterProxy, "stream">;
  readonly watchers: Watchers;
  readonly gate: Pick<Gate, "watchEvents">;
}

/** One watch that a voter serves, on a stream of its own. The voter checks the caller's permissions (G2). */
export class ProxiedWatch implements Subscription {
  readonly #node: ProxiedWatchContext;
  readonly #request: WatchRequest;
  /** The unread batches of events. */
  readonly #batches: { readonly events: readonly WatchNotification[]; readonly bytes: number }[] = [];
  readonly #unsent: Unsent;
  /** Lets the voter continue after the batches that were received, once the consumer has dealt with all of them. */
  readonly #acknowledgements: (() => void)[] = [];
  readonly #ended = new AbortController();
  #send: ((message: Message) => void) | undefined;
  #wantsProgress = false;
  #failure: Error | undefined;
  #wake: () => void = () => {};

  constructor(node: ProxiedWatchContext, request: WatchRequest) {
    this.#node = node;
    this.#request = request;
    node.watchers.addWatch();
    this.#unsent = node.gate.watchEvents.open(() => {
      this.#batches.length = 0;
      this.#end(new ServiceError("OVERLOADED", "the watch was ended because its events were not read; resume it"));
    });
    const interrupt = (error: Error): void => this.#end(error);
    node.relay
      .stream(node.caller, Watch.path, this.#createDownstream(), true)
      .then(() => interrupt(this.#voterEndedError()), interrupt);
  }

  async next(): Promise<readonly WatchNotification[] | undefined> {
    for (;;) {
      const space = this.#request.waitForSpace?.();
      if (space !== undefined) await space;
      const events = this.#takeBatch();
      if (events !== undefined) return events;
      if (this.#failure !== undefined) throw this.#failure;
      if (this.#ended.signal.aborted) return undefined;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
        for (const acknowledge of this.#acknowledgements.splice(0)) acknowledge();
      });
    }
  }

  progress(): void {
    this.#wantsProgress = true;
    this.#send?.({ progress: 0 });
  }

  close(): void {
    this.#batches.length = 0;
    this.#unsent.close();
    this.#end(undefined);
  }

  #takeBatch(): readonly WatchNotification[] | undefined {
    const batch = this.#batches.shift();
    if (batch !== undefined) this.#unsent.remove(batch.bytes);
    return batch?.events;
  }

  #createDownstream(): Downstream {
    const { signal } = this.#ended;
    return {
      timeoutMs: Number.POSITIVE_INFINITY,
      request: undefined,
      read: (onRequest) => {
        this.#send = (message) => void (signal.aborted || onRequest(Watch.requestSerialize(message)));
        this.#send({ create: toCreateRequest(this.#request) });
        if (this.#wantsProgress) this.progress();
      },
      resume: () => {},
      write: (response, onRead) => this.#receive(response, onRead),
      signal,
    };
  }

  #receive(response: Buffer, onRead: () => void): void {
    if (this.#ended.signal.aborted) return;
    const { watches, header } = Watch.responseDeserialize(response);
    const events = watches.flatMap((watch) =>
      watch.events.map((event) => toNotification(event, this.#request.keysOnly)),
    );
    if (events.length === 0) onRead();
    else {
      this.#batches.push({ events, bytes: response.length });
      this.#unsent.add(response.length);
      this.#acknowledgements.push(onRead);
    }
    const error = watches.find((watch) => watch.error !== null)?.error;
    if (error) this.#end(toCallError({ kind: "error", ...error }, header?.member ?? "the voter"));
    this.#wake();
  }

  #voterEndedError(): ServiceError {
    return new ServiceError("NOT_READY", `the voter ended the watch that ${this.#node.name} relays; resume it`);
  }

  #end(failure: Error | undefined): void {
    if (this.#ended.signal.aborted) return;
    this.#failure = failure;
    this.#ended.abort();
    this.#node.watchers.end();
    this.#wake();
  }
}

function toCreateRequest({ machine, name, prefix, keysOnly, after, results = false }: WatchRequest): WatchCreate {
  if (machine !== undefined)
    return { keysOnly, after, machine: { name: machine, prefix, results, ...(name !== undefined && { id: name }) } };
  return { keysOnly, after, ...(name === undefined ? { prefix } : { key: name }) };
}

const kinds = { RESET: "reset", SYNCED: "synced", PROGRESS: "progress" } as const;

function toNotification(event: WatchEventReceived, keysOnly: boolean): WatchNotification {
  const { kind, key: name, value, revision, version, position } = event;
  if (kind !== "PUT" && kind !== "DELETE") return { kind: kinds[kind], position };
  const more = event.more ? ({ more: true } as const) : {};
  if (kind === "DELETE") return { kind: "delete", name, position, ...more };
  const put = { kind: "put", name, value: keysOnly ? undefined : value, revision, version: Number(version) } as const;
  return { ...put, position, ...more, ...(event.outputJson !== undefined && { outputJson: event.outputJson }) };
}
