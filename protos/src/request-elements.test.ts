import { expect, it } from "vitest";
import { type SessionOperation, WireWriter, readRequests, services, writeRequest } from "./codecs.ts";
import { services as loaded } from "./load.ts";

const limit = "exceeds the limit of 4096 repeated elements per request";
const repeat = <Item>(length: number, item: Item): Item[] => Array.from({ length }, () => item);
/** Empty elements of the repeated field with this number. */
const elements = (field: number, count: number): Buffer => Buffer.alloc(2 * count, Buffer.of(field * 8 + 2, 0));

it.each([services, loaded])("a request with too many elements is rejected before the rest is read", ({ KV }) => {
  const txn = Buffer.concat([elements(1, 2_048), elements(2, 2_048)]);
  expect(KV.Txn.requestDeserialize(txn).success).toHaveLength(2_048);
  expect(() => KV.Txn.requestDeserialize(Buffer.concat([txn, elements(3, 1), Buffer.of(0xff)]))).toThrow(limit);
  expect(() => KV.List.requestDeserialize(elements(8, 4_097))).toThrow(`keys ${limit}`);
});

it("does not limit responses or batches", () => {
  expect(services.KV.List.responseDeserialize(elements(2, 5_000)).entries).toHaveLength(5_000);
  expect(services.Peer.Exchange.requestDeserialize(elements(11, 5_000)).messages).toHaveLength(5_000);
  expect(services.Session.Operate.requestDeserialize(elements(1, 5_000)).requests).toHaveLength(5_000);
});

it("limits each request of a session separately", () => {
  const encodeLists = (...counts: number[]): Buffer => {
    const writer = new WireWriter();
    for (const [id, count] of counts.entries())
      writeRequest(writer, id, 0, { kind: "list", keys: repeat(count, "k") } as unknown as SessionOperation);
    return writer.finish();
  };
  expect(readRequests(encodeLists(4_096, 4_096))).toHaveLength(2);
  const rejected: unknown[] = [];
  const requests = readRequests(encodeLists(4_096, 4_097, 1), (id, { message }) => rejected.push([id, message]));
  expect(requests.map(({ id }) => id)).toEqual([0, 2]);
  expect(rejected).toEqual([[1, expect.stringContaining(limit)]]);
});
