import { expect, it } from "vitest";
import { emptyEnvelope, encodeEnvelope } from "../../encoding/envelope.ts";
import { ballotOf } from "../../test-support/acceptor.test-support.ts";
import { DeletedPages, deletedKeysMin } from "./deleted-pages.ts";

it("a page of tombstones is cached unless one of its keys is written while it is read", async () => {
  const register = { promised: ballotOf(1), accepted: ballotOf(1), value: encodeEnvelope(emptyEnvelope) };
  const entries = Array.from({ length: deletedKeysMin }, (_, at) => [`c${100 + at}`, register] as const);
  const isCachedDespite = async (key: string) => {
    const pages = new DeletedPages();
    const read = pages.read("b", async () => ({ entries, sum: 7, upTo: "d" }));
    pages.written(key);
    await read;
    return pages.next("b") !== undefined;
  };
  expect(await Promise.all(["b", "c", "d", "e"].map(isCachedDespite))).toEqual([true, false, false, true]);
});
