import { isDeepStrictEqual } from "node:util";
import { services } from "@quorate/protos/contract";
import type { Frame as WireFrame, PeerMessage } from "@quorate/protos/contract";
import type { Frame, Message, ProposerId } from "@quorate/replica";
import { frameWith, sampleMessages, weightOf } from "@quorate/replica/testing";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { decodeFrame } from "./decode.ts";
import { encodeFrame } from "./encode.ts";

const wire = services.Peer.Exchange;

/** Serializes a frame without validation, as a faulty sender might. */
function serializeRawFrame(frame: WireFrame): Buffer {
  return wire.requestSerialize(frame);
}

const ballot = { epoch: 1, counter: 1, proposer: 1 };
const observed = { epochs: [1], counters: [1], proposers: [1] };
const absent = { epochs: [0], counters: [0], proposers: [0] };
const member = { name: "n1", storeId: "s1", peerUrl: "http://a:1" };

/** Overwrites the first byte of `text` in `bytes` with one that is invalid in UTF-8. */
function withInvalidUtf8(bytes: Buffer, text: string): Buffer {
  bytes[bytes.indexOf(text)] = 0xff;
  return bytes;
}

function frameBytesWith(message: PeerMessage): Buffer {
  return serializeRawFrame({ processes: ["p"], messages: [message] });
}

