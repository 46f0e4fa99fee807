import type { Ballot, Frame, Message, ProposerId, StoreId } from "@quorate/replica";
import { isRequestBody } from "@quorate/replica/internal";
import { describe, expect, it } from "vitest";
import { decodeFrame } from "./decode.ts";
import { encodeFrame } from "./encode.ts";

const process = "p" as ProposerId;
const from = { node: "n", store: "s" as StoreId, process };
const header = { cluster: "c", from, to: "", epoch: 1, configuration: "i", durable: 0, seen: [] } as const;
const headerHex = "0a016312016e1a01732201702a0031000000000000f03f3a0169410000000000000000";

const keys = ["a", "b"];
const ballots: readonly Ballot[] = [
  { epoch: 1, counter: 2, proposer: process },
  { epoch: 3, counter: 300, proposer: process },
];
const copies = { keys, ballots, values: [Uint8Array.of(7), new Uint8Array()] };
const digest = { keys, ballots, values: undefined, end: "z", total: 2 };
const standing = { isBehind: true, missing: 5, comparedMs: 0 };
const noLag = { isBehind: false, missing: 0, comparedMs: undefined };

/** Each body with the bytes that follow the frame header. Other releases depend on them, so they must not change. */
const cases: readonly (readonly [name: string, body: Message["body"], hex: string])[] = [
  [
    "a page with values",
    { kind: "scanned", page: { ...copies, end: undefined, total: 0 } },
    "5201705a2a09000000000000f03f1001da011c0a180a01611001180220012a01070a0162100318ac0220012a002000",
  ],
  [
    "a page without values",
    { kind: "scanned", page: { ...digest, sum: 9 } },
    "5201705a2c09000000000000f03f1001da011e0a130a01611001180220010a0162100318ac02200110011a017a20022809",
  ],
  [
    "a batch of copies",
    { kind: "fill", copies },
    "5201705a2409000000000000f03fe201180a01611001180220012a01070a0162100318ac0220012a00",
  ],
  [
    "an acknowledgement of copies",
    { kind: "filled", refused: keys },
    "5201705a1409000000000000f03f1001ea01060a01610a0162",
  ],
  [
    "a bounded comparison",
    { kind: "compare", after: "", end: "z", digest: 2 ** 40, standing },
    "5a2009000000000000f03fa202140a0012017a188080808080202206080110051800",
  ],
  [
    "an unbounded comparison",
    { kind: "compare", after: undefined, end: undefined, digest: 0, standing: noLag },
    "5a1409000000000000f03fa202081800220408001000",
  ],
  ["a matching digest", { kind: "same", standing }, "5201705a1609000000000000f03f1001aa02081206080110051800"],
  [
    "a differing digest",
    { kind: "differs", page: digest, standing: noLag },
    "5201705a3209000000000000f03f1001b202240a1c0a130a01611001180220010a0162100318ac02200110011a017a2002120408001000",
  ],
  ["a fetch request", { kind: "fetch", keys }, "5a1209000000000000f03fba02060a01610a0162"],
  [
    "a fetch response",
    { kind: "fetched", copies },
    "5201705a2609000000000000f03f1001c202180a01611001180220012a01070a0162100318ac0220012a00",
  ],
  [
    "an accept notification",
    { kind: "told", number: 4, after: 0, upTo: 6, keys, ballots },
    "5201705a2909000000000000f03f1001e2021b0a130a01611001180220010a0162100318ac022001100418002006",
  ],
  [
    "a peer channel request",
    { kind: "relay", process, sequence: 1, timeoutMs: 0, request: Uint8Array.of(7) },
    "5a2409000000000000f03f9203180a017011000000000000f03f190000000000000000220107",
  ],
  [
    "an empty peer channel response",
    { kind: "relayed", response: new Uint8Array() },
    "5201705a1009000000000000f03f10019a03020a00",
  ],
  [
    "a missing peer channel response",
    { kind: "relayed", response: undefined },
    "5201705a0e09000000000000f03f10019a0300",
  ],
];

function frameOf(body: Message["body"]): Frame {
  const message: Message = isRequestBody(body)
    ? { kind: "question", attempt: 1, body }
    : { kind: "answer", attempt: 1, process, body };
  return { ...header, messages: [message] };
}

describe("peer wire format", () => {
  it.each(cases)("encodes and decodes %s as fixed bytes", (_, body, hex) => {
    expect(encodeFrame(frameOf(body)).toString("hex")).toBe(headerHex + hex);
    expect(decodeFrame(Buffer.from(headerHex + hex, "hex"))).toStrictEqual(frameOf(body));
  });
});
