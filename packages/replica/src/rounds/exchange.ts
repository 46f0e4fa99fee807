import type { Member } from "@quorate/membership";
import type { ProposerId, StoreId } from "@quorate/synod";
import type {
  AnswerBody,
  ControlBody,
  FencedBody,
  ForwardBody,
  Frame,
  FrameHeader,
  Message,
  RelayBody,
  Reply,
} from "../api/frame.ts";
import { ChurnMap } from "../content/churn-map.ts";
import type { Outbox } from "./outbox.ts";
import type { Clock, Link, Transport } from "../api/ports.ts";

/** The cluster and the sender's current configuration, as named in a request. */
export type Context = Omit<FrameHeader, "to">;

/** Receives each store's first reply. Replies from another cluster, store or configuration are ignored (R12). */
export type OnAnswer = (store: StoreId, body: AnswerBody) => void;

/**
 * Called for every reply, including late ones. `sentAtMs` is the request's send time, if it is recent enough to be
 * known.
 */
export type OnAnswered = (store: StoreId, attempt: number, askedAtMs: number | undefined) => void;

interface Asked {
  readonly context: Context;
  /** The stores that have not responded yet. */
  readonly waiting: (StoreId | "")[];
  readonly onAnswer: OnAnswer;
  /** Whether a store may respond several times, until the attempt is cancelled. */
  readonly isOpen: boolean;
}

/** See {@link Exchange.open}. */
export interface OpenAttempt {
  readonly ask: (body: FencedBody | ForwardBody | RelayBody) => void;
  readonly forget: () => void;
}

/** The number of recent attempts whose send time is kept. */
const timedMax = 1024;

/** Bounds the map of connections by store. A cluster has far fewer stores. */
const storesMax = 64;

/** Delivers a request to the local acceptor, without the network. */
export type AskSelf = (header: FrameHeader, body: FencedBody | ControlBody, answer: (body: AnswerBody) => void) => void;

/**
 * Sends requests to stores and matches their replies. An attempt is one request to a set of stores. Attempt numbers are
 * never reused, so a late reply cannot match a later attempt.
 */
export class Exchange {
  readonly #self: StoreId;
  readonly #process: ProposerId;
  readonly #transport: Transport;
  readonly #outbox: Outbox;
  readonly #askSelf: AskSelf;
  readonly #clock: Clock;
  readonly #onAnswered: OnAnswered;
  /** The connection on which each store's last frame arrived. */
  readonly #heardBy = new Map<StoreId, Link>();
  readonly #asked = new ChurnMap<number, Asked>();
  readonly #askedAtMs = new Float64Array(timedMax);
  #lastAttempt = 0;
  #lastContext: Context | undefined;
  /** The cached headers for `#lastContext`. */
  readonly #headers = new Map<StoreId, FrameHeader>();

  constructor(options: {
    readonly self: StoreId;
    readonly process: ProposerId;
    readonly transport: Transport;
    readonly outbox: Outbox;
    readonly askSelf: AskSelf;
    readonly clock: Clock;
    readonly onAnswered: OnAnswered;
  }) {
    this.#self = options.self;
    this.#process = options.process;
    this.#transport = options.transport;
    this.#outbox = options.outbox;
    this.#askSelf = options.askSelf;
    this.#clock = options.clock;
    this.#onAnswered = options.onAnswered;
  }

  /** The number of the most recent attempt. */
  get lastAttempt(): number {
    return this.#lastAttempt;
  }