describe("peer frame codec", () => {
  it("round-trips successive frames whose first fields differ in any one place", () => {
    const first = frameWith([]);
    const fromChanges = ["node", "store", "process"].map((name) => ({ from: { ...first.from, [name]: "other" } }));
    const changes = [{ cluster: "other" }, { to: "other" }, { epoch: 99 }, { configuration: "other" }, ...fromChanges];
    const longer = { configuration: `${first.configuration}0` };
    for (const change of [...changes, longer, ...changes]) {
      for (const frame of [first, { ...first, ...change } as Frame])
        expect(decodeFrame(encodeFrame(frame))).toStrictEqual(frame);
    }
  });

  it("decodes a frame again if other fields precede the last of its first fields", () => {
    const parts = [{ durable: 5 }, { cluster: "unordered", configuration: "1" }];
    const bytes = Buffer.concat(parts.map(serializeRawFrame));
    for (let times = 0; times < 2; times++) expect(decodeFrame(bytes)).toMatchObject(Object.assign({}, ...parts));
  });

  it.each(sampleMessages.map((message): [string, Message] => [`${message.kind} ${message.body.kind}`, message]))(
    "round-trips the message: %s",
    (_, message) => {
      expect(decodeFrame(encodeFrame(frameWith([message])))).toStrictEqual(frameWith([message]));
    },
  );

  it("preserves the shutdown and full-disk flags, and the floor counter", () => {
    const frame = { ...frameWith([]), isLeaving: true, isFull: true, floorCounter: 2 ** 52 } as const;
    expect(decodeFrame(encodeFrame(frame))).toStrictEqual(frame);
  });

  it("encodes each message within the size that the sender estimates for it", () => {
    const header = encodeFrame(frameWith([])).length;
    for (const message of sampleMessages) {
      const bytes = encodeFrame(frameWith([message])).length - header;
      expect(bytes, message.body.kind).toBeLessThanOrEqual(weightOf(message));
    }
  });

  it("encodes a process id once in the process table, however many ballots refer to it", () => {
    const one = encodeFrame(frameWith(sampleMessages.slice(0, 1)));
    const many = encodeFrame(frameWith(Array.from({ length: 100 }, () => sampleMessages.slice(0, 1)).flat()));
    expect(countOccurrences(one, "0123456789abcdef")).toBe(2);
    expect(countOccurrences(many, "0123456789abcdef")).toBe(2);
  });

  it("encodes consecutive accepts and their responses compactly, and round-trips them", () => {
    const proposer = "0123456789abcdef" as ProposerId;
    const messages = Array.from({ length: 100 }, (_, index): Message => {
      const ballot = { epoch: 3, counter: index + 7, proposer };
      const next = { ...ballot, counter: index + 107 };
      const value = Uint8Array.of(index);
      return { kind: "question", attempt: 5 + index, body: { kind: "accept", key: `k${index}`, ballot, value, next } };
    });
    const responses = messages.map(({ attempt }): Message => {
      return { kind: "answer", attempt, process: proposer, body: { kind: "accepted", nextPromised: attempt < 80 } };
    });
    for (const [sent, bytesMax] of [
      [messages, 2_000],
      [responses, 200],
    ] as const) {
      const bytes = encodeFrame(frameWith(sent));
      expect(bytes.length).toBeLessThan(bytesMax);
      expect(decodeFrame(bytes)).toStrictEqual(frameWith(sent));
    }
  });

  it("preserves attempt numbers, processes and ballots of messages that cannot be encoded as one batch", () => {
    const response = (attempt: number, process: string): Message => {
      return {
        kind: "answer",
        attempt,
        process: process as ProposerId,
        body: { kind: "accepted", nextPromised: true },
      };
    };
    const accept = (attempt: number, epoch: number, proposer: string): Message => {
      const ballot = { epoch, counter: 4, proposer: proposer as ProposerId };
      const body = { kind: "accept", key: "k", ballot, value: Uint8Array.of(1), next: undefined } as const;
      return { kind: "question", attempt, body };
    };
    const responses = [
      response(5, "p"),
      response(6, "p"),
      response(8, "p"),
      response(9, "q"),
      response(10, "p"),
      response(10, "p"),
    ];
    const confirm = (attempt: number, epoch: number, proposer: string): Message => {
      const ballot = { epoch, counter: attempt, proposer: proposer as ProposerId };
      return { kind: "question", attempt, body: { kind: "confirm", key: `k${attempt}`, ballot } };
    };
    const confirms = [confirm(1, 3, "p"), confirm(2, 3, "p"), confirm(3, 4, "p"), confirm(4, 4, "q")];
    const accepts = [accept(5, 3, "p"), accept(6, 4, "p"), accept(7, 4, "q"), accept(9, 4, "q"), accept(8, 4, "q")];
    const frame = frameWith([...responses, ...accepts, ...confirms]);
    expect(decodeFrame(encodeFrame(frame))).toStrictEqual(frame);
  });

  it("is compatible with the generated protobuf codec in both directions", () => {
    const frame = frameWith(sampleMessages);
    const received = wire.requestDeserialize(encodeFrame(frame));
    const kinds = sampleMessages.map(({ body }) => body.kind);
    // The samples contain consecutive reads and responses, and each such sequence is encoded as one protobuf message.
    const runs = new Set(["read", "observed", "confirmed"]);
    const sent = kinds.filter((kind, index) => !runs.has(kind) || kinds[index - 1] !== kind);
    expect(received.messages.map(({ body }) => body)).toEqual(sent);
    expect(decodeFrame(wire.requestSerialize(received))).toStrictEqual(frame);
  });

  it("decodes frames that share no memory with the input bytes", () => {
    const frame = frameWith(sampleMessages);
    const bytes = encodeFrame(frame);
    const decoded = decodeFrame(bytes);
    bytes.fill(0);
    expect(decoded).toStrictEqual(frame);
  });

  it("throws when encoding a number that is not a non-negative safe integer", () => {
    for (const epoch of [-1, 0.5, 2 ** 53, Number.NaN, Number.POSITIVE_INFINITY]) {
      expect(() => encodeFrame({ ...frameWith([]), epoch })).toThrow(String(epoch));
    }
  });
});

describe("decoding a frame from a later protocol version", () => {
  /** Encodes a message with an attempt number, a process index, and a one-byte body in the unknown field 103. */
  const unknownMessageBytes = (attempt: number, process: number): Buffer => {
    const message = Buffer.concat([
      serializeRawFrame({ messages: [{ attempt, process }] }).subarray(2),
      Buffer.of(0xba, 0x06, 1, 1),
    ]);
    return Buffer.concat([Buffer.of(0x5a, message.length), message]);
  };

  it("skips unknown messages, and records the attempt numbers of the unknown requests", () => {
    const frame = frameWith(sampleMessages);
    const bytes = Buffer.concat([
      encodeFrame(frame),
      unknownMessageBytes(77, 0),
      unknownMessageBytes(78, 1),
      unknownMessageBytes(79, 0),
    ]);
    expect(decodeFrame(bytes)).toStrictEqual({ ...frame, unread: [77, 79] });
    expect(() => decodeFrame(unknownMessageBytes(1.5, 0))).toThrow("must be an integer");
    expect(() => decodeFrame(Buffer.concat(Array.from({ length: 65_537 }, () => unknownMessageBytes(1, 0))))).toThrow(
      "65536",
    );
  });
});

