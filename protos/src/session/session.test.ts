import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  DecodeError,
  type SessionOperation,
  type SessionRequestsReceived,
  type SessionResponsesReceived,
  type SessionResult,
  type TxnComparison,
  type TxnStep,
  type TxnStepAnswer,
  WireWriter,
  operateMethod,
  readRequests,
  readResponses,
  services,
  txnAnswerOf,
  txnOf,
  txnRequestOf,
  txnResponseOf,
  writeDraining,
  writeHeader,
  writeRequest,
  writeResponse,
} from "../index.ts";

const text = fc.string({ unit: "binary", maxLength: 80 });
const bytes = fc.uint8Array({ maxLength: 300 }).map((array) => Buffer.from(array));
const safeInteger = fc.oneof(fc.nat(300), fc.maxSafeNat());
const constant = <Name extends string>(name: Name) => fc.constant(name);

const listPart = {
  prefix: text,
  after: text,
  limit: fc.nat(),
  reverse: fc.boolean(),
  snapshot: fc.boolean(),
  mark: text,
};
const step: fc.Arbitrary<TxnStep & SessionOperation> = fc.oneof(
  fc.record({ kind: constant("get"), key: text }),
  fc.record({ kind: constant("put"), key: text, value: bytes }),
  fc.record({ kind: constant("delete"), key: text, ifRevision: fc.option(text, { nil: undefined }) }),
  fc.record({ kind: constant("execute"), machine: text, id: text, transition: text, inputJson: text }),
  fc.record({ kind: constant("readState"), machine: text, id: text }),
  fc.record({
    kind: constant("deleteState"),
    machine: text,
    id: text,
    ifRevision: fc.option(text, { nil: undefined }),
  }),
);
const comparison: fc.Arbitrary<TxnComparison> = fc.record({
  key: text,
  machine: text,
  id: text,
  result: fc.constantFrom("EQUAL", "GREATER", "LESS", "NOT_EQUAL"),
  target: fc.option(
    fc.oneof(
      fc.record({ kind: constant("revision"), revision: text }),
      fc.record({ kind: constant("version"), version: safeInteger }),
      fc.record({ kind: constant("value"), value: bytes }),
      fc.record({ kind: constant("absent") }),
    ),
    { nil: undefined },
  ),
});

const txn = fc.record({
  kind: constant("txn"),
  compare: fc.array(comparison, { maxLength: 3 }),
  success: fc.array(step, { maxLength: 3 }),
  failure: fc.array(step, { maxLength: 3 }),
  preview: fc.boolean(),
});

const operation: fc.Arbitrary<SessionOperation> = fc.oneof(
  step,
  txn,
  fc.record({
    kind: constant("compareAndSet"),
    key: text,
    expected: fc.option(
      fc.oneof(fc.record({ kind: constant("revision"), revision: text }), fc.constant({ kind: "absent" as const })),
      { nil: undefined },
    ),
    value: bytes,
  }),
  fc.record({
    kind: constant("list"),
    ...listPart,
    keysOnly: fc.boolean(),
    keys: fc.array(text),
  }),
  fc.record({
    kind: constant("list"),
    ...listPart,
    keysOnly: fc.boolean(),
    keys: fc.array(text),
    withTtl: fc.constant(true),
  }),
  fc.record({ kind: constant("listStates"), machine: text, ...listPart }),
);
const traceparent = fc.string({ minLength: 1, unit: "grapheme" });
const request = fc.record(
  { id: safeInteger, timeoutMs: fc.nat(), operation, traceparent },
  { requiredKeys: ["id", "timeoutMs", "operation"] },
);
const requests = fc.array(request, { maxLength: 20 });

const register = { revision: text, version: safeInteger };
const stepAnswer: fc.Arbitrary<TxnStepAnswer> = fc.oneof(
  fc.record({ kind: constant("get"), value: fc.option(bytes, { nil: undefined }), ...register }),
  fc.record({ kind: constant("put"), ...register, created: fc.boolean() }),
  fc.record({ kind: constant("delete"), deleted: safeInteger }),
  fc.record({ kind: constant("execute"), outputJson: text, ...register }),
  fc.record({ kind: constant("readState"), stateJson: text, ...register }),
  fc.record({ kind: constant("deleteState"), deleted: safeInteger }),
);
const txnAnswer = fc.record({
  kind: constant("txn"),
  succeeded: fc.boolean(),
  results: fc.array(stepAnswer, { maxLength: 3 }),
});
const result: fc.Arbitrary<SessionResult> = fc.oneof(
  stepAnswer,
  txnAnswer,
  fc.record({ kind: constant("compareAndSet"), ...register }),
  fc.record({
    kind: constant("list"),
    entries: fc.array(fc.record({ key: text, value: bytes, ...register })),
    next: text,
    mark: text,
  }),
  fc.record({
    kind: constant("listStates"),
    states: fc.array(fc.record({ id: text, stateJson: text, ...register })),
    next: text,
    mark: text,
  }),
  fc.record({
    kind: constant("error"),
    code: fc.nat(16),
    message: text,
    reason: text,
    outcome: text,
    metadata: fc.dictionary(fc.string({ minLength: 1 }), text, { noNullPrototype: true }),
  }),
);
const responses = fc.array(fc.record({ id: safeInteger, result }), { maxLength: 20 });
const header = fc.record({ clusterId: text, member: text, epoch: safeInteger });

