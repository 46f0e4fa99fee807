import type { Ballot, Message, ProposerId } from "@quorate/replica";
import { frameWith } from "@quorate/replica/testing";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { decodeFrame } from "./decode.ts";
import { encodeFrame } from "./encode.ts";

const process = "p" as ProposerId;
const ballot: Ballot = { epoch: 1, counter: 1, proposer: process };
const value = new Uint8Array(100_000).map((_, index) => index);

const request = { kind: "question", attempt: 1 } as const;
const response = { kind: "answer", attempt: 1, process } as const;
const messages: Readonly<Record<string, Message>> = {
  accept: { ...request, body: { kind: "accept", key: "k", ballot, value, next: undefined } },
  forward: {
    ...request,
    body: { kind: "forward", key: "k", birth: ballot, operations: [{ number: 1, command: value }] },
  },
  promised: { ...response, body: { kind: "promised", accepted: ballot, value, floor: ballot } },
  observed: { ...response, body: { kind: "observed", accepted: ballot, value } },
};

/** Encodes and decodes a frame, and returns whether its first value is a view of the received bytes. */
function retainsFrame(sent: readonly Message[]): boolean {
  // Like gRPC, give the frame a buffer of its own.
  const bytes = Buffer.from(encodeFrame(frameWith(sent)));
  const body = decodeFrame(bytes).messages[0]?.body;
  const received = body?.kind === "forward" ? body.operations[0]?.command : body && "value" in body && body.value;
  if (!(received instanceof Uint8Array)) throw new Error("the frame has no value");
  expect(Buffer.compare(received, value)).toBe(0);
  expect(Buffer.isBuffer(received)).toBe(false);
  return received.buffer === bytes.buffer;
}

describe.each(Object.entries(messages))("the value in a received %s message", (_, message) => {
  it("is not copied if it fills its frame", () => {
    expect(retainsFrame([message])).toBe(true);
  });

  it("is copied if a view would keep other values of the frame in memory", () => {
    expect(retainsFrame([message, { ...message, attempt: 2 }])).toBe(false);
  });
});

it("allocates one buffer for a frame with many large accepts", () => {
  const body = { kind: "accept", key: "k", ballot, value, next: undefined } as const;
  const accepts = Array.from({ length: 8 }, (_, attempt): Message => ({ ...request, attempt, body }));
  const allocate = vi.spyOn(Buffer, "allocUnsafeSlow");
  onTestFinished(() => allocate.mockRestore());
  const { length } = encodeFrame(frameWith(accepts));
  expect(length).toBeGreaterThan(8 * value.length);
  const sizes = allocate.mock.calls.map(([bytes]) => bytes).filter((bytes) => bytes > value.length);
  expect(sizes.reduce((sum, bytes) => sum + bytes, 0)).toBeLessThan(1.1 * length);
});
