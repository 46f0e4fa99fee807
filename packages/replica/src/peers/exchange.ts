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
import { AttemptTable, type Attempts, type Context, type OnPageResponse } from "./attempts.ts";
import type { Outbox } from "./outbox.ts";
import type { Clock, PeerConnection, Transport } from "../api/ports.ts";

export type { Context };

/** Receives each store's first reply. Replies from another cluster, store or configuration are ignored (R12). */
export type OnResponse = (store: StoreId, body: ResponseBody) => void;

/** Sends requests to the same members, and tells their replies apart by position. */
export interface RequestPage<Body = FencedBody> {
  /** Whether a request may be added, because the page is not closed and the next attempt number follows its last. */
  isExtensible(): boolean;
  add(body: Body): void;
  /** Ignores all further replies. */
  readonly end: () => void;
}

type PageBody = FencedBody | ConditionalAcceptBody | ControlBody;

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
    respond: (body: ResponseBody, attempt: number) => void,
    attempt: number,
  ) => void;
  /** Called for every reply, including late ones. `sentAtMs` is the request's send time, if it is still known. */
  readonly onAnyResponse: (store: StoreId, attempt: number, sentAtMs: number | undefined) => void;
}

/**
 * Sends requests to stores and matches their replies. An attempt is one request to a set of stores, and a page is a
 * range of attempts. Attempt numbers are never reused, so a late reply cannot match a later attempt.
 */
export class Exchange {
  /** The waits for replies that must end when this node stops, because their timers would keep the process alive. */
  readonly waits: Set<{ end(): void }> = new Set();
  readonly #options: ExchangeOptions;
  /** The connection on which each store's last frame arrived. */
  readonly #inboundConnections = new BoundedMap<StoreId, PeerConnection>(storesMax);
  readonly #pending = new AttemptTable();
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
  request(members: readonly Member[], context: Context, body: PageBody, onResponse: OnResponse): () => void {
    const page = this.openPage(members, context, onResponse);
    page.add(body);
    return page.end;
  }

  /** Opens a page, to which the first request must be added at once. */
  openPage(members: readonly Member[], context: Context, onResponse: OnPageResponse): RequestPage<PageBody> {
    const { self } = this.#options;
    const stores = members.map(({ store }) => store);
    const attempts = this.#register(context, stores, onResponse);
    const asksSelf = stores.includes(self);
    return {
      isExtensible: () =>
        attempts.onResponse !== undefined && attempts.first + attempts.count === this.#lastAttempt + 1,
      add: (body) => {
        const attempt = this.#extend(attempts);
        const request = { kind: "question", attempt, body } as const;
        for (const member of members) {
          if (member.store !== self) this.#sendToMember(member, this.#headerTo(member.store, context), request);
        }
        // The local store comes last, so that the remote stores work in parallel with it.
        if (asksSelf && body.kind !== "acceptIf")
          this.#options.sendToSelf(this.#headerTo(self, context), body, this.#receiveFromSelf, attempt);
      },
      end: () => this.#pending.close(attempts),
    };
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
    const attempts = this.#register(context, [member.store], onResponse, true);
    const request = { kind: "question", attempt: this.#extend(attempts), body } as const;
    if (member.store !== this.#options.self) this.#sendToMember(member, this.#headerTo(member.store, context), request);
    return () => this.#pending.close(attempts);
  }

  /**
   * Opens an attempt that can be sent to one member, and receive responses, any number of times until it is cancelled.
   */
  openAttempt(member: Member, context: Context, onResponse: OnResponse): OpenAttempt {
    const attempts = this.#register(context, [member.store], onResponse, true);
    const attempt = this.#extend(attempts);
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
          this.#options.sendToSelf(header, body, this.#receiveFromSelf, attempt);
      },
      cancel: () => this.#pending.close(attempts),
    };
  }

  /** Sends a request to an address whose store id is unknown. Only `probe` and `reserve` requests may do this. */
  sendToAddress(address: string, body: ControlBody, onResponse: OnResponse): () => void {
    return this.sendOver(this.#options.transport.connect(address), { ...anyCluster, to: "" }, body, onResponse);
  }

  /** Sends a request to a store that is not a member, over the connection on which it has called. */
  sendOver(connection: PeerConnection, header: FrameHeader, body: PageBody, onResponse: OnResponse): () => void {
    const attempts = this.#register(header, [header.to], onResponse);
    this.#options.outbox.post(connection, header, { kind: "question", attempt: this.#extend(attempts), body });
    return () => this.#pending.close(attempts);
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
    const attempts = this.#pending.find(attempt);
    if (attempts === undefined) return;
    const { context, stores } = attempts;
    const acceptsAnyStore = stores[0] === "";
    if (!acceptsAnyStore) {
      if (frame.cluster !== context.cluster) return;
      if (frame.epoch !== context.epoch || frame.configuration !== context.configuration) return;
    }
    this.#deliver(attempts, attempt, acceptsAnyStore ? 0 : stores.indexOf(frame.from.store), frame.from.store, body);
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

  readonly #receiveFromSelf = (body: ResponseBody, attempt: number): void => {
    const { self } = this.#options;
    const attempts = this.#pending.find(attempt);
    if (attempts !== undefined) this.#deliver(attempts, attempt, attempts.stores.indexOf(self), self, body);
  };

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

  #register(context: Context, stores: Attempts["stores"], onResponse: OnPageResponse, mayRepeat = false): Attempts {
    const hasReplied = mayRepeat ? undefined : [];
    const attempts = { first: this.#lastAttempt + 1, count: 0, context, stores, hasReplied, replies: 0, onResponse };
    this.#pending.add(attempts);
    return attempts;
  }

  /** Gives the next attempt number to the most recent range. */
  #extend(attempts: Attempts): number {
    const attempt = ++this.#lastAttempt;
    this.#sentAtMs[attempt % sendTimesMax] = this.#options.clock.now();
    attempts.count++;
    for (let left = attempts.stores.length; left > 0; left--) attempts.hasReplied?.push(false);
    return attempt;
  }

  /** `position` is that of the sender among the stores that were asked. */
  #deliver(attempts: Attempts, attempt: number, position: number, from: StoreId, body: ResponseBody): void {
    if (position < 0) return;
    const { first, stores, hasReplied, onResponse } = attempts;
    if (hasReplied !== undefined) {
      // Each store's reply counts once, even if it is duplicated.
      const slot = (attempt - first) * stores.length + position;
      if (hasReplied[slot] !== false) return;
      hasReplied[slot] = true;
      if (++attempts.replies === hasReplied.length) this.#pending.close(attempts);
    }
    onResponse?.(from, body, attempt - first);
  }
}

/** Whether a connection reaches the store. Assumed true if the transport does not report store ids. */
function reachesStore(store: StoreId, connection: PeerConnection): boolean {
  return connection.store === undefined || connection.store === store;
}