function encodeRequests(
  all: readonly { id: number; timeoutMs: number; operation: SessionOperation; traceparent?: string }[],
): Buffer {
  const writer = new WireWriter();
  for (const { id, timeoutMs, operation, traceparent } of all) {
    writeRequest(writer, id, timeoutMs, operation, traceparent);
  }
  return writer.finish();
}

function encodeResponses(all: readonly { id: number; result: SessionResult }[]): Buffer {
  const writer = new WireWriter();
  for (const { id, result } of all) writeResponse(writer, id, result);
  return writer.finish();
}

/** Converts requests decoded by the unary codec to the session form. */
function toSessionRequests({ requests }: SessionRequestsReceived): unknown {
  return requests.map(({ id, timeoutMs, traceparent, operation, ...rest }) => {
    const traced = traceparent !== "" && { traceparent };
    if (operation === "txn") return { id: Number(id), timeoutMs, operation: txnOf(rest.txn!), ...traced };
    const { expected, revision, ...fields } = { expected: undefined, revision: undefined, ...rest[operation!] };
    const shown = expected === "revision" ? { kind: "revision", revision } : { kind: "absent" };
    const compared = operation === "compareAndSet" && { expected: expected === undefined ? undefined : shown };
    const { absent: _, ...plain } = fields as { absent?: unknown };
    const conditional = (operation === "delete" || operation === "deleteState") && {
      ifRevision: rest[operation]?.ifRevision,
    };
    return {
      id: Number(id),
      timeoutMs,
      operation: withoutOneofNames({ kind: operation, ...plain, ...compared, ...conditional }),
      ...traced,
    };
  });
}

/** Removes the synthetic oneof names that the unary codec adds for optional fields. */
function withoutOneofNames({ _ifRevision, _value, ...rest }: Record<string, unknown>): object {
  return rest;
}

function toSessionResponses({ responses }: SessionResponsesReceived): unknown {
  return responses.map(({ id, result, ...rest }) => {
    if (result === "txn") return { id: Number(id), result: txnAnswerOf(rest.txn!) };
    const { header: _, ...fields } = { header: null, ...rest[result!] } as Record<string, unknown>;
    for (const name of ["version", "deleted"]) if (name in fields) fields[name] = Number(fields[name]);
    for (const name of ["entries", "states"]) {
      const listed = fields[name] as readonly { readonly version: string }[] | undefined;
      if (listed !== undefined) fields[name] = listed.map((one) => ({ ...one, version: Number(one.version) }));
    }
    const value = result === "get" && { value: rest.get?.value };
    return { id: Number(id), result: withoutOneofNames({ kind: result, ...fields, ...value }) };
  });
}

