import { expect, it, vi } from "vitest";
import type { FencedBody } from "../api/frame.ts";
import type { StorePage } from "../api/ports.ts";
import { ballotOf, startMember } from "../test-support/acceptor.test-support.ts";

const valueBytes = 100_000;
const keys = Array.from({ length: 30 }, (_, index) => `k${index}`);

/** Stores values of this size, which the cache does not keep, and then prepares all keys at once. */
async function prepareAllStored(bytes: number) {
  const member = await startMember({ waitingBytesMax: 16 * valueBytes, cachedRegistersBytesMax: 1 });
  const send = (body: FencedBody) => member.request(body, member.first);
  for (const key of keys) {
    send({ kind: "accept", key, ballot: ballotOf(1), value: new Uint8Array(bytes), next: undefined });
    await member.clock.settle();
  }
  const get = vi.spyOn(member.store, "get");
  member.store.batches.length = 0;
  const responses = [2, 3].flatMap((counter) =>
    keys.map((key) => send({ kind: "prepare", key, ballot: ballotOf(counter) })),
  );
  await member.clock.settle();
  // A prepare that overtook the one before it would make that one fail.
  expect(responses.flat().map(({ kind }) => kind)).toEqual(Array(2 * keys.length).fill("promised"));
  return { reads: get.mock.calls.map(([read]) => read.length), batches: member.store.batches };
}

it("R47: small requests for large registers are loaded and written a few at a time, in order", async () => {
  const { reads, batches } = await prepareAllStored(valueBytes);
  expect(Math.max(...reads)).toBe(4);
  expect(Math.max(...batches.map(({ registers }) => registers.length))).toBeLessThanOrEqual(4);
});

it("R89: the requests of all members for pages of the store take turns", async () => {
  const member = await startMember({ waitingBytesMax: 1 });
  const list = vi.spyOn(member.store, "list");
  const slowPage = Promise.withResolvers<StorePage>();
  list.mockReturnValueOnce(slowPage.promise);
  const responses = keys.map((after) => member.request({ kind: "scan", after, values: true }, member.first));
  await member.clock.settle();
  expect(list).toHaveBeenCalledTimes(1);
  slowPage.resolve({ entries: [], last: true });
  await member.clock.settle();
  expect(responses.flat().map(({ kind }) => kind)).toEqual(keys.map(() => "scanned"));
});

it("a store of small registers loads and writes them together", async () => {
  const { reads, batches } = await prepareAllStored(100);
  expect([reads.length, batches.length]).toEqual([1, 1]);
});
