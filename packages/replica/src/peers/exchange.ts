import type { Member } from "@quorate/membership";
import { BoundedMap } from "@quorate/primitives";
import type { ProposerId, StoreId } from "@quorate/synod";
import type {
  ResponseBody,
  ConditionalAcceptBody,
  ControlBody,
  FencedBody,
  ForwardBody,
  Frame,
  FrameHeader,
  Message,
  RelayBody,
  PeerResponse,
  PauseBody,
  TicketBody,
  ViewBody,
} from "../api/frame.ts";
import { ChurnMap } from "../encoding/churn-map.ts";
import type { Outbox } from "./outbox.ts";
import type { Clock, PeerConnection, Transport } from "../api/ports.ts";

/** The cluster and the sender's current configuration, as named in a request. */
export type Context = Omit<FrameHeader, "to">;

/** Receives each store's first reply. Replies from another cluster, store or configuration are ignored (R12). */
export type OnResponse = (store: StoreId, body: ResponseBody) => void;

interface PendingRequest {
  readonly context: Context;
  /** The stores that have not responded yet. */
  readonly waiting: (StoreId | "")[];
  readonly onResponse: OnResponse;
  /** Whether a store may respond several times, until the attempt is cancelled. */
  readonly isOpen: boolean;
}

/** A request that can be sent to one member repeatedly, until it is cancelled. See {@link Exchange.open}. */
export interface OpenAttempt {
  readonly send: (body: FencedBody | ForwardBody | RelayBody | ViewBody) => void;
  readonly cancel: () => void;
}

/** The number of recent requests whose send time is kept for measuring latency. */
const sendTimesMax = 1024;

/** Bounds the map of connections by store. A cluster has far fewer stores. */
const storesMax = 64;

/** The context of a request that names no cluster, so that a blank store or a store of another cluster responds too. */
const anyCluster: Context = { cluster: "", epoch: 0, configuration: "" };

export interface ExchangeOptions {
  readonly self: StoreId;
  readonly process: ProposerId;
  readonly transport: Transport;
  readonly outbox: Outbox;
  readonly clock: Clock;
  /** Delivers a request to the local acceptor, without the network. */
  readonly sendToSelf: (
    header: FrameHeader,
    body: FencedBody | ControlBody,
    respond: (body: ResponseBody) => void,
  ) => void;
  /** Called for every reply, including late ones. `sentAtMs` is the request's send time, if it is still known. */
  readonly onAnyResponse: (store: StoreId, attempt: number, sentAtMs: number | undefined) => void;
}

/**
 * Sends requests to stores and matches their replies. An attempt is one request to a set of stores. Attempt numbers are
 * never reused, so a late reply cannot match a later attempt.
 */
export class Exchange {
  readonly #options: ExchangeOptions;
  /** The connection on which each store's last frame arrived. */
  readonly #inboundConnections = new BoundedMap<StoreId, PeerConnection>(storesMax);
  readonly #pending = new ChurnMap<number, PendingRequest>();
  readonly #sentAtMs = new Float64Array(sendTimesMax);
  #lastAttempt = 0;
  #lastContext: Context | undefined;
  /** The cached headers for `#lastContext`. */
  readonly #headers = new Map<StoreId, FrameHeader>();

  constructor(options: ExchangeOptions) {
    this.#options = options;
  }

  /** The number of the most recent attempt. */
  get lastAttempt(): number {
    return this.#lastAttempt;
  }

