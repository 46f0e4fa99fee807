import type { Member } from "@quorate/membership";
import type { Ballot, ProposerId, StoreId } from "@quorate/synod";
import { beforeEach, describe, expect, it } from "vitest";
import { memberOf } from "../test-support/acceptor.test-support.ts";
import { Exchange } from "./exchange.ts";
import type { ResponseBody, FencedBody, Frame, FrameHeader, Message } from "../api/frame.ts";
import type { PeerConnection } from "../api/ports.ts";
import { type ManualClock, createManualClock } from "../test-support/manual-clock.test-support.ts";
import { Outbox } from "./outbox.ts";
import type { ReplicaEvent } from "../api/ports.ts";

const [self, b, c] = [memberOf("self"), memberOf("b"), memberOf("c")];
const mine = "process-1" as ProposerId;
const context = { cluster: "cluster-1", epoch: 3, configuration: "c3" };
const installed: ResponseBody = { kind: "installed" };
const announced: ResponseBody = { kind: "announced" };

let clock: ManualClock;
let sent: { readonly address: string; readonly frame: Frame }[];
let events: ReplicaEvent[];
let own: ((answer: ResponseBody) => void)[];
let outbox: Outbox;
let exchange: Exchange;

beforeEach(() => {
  clock = createManualClock();
  sent = [];
  events = [];
  own = [];
  outbox = createOutbox(10_000);
  const transport = {
    connect: (address: string) => connectionTo(address),
    listen: () => {},
    close: () => Promise.resolve(),
  };
  exchange = new Exchange({
    self: self.store,
    process: mine,
    transport,
    outbox,
    sendToSelf: (_, __, answer, attempt) => own.push((body) => answer(body, attempt)),
    clock,
    onAnyResponse: () => {},
  });
});

function attemptedReply(ballot: Ballot): ResponseBody {
  return { kind: "attempted", ballot, answers: [] };
}

function createOutbox(bytesMax: number): Outbox {
  const from = { node: "self", store: self.store, process: mine };
  const createFrame = (header: FrameHeader, messages: Frame["messages"]) => ({
    ...header,
    from,
    durable: 0,
    seen: [],
    messages,
  });
  return new Outbox({ clock, bytesMax, observe: (event) => events.push(event), createFrame });
}

const links = new Map<string, PeerConnection>();
function connectionTo(address: string): PeerConnection {
  const link = links.get(address) ?? { localProtocol: 9, send: (frame: Frame) => void sent.push({ address, frame }) };
  links.set(address, link);
  return link;
}

/** Sends a read to b and c, and collects the stores that respond. */
function sendRead(): { readonly attempt: number; readonly responders: StoreId[]; forget(): void } {
  const responders: StoreId[] = [];
  const attempt = nextAttempt++;
  const forget = exchange.request([b, c], context, { kind: "read", key: "k" }, (store) => responders.push(store));
  return { attempt, responders, forget };
}
let nextAttempt = 1;
beforeEach(() => {
  nextAttempt = 1;
});

function receive(from: Member, attempt: number, change: Partial<Frame> & { readonly process?: ProposerId } = {}): void {
  const { process = mine, ...forged } = change;
  const reply = { kind: "answer", attempt, process, body: announced } as const;
  const source = { node: from.node, store: from.store, process: "theirs" as ProposerId };
  const frame: Frame = { ...context, from: source, to: self.store, durable: 0, seen: [], messages: [reply], ...forged };
  exchange.receive(frame, reply);
}

describe("R12: matching responses to requests", () => {
  it("delivers one response from each addressed store", () => {
    const { attempt, responders } = sendRead();
    receive(c, attempt);
    receive(b, attempt);
    expect(responders).toEqual([c.store, b.store]);
  });

  it.each<readonly [string, Parameters<typeof receive>[2]]>([
    ["from another cluster", { cluster: "other" }],
    ["from an older epoch", { epoch: 2 }],
    ["from a newer epoch", { epoch: 4 }],
    ["from another configuration of the same epoch", { configuration: "forged" }],
    ["addressed to an earlier process of this store", { process: "process-0" as ProposerId }],
  ])("ignores a response %s", (_, change) => {
    const { attempt, responders } = sendRead();
    receive(b, attempt, change);
    expect(responders).toEqual([]);
    receive(b, attempt);
    expect(responders).toEqual([b.store]);
  });

  it("ignores a response from a store that was not addressed", () => {
    const { attempt, responders } = sendRead();
    receive(memberOf("stranger"), attempt);
    expect(responders).toEqual([]);
  });

  it("ignores a duplicate response", () => {
    const { attempt, responders } = sendRead();
    receive(b, attempt);
    receive(b, attempt);
    expect(responders).toEqual([b.store]);
  });

  it("does not match a response to an earlier attempt with a later one", () => {
    const earlier = sendRead();
    earlier.forget();
    const later = sendRead();
    receive(b, earlier.attempt);
    expect([...earlier.responders, ...later.responders]).toEqual([]);
    receive(b, later.attempt);
    expect(later.responders).toEqual([b.store]);
  });

  it("bypasses the network for the local store, and counts its response once", async () => {
    const responders: ResponseBody[] = [];
    exchange.request([self, b], context, { kind: "read", key: "k" }, (_, body) => responders.push(body));
    await clock.settle();
    expect(sent.map(({ address }) => address)).toEqual([b.address]);
    for (const answer of [...own, ...own]) answer(installed);
    expect(responders).toEqual([installed]);
  });
});