  /** Records the connection on which a store's frame arrived. */
  heard(store: StoreId, link: Link): void {
    if (this.#heardBy.get(store) === link) return;
    if (this.#heardBy.size >= storesMax) this.#heardBy.clear();
    this.#heardBy.set(store, link);
  }

  /** Returns the connection on which to send requests to a member. */
  wayTo({ store, address }: Member): Link {
    return this.#wayTo(store, this.#transport.connect(address));
  }

  #wayTo(store: StoreId, direct: Link): Link {
    return leadsTo(store, direct) ? direct : (this.#heardBy.get(store) ?? direct);
  }

  /** Sends a request to members. Returns a function that cancels the attempt, after which its replies are ignored. */
  ask(members: readonly Member[], context: Context, body: FencedBody | ControlBody, onAnswer: OnAnswer): () => void {
    const stores = members.map(({ store }) => store);
    const attempt = this.#register(context, stores, onAnswer);
    const question = { kind: "question", attempt, body } as const;
    for (const member of members) {
      if (member.store !== this.#self) this.#post(member, this.#headerTo(member.store, context), question);
    }
    // The local store comes last, so that the remote stores work in parallel with it.
    if (stores.includes(this.#self)) {
      const header = this.#headerTo(this.#self, context);
      this.#askSelf(header, body, (answer) => this.#settle(attempt, this.#self, answer));
    }
    return () => this.#forget(attempt);
  }

  /** Sends a request to a member and ignores the reply. */
  tell(member: Member, context: Context, body: FencedBody | ControlBody): void {
    const header = { ...context, to: member.store };
    const question = { kind: "question", attempt: ++this.#lastAttempt, body } as const;
    this.#post(member, header, question);
  }

  /**
   * Forwards operations to one member. Every reply is delivered, including duplicates, until the returned function is
   * called.
   */
  forward(member: Member, context: Context, body: ForwardBody | RelayBody, onAnswer: OnAnswer): () => void {
    const { ask, forget } = this.open(member, context, onAnswer);
    ask(body);
    return forget;
  }

  /**
   * Opens an attempt that can be sent to one member, and receive responses, any number of times until it is cancelled.
   */
  open(member: Member, context: Context, onAnswer: OnAnswer): OpenAttempt {
    const attempt = this.#register(context, [member.store], onAnswer, true);
    const header = { ...context, to: member.store };
    return {
      ask: (body) => {
        // Measure the latency from the latest send.
        if (attempt > this.#lastAttempt - timedMax) this.#askedAtMs[attempt % timedMax] = this.#clock.now();
        if (member.store !== this.#self) this.#post(member, header, { kind: "question", attempt, body });
        else if (body.kind !== "forward" && body.kind !== "relay") {
          this.#askSelf(header, body, (answer) => this.#settle(attempt, this.#self, answer));
        }
      },
      forget: () => this.#forget(attempt),
    };
  }

  /** Sends a request to an address whose store id is unknown. Only probes and reservations may do this. */
  askAddress(address: string, context: Context, body: ControlBody, onAnswer: OnAnswer): () => void {
    const attempt = this.#register(context, [""], onAnswer);
    this.#outbox.post(this.#transport.connect(address), { ...context, to: "" }, { kind: "question", attempt, body });
    return () => this.#forget(attempt);
  }

  /** Handles a reply that arrived in `frame`. */
  receive(frame: Frame, { attempt, process, body }: Reply): void {
    if (process !== this.#process) return;
    const isRecent = attempt > this.#lastAttempt - timedMax;
    this.#onAnswered(frame.from.store, attempt, isRecent ? this.#askedAtMs[attempt % timedMax] : undefined);
    const asked = this.#asked.get(attempt);
    if (asked === undefined) return;
    const { context, waiting } = asked;
    const anyone = waiting[0] === "";
    if (!anyone) {
      if (frame.cluster !== context.cluster) return;
      if (frame.epoch !== context.epoch || frame.configuration !== context.configuration) return;
    }
    this.#settle(attempt, anyone ? "" : frame.from.store, body, frame.from.store);
  }

  /**
   * Sends a request to a member. If its address does not reach it, because it moved or has just started, the request
   * goes over the connection that its frames arrive on, and also to the address if that is not connected yet. A
   * duplicate reply counts only once.
   */
  #post(member: Member, header: FrameHeader, message: Message): void {
    const direct = this.#transport.connect(member.address);
    const way = this.#wayTo(member.store, direct);
    this.#outbox.post(way, header, message);
    if (way !== direct && direct.store === null) this.#outbox.post(direct, header, message);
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

  #register(context: Context, waiting: (StoreId | "")[], onAnswer: OnAnswer, isOpen = false): number {
    const attempt = ++this.#lastAttempt;
    this.#askedAtMs[attempt % timedMax] = this.#clock.now();
    this.#asked.set(attempt, { context, waiting, onAnswer, isOpen });
    return attempt;
  }

  #settle(attempt: number, slot: StoreId | "", body: AnswerBody, from?: StoreId): void {
    const asked = this.#asked.get(attempt);
    const place = asked?.waiting.indexOf(slot) ?? -1;
    if (asked === undefined || place < 0) return;
    if (!asked.isOpen) {
      // Each store's reply counts once, even if it is duplicated.
      asked.waiting[place] = asked.waiting[asked.waiting.length - 1] as StoreId;
      asked.waiting.pop();
    }
    if (asked.waiting.length === 0) this.#forget(attempt);
    asked.onAnswer(from ?? (slot as StoreId), body);
  }

  #forget(attempt: number): void {
    this.#asked.delete(attempt);
  }
}

/** Whether a connection reaches the store. Assumed true if the transport does not report store ids. */
function leadsTo(store: StoreId, link: Link): boolean {
  return link.store === undefined || link.store === store;
}