describe("the session codec", () => {
  const generated = services.Session.Operate;

  it("round-trips requests, and agrees with the unary codec in both directions", async () => {
    await fc.assert(
      fc.property(requests, (all) => {
        const mine = encodeRequests(all);
        expect(readRequests(mine)).toEqual(all);
        const decoded = generated.requestDeserialize(mine);
        expect(toSessionRequests(decoded)).toMatchObject(all);
        expect(readRequests(Buffer.from(generated.requestSerialize(decoded)))).toEqual(all);
      }),
    );
  });

  it("round-trips responses, and agrees with the unary codec in both directions", async () => {
    await fc.assert(
      fc.property(responses, (all) => {
        const mine = encodeResponses(all);
        expect(readResponses(mine)).toEqual({ header: undefined, responses: all, draining: false });
        const decoded = generated.responseDeserialize(mine);
        expect(toSessionResponses(decoded)).toMatchObject(all);
        expect(readResponses(Buffer.from(generated.responseSerialize(decoded))).responses).toEqual(all);
      }),
    );
  });

  it("converts a transaction and its result to and from the unary KV.Txn form", async () => {
    const { requestSerialize, requestDeserialize, responseSerialize, responseDeserialize } = services.KV.Txn;
    await fc.assert(
      fc.property(txn, txnAnswer, (one, answer) => {
        expect(txnOf(requestDeserialize(requestSerialize(txnRequestOf(one) as never)))).toEqual(one);
        expect(txnAnswerOf(responseDeserialize(responseSerialize(txnResponseOf(answer) as never)))).toEqual(answer);
      }),
    );
  });

  it("rejects a transaction with more than 4,096 comparisons", () => {
    const part = { key: "", machine: "", id: "", result: "EQUAL", target: undefined } as const;
    const compare = Array.from({ length: 4_097 }, () => part);
    const operation: SessionOperation = { kind: "txn", compare, success: [], failure: [], preview: false };
    expect(() => readRequests(encodeRequests([{ id: 1, timeoutMs: 0, operation }]))).toThrow(DecodeError);
  });

  it("round-trips the header and the draining flag of a response message", async () => {
    await fc.assert(
      fc.property(header, (head) => {
        const writer = new WireWriter();
        writeHeader(writer, head);
        writeResponse(writer, 7, { kind: "delete", deleted: 1 });
        writeDraining(writer);
        const message = writer.finish();
        const responses = [{ id: 7, result: { kind: "delete", deleted: 1 } }];
        expect(readResponses(message)).toEqual({ header: head, responses, draining: true });
        expect(generated.responseDeserialize(message)).toMatchObject({
          header: { ...head, epoch: String(head.epoch) },
          draining: true,
        });
      }),
    );
  });

  it("decodes an unknown operation or result as undefined", () => {
    // The unknown fields are number 100 in the request and number 15 in the response.
    expect(readRequests(Buffer.of(0x0a, 0x06, 0x08, 0x09, 0xa2, 0x06, 0x01, 0xff))).toEqual([
      { id: 9, timeoutMs: 0, operation: undefined },
    ]);
    expect(readResponses(Buffer.of(0x12, 0x05, 0x08, 0x09, 0x7a, 0x01, 0xff)).responses).toEqual([
      { id: 9, result: undefined },
    ]);
  });

  it("rejects a message with more than 65,536 requests", () => {
    const message = (count: number): Buffer => Buffer.alloc(2 * count, Buffer.of(0x0a, 0));
    expect(readRequests(message(65_536))).toHaveLength(65_536);
    expect(() => readRequests(message(65_537))).toThrow(DecodeError);
  });

  it("throws only DecodeError on corrupted messages", async () => {
    const broken = fc
      .tuple(fc.oneof(requests.map(encodeRequests), responses.map(encodeResponses)), fc.nat(), fc.nat(255), fc.nat(3))
      .map(([message, at, byte, cut]) => {
        const copy = Buffer.from(message.subarray(0, Math.max(0, message.length - cut)));
        if (copy.length > 0) copy[at % copy.length] = byte;
        return copy;
      });
    await fc.assert(
      fc.property(
        fc.oneof(
          broken,
          fc.uint8Array({ maxLength: 80 }).map((array) => Buffer.from(array)),
        ),
        (message) => {
          for (const read of [readRequests, readResponses]) {
            try {
              read(message);
            } catch (error) {
              expect(error).toBeInstanceOf(DecodeError);
            }
          }
        },
      ),
      { numRuns: 2_000 },
    );
  });

  it("defines the bidirectional Operate method of session.proto", () => {
    expect(operateMethod.path).toBe("/quorate.v1.Session/Operate");
    expect(operateMethod).toMatchObject({ requestStream: true, responseStream: true });
  });
});

describe("write options in a session", () => {
  const put = { kind: "put", key: "k", value: Buffer.from("v") } as const;
  const txn = { kind: "txn", compare: [], success: [put], failure: [], preview: false } as const;

  it.each<[string, SessionOperation]>([
    ["txnOnce", { ...txn, idempotencyKey: "a" }],
    ["txnOnce", { ...txn, idempotencyKey: "" }],
    ["write", { ...put, idempotencyKey: "" }],
    ["write", { ...put, condition: { kind: "absent" } }],
    ["write", { ...put, condition: { kind: "revision", revision: "r" }, expiry: { kind: "lease", lease: "l" } }],
    ["write", { ...put, expiry: { kind: "ttlMs", ttlMs: 0 } }],
  ])("are encoded as the separate operation %s: %j", (name, operation) => {
    const writer = new WireWriter();
    writeRequest(writer, 1, 0, operation);
    const message = writer.finish();
    expect(services.Session.Operate.requestDeserialize(message).requests[0]?.operation).toBe(name);
    expect(readRequests(message)[0]?.operation).toEqual(operation);
  });
});