describe("decoding a malformed frame", () => {
  const link = { configuration: { epoch: 1, id: "i", stable: { members: [member] } }, ballot };
  const installFrameWith = (own: object) =>
    frameBytesWith({ install: { ...link, configuration: { epoch: 1, id: "i", ...own } } });
  const digest = { keys: ["k"], ...observed };
  const copies = { ...digest, values: [Buffer.of(1)] };
  const notInteger = "must be an integer";
  const outOfRange = "out of range";
  const cases: readonly (readonly [fault: string, bytes: Buffer, message: string])[] = [
    ["a fractional epoch", serializeRawFrame({ epoch: 1.5 }), notInteger],
    ["a negative durable batch number", serializeRawFrame({ durable: -1 }), notInteger],
    ["a fractional floor counter", serializeRawFrame({ floorCounter: 0.5 }), notInteger],
    ["an epoch that is NaN", serializeRawFrame({ epoch: Number.NaN }), notInteger],
    ["an attempt above the safe integers", frameBytesWith({ attempt: 2 ** 53, probe: {} }), notInteger],
    ["a fractional number of keys", frameBytesWith({ page: { total: 0.5 } }), notInteger],
    ["a negative adopted epoch", frameBytesWith({ adopted: -1 }), notInteger],
    ["a level above 32 bits", frameBytesWith({ note: { level: 2 ** 32 } }), "above 2^32 - 1"],
    ["a message without a body", frameBytesWith({ attempt: 1 }), "no body"],
    [
      "a message with two bodies of a later version",
      Buffer.of(0x5a, 8, 0xba, 0x06, 1, 1, 0xba, 0x06, 1, 1),
      "two bodies",
    ],
    ["a prepare without a ballot", frameBytesWith({ prepare: { key: "k" } }), 'field "ballot"'],
    ["a collect request without a ballot", frameBytesWith({ collect: { key: "k" } }), 'field "ballot"'],
    ["an accept without a ballot", frameBytesWith({ accept: { keys: ["k"] } }), "a per-message field has 0 entries"],
    [
      "a read response without a ballot",
      frameBytesWith({ observed: { epochs: [1] } }),
      "a per-message field has 0 entries",
    ],
    [
      "a confirmation without a ballot",
      frameBytesWith({ confirm: { keys: ["k"] } }),
      "a per-message field has 0 entries",
    ],
    ["an accepted count above the message limit", frameBytesWith({ accepted: { count: 2 ** 31 } }), "at most 65536"],
    ["a confirmed count above the message limit", frameBytesWith({ confirmed: 2 ** 31 }), "at most 65536"],
    ["a message with two bodies", Buffer.of(0x5a, 6, 0x98, 0x02, 1, 0x98, 0x02, 1), "two bodies"],
    ["a counter above 2^52", frameBytesWith({ conflict: { ...ballot, counter: 2 ** 52 + 1 } }), outOfRange],
    ["a fractional counter", frameBytesWith({ conflict: { ...ballot, counter: 0.5 } }), outOfRange],
    [
      "a process that is not in the table",
      frameBytesWith({ conflict: { ...ballot, proposer: 2 } }),
      "index 2, but the highest index in its frame is 1",
    ],
    [
      "a value without an accepted ballot",
      frameBytesWith({ observed: { ...absent, values: [Buffer.of(1)] } }),
      "both be present",
    ],
    ["an accepted ballot without a value", frameBytesWith({ observed }), "both be present"],
    ["a promise without a floor", frameBytesWith({ promised: { accepted: {} } }), 'field "floor"'],
    ["copies without values", frameBytesWith({ fill: digest }), "a per-key field has 0 entries"],
    ["a page without values", frameBytesWith({ scanned: { copies: digest } }), "a per-key field has 0 entries"],
    ["a digest with values", frameBytesWith({ scanned: { copies, digest: true } }), "not values"],
    ["a copy without a proposer", frameBytesWith({ fetched: { ...copies, proposers: [0] } }), "invalid ballot"],
    ["a differing digest without a page", frameBytesWith({ differs: {} }), "only keys and ballots"],
    ["a differing digest with values", frameBytesWith({ differs: { page: { copies } } }), "only keys and ballots"],
    ["a digest above the safe integers", frameBytesWith({ compare: { digest: 2 ** 53 } }), "above 2^53 - 1"],
    ["an accept notification with values", frameBytesWith({ told: { copies } }), "must not contain values"],
    ["a fractional sequence number", frameBytesWith({ relay: { sequence: 0.5 } }), "integer sequence number"],
    ["a negative timeout", frameBytesWith({ relay: { timeoutMs: -1 } }), "timeout of at least 0"],
    ["a rejection without a reason", frameBytesWith({ refused: {} }), "unknown rejection reason"],
    ["a rejection with an unknown reason", frameBytesWith({ refused: { why: 99 as 1 } }), "unknown rejection reason"],
    ["an unknown phase", frameBytesWith({ announce: { phase: 99 as 1 } }), "unknown phase"],
    ["a progress report without a phase", frameBytesWith({ announce: {} }), "unknown phase"],
    ["an unknown stage", frameBytesWith({ probed: { stage: 99 as 1 } }), "unknown membership state"],
    ["a history entry without a configuration", frameBytesWith({ install: { ballot } }), 'field "configuration"'],
    ["a history entry without a ballot", frameBytesWith({ install: { ...link, ballot: null } }), 'field "ballot"'],
    ["a configuration that is neither stable nor joint", installFrameWith({}), 'field "member set"'],
    ["a configuration without members", installFrameWith({ stable: {} }), "at least one member"],
    [
      "a configuration with a duplicate store",
      installFrameWith({ stable: { members: [member, { ...member, name: "n2" }] } }),
      "two members have the same store: s1",
    ],
    ["a configuration without a parent", installFrameWith({ epoch: 2, stable: { members: [member] } }), "no parent"],
    ["bytes that are not a protobuf message", Buffer.of(0xff, 0x01), "wire type 7"],
    ["a truncated frame", encodeFrame(frameWith(sampleMessages)).subarray(0, -1), "beyond its message"],
    ["a key that is not UTF-8", withInvalidUtf8(frameBytesWith({ read: { keys: ["key"] } }), "key"), "not valid UTF-8"],
    ["a process that is not UTF-8", withInvalidUtf8(serializeRawFrame({ processes: ["p1"] }), "p1"), "not valid UTF-8"],
    [
      "a string that extends beyond its message",
      Buffer.of(0x52, 0xff, 0xff, 0xff, 0xff, 0x0f, 0x01),
      "beyond its message",
    ],
  ];

  it.each(cases)("rejects the entire frame for %s", (_, bytes, message) => {
    expect(() => decodeFrame(bytes)).toThrow(message);
  });

  it("accepts the malformed test frames once their defects are corrected", () => {
    expect(decodeFrame(frameBytesWith({ install: link })).messages).toHaveLength(1);
    expect(decodeFrame(frameBytesWith({ observed: { ...observed, values: [Buffer.of(1)] } })).messages).toHaveLength(1);
  });

  it("either rejects randomly corrupted bytes or returns a frame that round-trips", async () => {
    const original = encodeFrame(frameWith(sampleMessages));
    const changes = fc.array(fc.tuple(fc.nat(original.length - 1), fc.nat(255)), { minLength: 1, maxLength: 4 });
    const property = fc.property(changes, fc.nat(original.length), (edits, length) => {
      const bytes = Buffer.from(original);
      for (const [index, byte] of edits) bytes[index] = byte;
      return isRejectedOrRoundTrips(bytes) && isRejectedOrRoundTrips(bytes.subarray(0, length));
    });
    await fc.assert(property, { numRuns: 300 });
  });
});

function isRejectedOrRoundTrips(bytes: Buffer): boolean {
  let frame: Frame;
  try {
    frame = decodeFrame(bytes);
  } catch (error) {
    return error instanceof Error;
  }
  const { unread: _, ...sendable } = frame;
  return isDeepStrictEqual(decodeFrame(encodeFrame(sendable)), sendable);
}

function countOccurrences(bytes: Buffer, text: string): number {
  return bytes.toString("latin1").split(text).length - 1;
}
