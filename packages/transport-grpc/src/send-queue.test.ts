import type { Frame, StoreId } from "@quorate/replica";
import { expect, it } from "vitest";
import { decodeFrame } from "./codec/decode.ts";
import { encodeInParts } from "./codec/encode.ts";
import { PartialFrames } from "./fragments.ts";
import { hello, requestFrame } from "./peers.test-support.ts";
import { QueueGroup, SendQueue } from "./send-queue.ts";

const mebibyte = 2 ** 20;
const valueOf = (length: number): Uint8Array => Uint8Array.from({ length }, (_, index) => index % 251);
const large = requestFrame(1, valueOf(mebibyte));

function createPeers(bytesMax: number) {
  const [group, clock] = [new QueueGroup(bytesMax), { nowMs: 0, now: (): number => clock.nowMs }];
  const dropped: string[] = [];
  const partialFrames = new PartialFrames({ bytesMax, frameBytesMax: 4 * mebibyte, clock });
  const createQueue = (name: string): SendQueue => {
    const onDropped = () => void dropped.push(name);
    return new SendQueue({ group, bytesMax: 1e9, clock, onDropped, resendsUnanswered: false });
  };
  /** A stream that passes on one message with each `step`. */
  const connect = (queue: SendQueue) => {
    const written: (readonly [Buffer, () => void])[] = [];
    const stream = {
      sizes: [] as number[],
      received: [] as (Frame | "dropped")[],
      write: (message: Buffer, done: () => void) => written.push([message, done]),
      step(): boolean {
        const [message, done] = written.shift() ?? [];
        if (message === undefined) return false;
        const result = partialFrames.add(stream, message);
        if (result !== "incomplete") stream.received.push(result === "dropped" ? result : decodeFrame(result));
        stream.sizes.push(message.length);
        done?.();
        return true;
      },
      drain(): string {
        while (stream.step());
        return summarize(stream.received);
      },
    };
    queue.attach(stream);
    return stream;
  };
  const send = (frame: Frame) => {
    const queue = createQueue("");
    queue.push(encodeInParts(frame));
    return connect(queue);
  };
  return { group, clock, dropped, partialFrames, createQueue, connect, send };
}

/** Comparing a million elements one by one is slow. */
function summarize(frames: readonly (Frame | "dropped")[]): string {
  const replace = (_: string, value: unknown): unknown =>
    value instanceof Uint8Array ? Buffer.from(value).toString("base64") : value;
  const partsOf = ({ to, seen, messages }: Frame) => [to, seen, messages];
  return JSON.stringify(
    frames.map((frame) => (frame === "dropped" ? frame : partsOf(frame))),
    replace,
  );
}

it("R89: queues that exceed their common limit drop from the longest", () => {
  const { group, dropped, createQueue } = createPeers(45_000);
  const [dead, busy] = [createQueue("dead"), createQueue("busy")];
  for (const queue of [dead, dead, dead, dead, busy]) queue.push(encodeInParts(requestFrame(1, valueOf(10_000))));
  expect(dropped).toEqual(["dead"]);
  for (const queue of [dead, busy]) queue.reset();
  expect(group.bytes).toBe(0);
});

it("R89: a large request for eight peers is held once, and each receives it with its own header", () => {
  const { group, dropped, createQueue, connect } = createPeers(2 * mebibyte);
  const peers = Array.from({ length: 8 }, (_, index) => {
    const seen = [{ process: `${hello.process}-${index}` as typeof hello.process, durable: index }];
    return { queue: createQueue(`n${index}`), frame: { ...large, to: `store-${index}` as StoreId, seen } };
  });
  for (const { queue, frame } of peers) queue.push(encodeInParts(frame));
  expect(dropped).toEqual([]);
  for (const { queue, frame } of peers) {
    const stream = connect(queue);
    expect(stream.drain() === summarize([frame])).toBe(true);
    expect(Math.max(...stream.sizes)).toBeLessThan(mebibyte / 7);
  }
  expect(group.bytes).toBe(0);
});

it("a frame whose stream ends between two fragments starts over on the next one, before later frames", () => {
  const { createQueue, connect } = createPeers(4 * mebibyte);
  const [queue, frames] = [createQueue("n2"), [large, requestFrame(2)]];
  for (const frame of frames) queue.push(encodeInParts(frame));
  connect(queue).step();
  expect(connect(queue).drain() === summarize(frames)).toBe(true);
});

it("R89: a large frame is dropped while others fill the receiver's memory, unless they have stalled", () => {
  const { clock, send } = createPeers(2 * mebibyte);
  const [stalled, moving] = [send(large), send(large)];
  for (const stream of [stalled, moving]) stream.step();
  expect(send(large).drain().slice(0, 20)).toBe('["dropped"]');
  clock.nowMs += 1_000;
  moving.step();
  const isWhole = [send(large), moving, stalled].map((stream) => stream.drain() === summarize([large]));
  expect(isWhole).toEqual([true, true, false]);
});

it.for([
  ["an excessive length", [[0x88, 1, 0xff, 0xff, 0xff, 0x7f, 0x92, 1, 0]], "must have at most"],
  [
    "a wrong offset",
    [
      [0x88, 1, 9, 0x92, 1, 1, 0],
      [0x88, 1, 9, 0x92, 1, 1, 0],
    ],
    "does not continue",
  ],
  ["no data", [[0x88, 1, 9]], "has no header"],
] as const)("a fragment with %s is malformed", ([, messages, cause]) => {
  const [{ partialFrames }, stream] = [createPeers(mebibyte), {}];
  expect(() => messages.map((bytes) => partialFrames.add(stream, Buffer.from(bytes)))).toThrow(cause);
});