  /** Records the connection on which a store's frame arrived. */
  recordConnection(store: StoreId, connection: PeerConnection): void {
    if (this.#inboundConnections.get(store) === connection) return;
    this.#inboundConnections.set(store, connection);
  }

  /** Returns the connection on which to send requests to a member. */
  connectionTo({ store, address }: Member): PeerConnection {
    return this.#connectionTo(store, this.#options.transport.connect(address));
  }

  #connectionTo(store: StoreId, direct: PeerConnection): PeerConnection {
    return reachesStore(store, direct) ? direct : (this.#inboundConnections.get(store) ?? direct);
  }

  /** Sends a request to members. Returns a function that cancels the attempt, after which its replies are ignored. */
  request(
    members: readonly Member[],
    context: Context,
    body: FencedBody | ConditionalAcceptBody | ControlBody,
    onResponse: OnResponse,
  ): () => void {
    const { self } = this.#options;
    const stores = members.map(({ store }) => store);
    const attempt = this.#registerAttempt(context, stores, onResponse);
    const request = { kind: "question", attempt, body } as const;
    for (const member of members) {
      if (member.store !== self) this.#sendToMember(member, this.#headerTo(member.store, context), request);
    }
    // The local store comes last, so that the remote stores work in parallel with it.
    if (stores.includes(self) && body.kind !== "acceptIf")
      this.#sendToSelf(attempt, this.#headerTo(self, context), body);
    return () => void this.#pending.delete(attempt);
  }

  /** Sends a request to a member and ignores the reply. */
  notify(member: Member, context: Context, body: FencedBody | ControlBody | TicketBody | PauseBody | ViewBody): void {
    const header = { ...context, to: member.store };
    const request = { kind: "question", attempt: ++this.#lastAttempt, body } as const;
    this.#sendToMember(member, header, request);
  }

  /**
   * Forwards operations to one member. Every reply is delivered, including duplicates, until the returned function is
   * called.
   */
  forward(member: Member, context: Context, body: ForwardBody | RelayBody, onResponse: OnResponse): () => void {
    const { send, cancel } = this.openAttempt(member, context, onResponse);
    send(body);
    return cancel;
  }

  /**
   * Opens an attempt that can be sent to one member, and receive responses, any number of times until it is cancelled.
   */
  openAttempt(member: Member, context: Context, onResponse: OnResponse): OpenAttempt {
    const attempt = this.#registerAttempt(context, [member.store], onResponse, true);
    const header = { ...context, to: member.store };
    let isRepeated = false;
    return {
      send: (body) => {
        // After a second send, a reply may belong to the first, and would make a distant store look near.
        if (attempt > this.#lastAttempt - sendTimesMax)
          this.#sentAtMs[attempt % sendTimesMax] = isRepeated ? Number.NaN : this.#options.clock.now();
        isRepeated = true;
        if (member.store !== this.#options.self)
          this.#sendToMember(member, header, { kind: "question", attempt, body });
        else if (body.kind !== "forward" && body.kind !== "relay" && body.kind !== "view")
          this.#sendToSelf(attempt, header, body);
      },
      cancel: () => void this.#pending.delete(attempt),
    };
  }

  /** Sends a request to an address whose store id is unknown. Only `probe` and `reserve` requests may do this. */
  sendToAddress(address: string, body: ControlBody, onResponse: OnResponse): () => void {
    const { outbox, transport } = this.#options;
    const attempt = this.#registerAttempt(anyCluster, [""], onResponse);
    outbox.post(transport.connect(address), { ...anyCluster, to: "" }, { kind: "question", attempt, body });
    return () => void this.#pending.delete(attempt);
  }

  /** Sends a request to a store that is not a member, over the connection on which it has called. */
  sendOver(connection: PeerConnection, header: FrameHeader, body: FencedBody, onResponse: OnResponse): () => void {
    const attempt = this.#registerAttempt(header, [header.to], onResponse);
    this.#options.outbox.post(connection, header, { kind: "question", attempt, body });
    return () => void this.#pending.delete(attempt);
  }

  /** Probes a member's address if that does not lead to its store, and ignores the reply. */
  probeIfUnreached({ store, address }: Member, context: Context): void {
    const direct = this.#options.transport.connect(address);
    if (reachesStore(store, direct)) return;
    const request = { kind: "question", attempt: ++this.#lastAttempt, body: { kind: "probe" } } as const;
    this.#options.outbox.post(direct, { ...context, to: store }, request);
  }

  /** Handles a reply that arrived in `frame`. */
  receive(frame: Frame, { attempt, process, body }: PeerResponse): void {
    if (process !== this.#options.process) return;
    const isRecent = attempt > this.#lastAttempt - sendTimesMax;
    const sentAtMs = isRecent ? this.#sentAtMs[attempt % sendTimesMax] : undefined;
    this.#options.onAnyResponse(frame.from.store, attempt, Number.isNaN(sentAtMs) ? undefined : sentAtMs);
    const pending = this.#pending.get(attempt);
    if (pending === undefined) return;
    const { context, waiting } = pending;
    const acceptsAnyStore = waiting[0] === "";
    if (!acceptsAnyStore) {
      if (frame.cluster !== context.cluster) return;
      if (frame.epoch !== context.epoch || frame.configuration !== context.configuration) return;
    }
    this.#deliverResponse(attempt, acceptsAnyStore ? "" : frame.from.store, body, frame.from.store);
  }

  /**
   * Sends a request to a member. If its address does not reach it, because it moved or has just started, the request
   * goes over the connection that its frames arrive on, and also to the address if that is not connected yet. A
   * duplicate reply counts only once.
   */
  #sendToMember(member: Member, header: FrameHeader, message: Message): void {
    const direct = this.#options.transport.connect(member.address);
    const connection = this.#connectionTo(member.store, direct);
    this.#options.outbox.post(connection, header, message);
    if (connection !== direct && direct.store === null) this.#options.outbox.post(direct, header, message);
  }

  #sendToSelf(attempt: number, header: FrameHeader, body: FencedBody | ControlBody): void {
    this.#options.sendToSelf(header, body, (response) => this.#deliverResponse(attempt, this.#options.self, response));
  }

  /** Returns the header for a store. It is cached, because successive requests nearly always have the same context. */
  #headerTo(store: StoreId, context: Context): FrameHeader {
    if (context !== this.#lastContext) {
      this.#lastContext = context;
      this.#headers.clear();
    }
    const known = this.#headers.get(store);
    if (known !== undefined) return known;
    const header = { ...context, to: store };
    this.#headers.set(store, header);
    return header;
  }

  #registerAttempt(context: Context, waiting: (StoreId | "")[], onResponse: OnResponse, isOpen = false): number {
    const attempt = ++this.#lastAttempt;
    this.#sentAtMs[attempt % sendTimesMax] = this.#options.clock.now();
    this.#pending.set(attempt, { context, waiting, onResponse, isOpen });
    return attempt;
  }

  #deliverResponse(attempt: number, slot: StoreId | "", body: ResponseBody, from?: StoreId): void {
    const pending = this.#pending.get(attempt);
    const index = pending?.waiting.indexOf(slot) ?? -1;
    if (pending === undefined || index < 0) return;
    if (!pending.isOpen) {
      // Each store's reply counts once, even if it is duplicated.
      pending.waiting[index] = pending.waiting[pending.waiting.length - 1] as StoreId;
      pending.waiting.pop();
    }
    if (pending.waiting.length === 0) this.#pending.delete(attempt);
    pending.onResponse(from ?? (slot as StoreId), body);
  }
}

/** Whether a connection reaches the store. Assumed true if the transport does not report store ids. */
function reachesStore(store: StoreId, connection: PeerConnection): boolean {
  return connection.store === undefined || connection.store === store;
}
