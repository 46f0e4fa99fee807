import { expect, it, onTestFinished, vi } from "vitest";
import { type Method, methods } from "../wire/methods.ts";
import { toJson, toJsonParts } from "./json-codec.ts";
import { Slicer } from "./slicer.ts";

const header = { revision: 7 };
const kvs = Array.from({ length: 2_000 }, (_, index) => ({
  key: Buffer.from(`k${index}`),
  modRevision: index,
  value: Buffer.alloc(index === 9 ? 300_000 : index % 300, index),
}));
const responseRange = { header, kvs, more: true, count: 5_000 };
const nested = { responseTxn: { header: {}, responses: [{ responseDeleteRange: { prevKvs: kvs } }] } };

it.each([
  ["range", responseRange],
  ["txn", { header, succeeded: true, responses: [{}, { responseRange }, nested, { responsePut: { header } }] }],
  ["leaseTimeToLive", { header, id: 1n, keys: kvs.map(({ value }) => value) }],
] as const)("the parts of a %s response equal the whole, in protobuf and in JSON", async (name, message) => {
  const { type, encode, encodeParts } = (methods[name] as Method<object, object>).response;
  const [slicer, { signal }, whole] = [new Slicer(), new AbortController(), encode(message)];
  expect((await slicer.join(encodeParts(message), signal)).equals(whole)).toBe(true);
  const json = await slicer.join(toJsonParts(type, whole), signal);
  expect(JSON.parse(json.toString())).toEqual(JSON.parse(toJson(type, whole)));
});

it("other work runs while a response is built, and can cancel it", async () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const [slicer, call] = [new Slicer(), new AbortController()];
  let built = 0;
  function* parts(): Generator<string> {
    for (; built < 1_000; built++, vi.advanceTimersByTime(1)) yield "x";
  }
  const joined = slicer.join(parts(), call.signal);
  expect(slicer.isBusy).toBe(true);
  call.abort();
  await expect(joined).rejects.toThrow("aborted");
  expect([built, slicer.isBusy]).toEqual([5, false]);
});
