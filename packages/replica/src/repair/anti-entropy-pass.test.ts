import { type Register, type StoreId, zeroBallot } from "@quorate/synod";
import { expect, it } from "vitest";
import { ballotOf } from "../test-support/acceptor.test-support.ts";
import { emptyEnvelope, encodeEnvelope } from "../encoding/envelope.ts";
import { compareRange } from "./anti-entropy-pass.ts";

const live = Uint8Array.of(1);
const tombstone = encodeEnvelope({ ...emptyEnvelope, ballot: ballotOf(9) });

it("a range comparison reports only the keys that the local store lacks", () => {
  const registerAt = (counter: number, value: Uint8Array): Register => ({
    promised: ballotOf(counter),
    accepted: ballotOf(counter),
    value,
  });
  const own = [
    ["a deleted, older there", registerAt(9, tombstone)],
    ["b deleted, nothing there", registerAt(9, tombstone)],
    ["c older there", registerAt(9, live)],
    ["d nothing there", registerAt(9, live)],
    ["e only promised", { promised: ballotOf(9), accepted: zeroBallot, value: undefined }],
    ["f newer there", registerAt(1, live)],
  ] as const;
  const there = { "a deleted, older there": 5, "c older there": 5, "f newer there": 9, "g only there": 9 };
  const page = { keys: Object.keys(there), ballots: Object.values(there).map((counter) => ballotOf(counter)) };
  const replies = new Map([["b" as StoreId, { ...page, values: undefined, end: undefined, total: 4 }]]);
  const lacking = [
    ...compareRange({ after: undefined, end: undefined, entries: own }, replies).lacking.values(),
  ].flat();
  expect(lacking.map(({ key }) => key)).toEqual(["f newer there", "g only there"]);
});
