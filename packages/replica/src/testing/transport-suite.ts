import { waitAmong } from "@quorate/primitives";
import type { Frame, Message } from "../api/frame.ts";
import { type Clock, type FrameReceiver, type PeerConnection, type Transport, checkProtocols } from "../api/ports.ts";
import type { TestRunner } from "./runner.ts";
import { assertDeepEqual } from "./same.ts";
import { frameWith, probeFrame, sampleMessages } from "./sample-frames.ts";

/** An isolated network for one test. It must not lose frames while both peers are running. */
export interface TransportBed {
  /** The clock for the tests' timeouts. */
  readonly clock: Clock;
  /** Starts a peer that listens with `receive`, at a new address or at the `address` of a stopped peer. */
  start(receive: FrameReceiver, address?: string): Promise<TestPeer>;
  /** Stops all remaining peers. */
  stop(): Promise<void>;
}

/** A running peer in a {@link TransportBed}. */
export interface TestPeer {
  /** The address at which other peers reach this one. */
  readonly address: string;
  /** The peer's transport. */
  readonly transport: Transport;
  /** Stops the peer, so that its address becomes unreachable. */
  stop(): Promise<void>;
}

/**
 * Declares the conformance tests for a {@link Transport} implementation, as in `transportSuite({ describe, it },
 * open)`.
 */
export function transportSuite(runner: TestRunner, open: () => Promise<TransportBed>): void {
  const test = (name: string, body: (bed: TransportBed) => Promise<void>): void => {
    runner.it(name, async () => {
      const bed = await open();
      try {
        await body(bed);
      } finally {
        await bed.stop();
      }
    });
  };
  runner.describe("a transport", () => {
    declareConnectionTests(test);
    declareDeliveryTests(test);
    declareFailureTests(test);
  });
}

type Test = (name: string, body: (bed: TransportBed) => Promise<void>) => void;

function declareConnectionTests(test: Test): void {
  test("delivers a frame, and delivers the response on the same connection", async (bed) => {
    const { link, replies, mailbox } = await connectPeers(bed);
    link.send(numberedFrame(1));
    const request = await mailbox.next();
    assertDeepEqual(request.frame, numberedFrame(1), "the question");
    request.from.send(numberedFrame(2));
    const response = await replies.next();
    assertDeepEqual(response.frame, numberedFrame(2), "the answer");
    response.from.send(numberedFrame(3));
    assertDeepEqual((await mailbox.next()).frame, numberedFrame(3), "the second question");
  });

  test("reports peer protocol version 9 at both ends of a connection", async (bed) => {
    const { link, replies, mailbox } = await connectPeers(bed);
    link.send(numberedFrame(1));
    const { from } = await mailbox.next();
    from.send(numberedFrame(2));
    const problem = checkProtocols(from) ?? checkProtocols((await replies.next()).from) ?? checkProtocols(link);
    if (problem !== undefined) throw new Error(problem);
  });

  test("returns the same connection for the same address", async (bed) => {
    const { transport, peer, link } = await connectPeers(bed);
    assertDeepEqual(transport.connect(peer.address) === link, true, "sameness");
  });
}

function declareDeliveryTests(test: Test): void {
  test("delivers many frames in order", async (bed) => {
    const { link, mailbox } = await connectPeers(bed);
    const count = 1_000;
    for (let number = 1; number <= count; number++) link.send(numberedFrame(number));
    for (let number = 1; number <= count; number++) {
      assertDeepEqual((await mailbox.next()).frame.durable, number, "the frame's number");
    }
  });

  test("delivers a frame with one large message", async (bed) => {
    const value = new Uint8Array(2 * 1024 * 1024).fill(7);
    await expectArrival(bed, frameWith([acceptOf(value)]));
  });

  test("delivers every kind of message unchanged", async (bed) => {
    const { link, mailbox } = await connectPeers(bed);
    for (const message of sampleMessages) link.send(frameWith([message]));
    for (const message of sampleMessages) {
      assertDeepEqual((await mailbox.next()).frame, frameWith([message]), `${message.kind} ${message.body.kind}`);
    }
  });

  test("delivers all kinds of message in one frame, and a frame without cluster, store and configuration ids", async (bed) => {
    await expectArrival(bed, { ...frameWith(sampleMessages), floorCounter: 2 ** 40 });
    await expectArrival(bed, probeFrame);
  });

  test("shares no memory between sender and receiver", async (bed) => {
    const { link, mailbox } = await connectPeers(bed);
    const value = Uint8Array.of(1, 2, 3);
    const messages = [acceptOf(value)];
    link.send(frameWith(messages));
    value.fill(9);
    messages.pop();
    const [message] = (await mailbox.next()).frame.messages;
    assertDeepEqual(message?.body.kind === "accept" && message.body.value, Uint8Array.of(1, 2, 3), "the value");
  });
}