describe("a request to an address whose store id is unknown", () => {
  it("delivers the first response, from any store and cluster", () => {
    const responders: StoreId[] = [];
    exchange.sendToAddress("memory://x", { kind: "probe" }, (store) => responders.push(store));
    receive(b, 1, { cluster: "other", epoch: 9 });
    receive(c, 1);
    expect(responders).toEqual([b.store]);
  });
});

describe("outgoing frames", () => {
  const read = (key: string) => ({ kind: "read", key }) as const;
  const keysOf = (messages: readonly Message[]) => messages.map(({ body }) => ("key" in body ? body.key : body.kind));

  it("batch all messages of one tick to one peer, in order and under one header", async () => {
    for (const key of ["x", "y", "z"]) exchange.request([b, c], context, read(key), () => {});
    await clock.settle();
    expect(sent.map(({ address, frame }) => [address, keysOf(frame.messages)])).toEqual([
      [b.address, ["x", "y", "z"]],
      [c.address, ["x", "y", "z"]],
    ]);
    expect(sent[0]?.frame).toMatchObject({ ...context, to: b.store, from: { store: self.store, process: mine } });
    expect(events).toContainEqual({ kind: "frame-sent", messages: 3 });
  });

  it("never mix requests from different configurations", async () => {
    exchange.request([b], context, read("x"), () => {});
    exchange.request([b], { ...context, epoch: 4, configuration: "c4" }, read("y"), () => {});
    await clock.settle();
    expect(sent.map(({ frame }) => [frame.epoch, keysOf(frame.messages)])).toEqual([
      [3, ["x"]],
      [4, ["y"]],
    ]);
  });

  it("are split before they exceed the size limit", async () => {
    const value = new Uint8Array(4000);
    const ballot = { epoch: 3, counter: 1, proposer: mine };
    for (const key of ["1", "2", "3"]) {
      exchange.request([b], context, { kind: "accept", key, ballot, value, next: undefined }, () => {});
    }
    await clock.settle();
    expect(sent.map(({ frame }) => keysOf(frame.messages))).toEqual([["1", "2"], ["3"]]);
  });

  it("are sent immediately at 64 reads, after earlier frames, while writes wait for the end of the tick", async () => {
    const large = createOutbox(1_000_000);
    const link = connectionTo(b.address);
    const post = (epoch: number, body: FencedBody) =>
      large.post(link, { ...context, to: b.store, epoch }, { kind: "question", attempt: nextAttempt++, body });
    const ballot = { epoch: 3, counter: 1, proposer: mine };
    for (let index = 0; index < 100; index++) {
      post(2, { kind: "accept", key: "w", ballot, value: new Uint8Array(1), next: undefined });
    }
    for (let index = 0; index < 63; index++) post(3, read("r"));
    expect(sent).toEqual([]);
    post(3, read("r"));
    expect(sent.map(({ frame }) => [frame.epoch, frame.messages.length])).toEqual([
      [2, 100],
      [3, 64],
    ]);
    large.post(
      link,
      { ...context, to: b.store },
      { kind: "answer", attempt: 1, process: mine, body: attemptedReply(ballot) },
    );
    for (let index = 0; index < 64; index++) post(3, read("r"));
    expect(sent.length).toBe(2);
    await clock.settle();
    expect(sent.slice(2).map(({ frame }) => [frame.epoch, frame.messages.length])).toEqual([
      [3, 1],
      [3, 64],
    ]);
  });

  it("deliver the results of forwarded operations to their senders before the accepts are sent", async () => {
    const ballot = { epoch: 3, counter: 1, proposer: mine };
    exchange.request(
      [b, c],
      context,
      { kind: "accept", key: "1", ballot, value: new Uint8Array(1), next: undefined },
      () => {},
    );
    for (const { address, store } of [b, c]) {
      const message = { kind: "answer", attempt: 1, process: mine, body: attemptedReply(ballot) } as const;
      outbox.post(connectionTo(address), { ...context, to: store }, message);
    }
    const firstMessageKinds = () => sent.map(({ frame }) => frame.messages[0]?.body.kind);
    expect(firstMessageKinds()).toEqual([]);
    let inFirstTurn: ReturnType<typeof firstMessageKinds> = [];
    clock.defer(() => (inFirstTurn = firstMessageKinds()));
    await clock.settle();
    expect(inFirstTurn).toEqual(["attempted", "attempted"]);
    expect(firstMessageKinds()).toEqual(["attempted", "attempted", "accept", "accept"]);
  });

  it("are delayed by at most one tick, even if results of forwarded operations are sent in every tick", async () => {
    const ballot = { epoch: 3, counter: 1, proposer: mine };
    const message = { kind: "answer", attempt: 1, process: mine, body: attemptedReply(ballot) } as const;
    let turns = 0;
    const postRepeatedly = () => {
      outbox.post(connectionTo(c.address), { ...context, to: c.store }, message);
      if (++turns < 10) clock.defer(postRepeatedly);
    };
    exchange.request([b], context, read("x"), () => {});
    postRepeatedly();
    await clock.settle();
    expect(sent.length).toBe(11);
    expect(sent.findIndex(({ address }) => address === b.address)).toBe(1);
  });

  it("reserve header space for echoing the receiver's write sequence numbers", async () => {
    const value = new Uint8Array(4700);
    const ballot = { epoch: 3, counter: 1, proposer: mine };
    for (const key of ["1", "2"]) {
      exchange.request([b], context, { kind: "accept", key, ballot, value, next: undefined }, () => {});
    }
    await clock.settle();
    expect(sent.map(({ frame }) => keysOf(frame.messages))).toEqual([["1"], ["2"]]);
  });
});
