import { describe, expect, it } from "vitest";
import { WireWriter, readRequests, readResponses, services, txnOf, txnRequestOf } from "./codecs.ts";

/** The bytes of one `SessionRequests` whose only request is the concatenation of these requests. */
function encodeMergedRequest(...parts: readonly object[]): Buffer {
  const { requestSerialize } = services.Session.Operate;
  // Each part is short, so its tag and length take two bytes.
  const content = parts.map((part) => Buffer.from(requestSerialize({ requests: [part] })).subarray(2));
  const writer = new WireWriter();
  writer.bytes(1, Buffer.concat(content));
  return writer.finish();
}

describe("a singular message field that occurs twice", () => {
  it("is merged in a unary request", () => {
    const { requestSerialize, requestDeserialize } = services.Cluster.MemberRemove;
    const parts = [{ options: { expectedEpoch: "7" } }, { name: "n1", options: { dryRun: true } }];
    const bytes = Buffer.concat(parts.map((part) => requestSerialize(part as never)));
    expect(requestDeserialize(bytes)).toMatchObject({ name: "n1", options: { expectedEpoch: "7", dryRun: true } });
  });

  it("is merged in a session response", () => {
    const parts = [{ header: { clusterId: "c1", epoch: 1 } }, { header: { epoch: 2 } }];
    const bytes = Buffer.concat(parts.map((part) => services.Session.Operate.responseSerialize(part as never)));
    expect(readResponses(bytes).header).toEqual({ clusterId: "c1", member: "", epoch: 2 });
  });
});

describe.each([
  ["the session codec", (bytes: Buffer): unknown => readRequests(bytes)[0]?.operation],
  [
    "the unary codec",
    (bytes: Buffer): unknown => {
      const [request] = services.Session.Operate.requestDeserialize(bytes).requests;
      return request?.txn ? txnOf(request.txn) : { kind: request?.operation, ...request?.delete };
    },
  ],
])("a member of a oneof in %s", (_, decode) => {
  it("is merged with its earlier occurrence", () => {
    const bytes = encodeMergedRequest({ delete: { ifRevision: "r" } }, { delete: { key: "k" } });
    expect(decode(bytes)).toMatchObject({ kind: "delete", key: "k", ifRevision: "r" });
  });

  it("keeps the repeated fields of its earlier occurrence", () => {
    const bytes = encodeMergedRequest(
      { txn: { compare: [{ key: "a", absent: {} }] } },
      { txn: { compare: [{ key: "b", absent: {} }], success: [{ get: { key: "c" } }] } },
    );
    expect(decode(bytes)).toMatchObject({ compare: [{ key: "a" }, { key: "b" }], success: [{ key: "c" }] });
  });

  it("is reset after another member of the oneof occurs", () => {
    const bytes = encodeMergedRequest(
      { delete: { key: "old" } },
      { get: { key: "g" } },
      { delete: { ifRevision: "r" } },
    );
    expect(decode(bytes)).toMatchObject({ kind: "delete", key: "", ifRevision: "r" });
  });
});

// Idempotency records store a hash of these bytes, so a retry after an upgrade must produce the same ones.
it("txnRequestOf encodes a transaction to the bytes whose digest is in stored idempotency records", () => {
  const request = txnRequestOf({
    kind: "txn",
    compare: [{ key: "k", machine: "", id: "", result: "EQUAL", target: { kind: "absent" } }],
    success: [
      { kind: "put", key: "k", value: new Uint8Array() },
      { kind: "execute", machine: "m", id: "i", transition: "t", inputJson: "" },
    ],
    failure: [{ kind: "delete", key: "k", ifRevision: undefined }],
    preview: false,
  });
  const { requestSerialize, requestDeserialize } = services.KV.Txn;
  const bytes = requestSerialize(request);
  expect(bytes.toString("hex")).toBe(
    "0a0b080012016b1a0022004200120722050a016b1200120d3a0b0a016d1201691a017422001a052a030a016b2000",
  );
  expect(requestSerialize(txnRequestOf(txnOf(requestDeserialize(bytes))) as never)).toEqual(bytes);
});