function declareFailureTests(test: Test): void {
  test("silently drops frames for an unreachable address, and still delivers to the others", async (bed) => {
    const mailbox = new Mailbox(bed.clock);
    const { transport } = await bed.start(new Mailbox(bed.clock).receive);
    const dead = await bed.start(new Mailbox(bed.clock).receive);
    await dead.stop();
    for (let number = 1; number <= 100; number++) transport.connect(dead.address).send(numberedFrame(number));
    transport.connect((await bed.start(mailbox.receive)).address).send(numberedFrame(1));
    assertDeepEqual((await mailbox.next()).frame, numberedFrame(1), "the frame to the living peer");
  });

  test("reconnects to a peer after the peer restarts", async (bed) => {
    const { peer, link, mailbox: before } = await connectPeers(bed);
    link.send(numberedFrame(1));
    const { from } = await before.next();
    await peer.stop();
    from.send(numberedFrame(2));
    const after = new Mailbox(bed.clock);
    await bed.start(after.receive, peer.address);
    // Frames may be lost during a reconnect, so the sender retries.
    const arrived = await sendUntilArrived(bed.clock, link, after);
    assertDeepEqual(arrived, numberedFrame(3), "a frame after the restart");
  });

  test("does not throw on a send after close", async (bed) => {
    const { transport, peer, link, mailbox } = await connectPeers(bed);
    link.send(numberedFrame(1));
    const { from } = await mailbox.next();
    await transport.close();
    link.send(numberedFrame(2));
    transport.connect(peer.address).send(numberedFrame(3));
    from.send(numberedFrame(4));
    const other = await bed.start(new Mailbox(bed.clock).receive);
    other.transport.connect(peer.address).send(numberedFrame(5));
    assertDeepEqual((await mailbox.next()).frame.durable, 5, "the number of the frame after the closing");
  });
}

function acceptOf(value: Uint8Array): Message {
  const ballot = { epoch: 1, counter: 1, proposer: probeFrame.from.process };
  return { kind: "question", attempt: 1, body: { kind: "accept", key: "k", ballot, value, next: undefined } };
}

function numberedFrame(number: number): Frame {
  return frameWith([{ kind: "question", attempt: number, body: { kind: "read", key: `key-${number}` } }], number);
}

/** Starts two peers and connects the first to the second. They receive into `replies` and `mailbox`, respectively. */
async function connectPeers(bed: TransportBed) {
  const [replies, mailbox] = [new Mailbox(bed.clock), new Mailbox(bed.clock)];
  const { transport } = await bed.start(replies.receive);
  const peer = await bed.start(mailbox.receive);
  return { transport, peer, link: transport.connect(peer.address), replies, mailbox };
}

async function expectArrival(bed: TransportBed, frame: Frame): Promise<void> {
  const { link, mailbox } = await connectPeers(bed);
  link.send(frame);
  assertDeepEqual((await mailbox.next()).frame, frame, "the frame");
}

async function sendUntilArrived(clock: Clock, link: PeerConnection, mailbox: Mailbox): Promise<Frame> {
  let cancel = (): void => undefined;
  const sendAgain = (): void => {
    link.send(numberedFrame(3));
    cancel = clock.after(20, sendAgain);
  };
  sendAgain();
  try {
    // Earlier frames may arrive again.
    for (;;) {
      const { frame } = await mailbox.next();
      if (frame.durable === 3) return frame;
    }
  } finally {
    cancel();
  }
}

/** How long a frame may take before a test fails instead of hanging. */
const timeoutMs = 5_000;

export interface Arrival {
  readonly frame: Frame;
  /** The connection on which to reply. */
  readonly from: PeerConnection;
}

/** Receives frames and returns them one at a time, in order. */
class Mailbox {
  readonly #clock: Clock;
  readonly #arrived: Arrival[] = [];
  readonly #waiting = new Set<() => void>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  readonly receive: FrameReceiver = (frame, from) => {
    this.#arrived.push({ frame, from });
    for (const wake of this.#waiting) wake();
  };

  /** Resolves with the next frame, or rejects on timeout. */
  async next(): Promise<Arrival> {
    if (this.#arrived.length === 0) await waitAmong<void>(this.#clock, timeoutMs, this.#waiting);
    const arrival = this.#arrived.shift();
    if (arrival === undefined) throw new Error(`no frame arrived within ${timeoutMs} ms`);
    return arrival;
  }
}
