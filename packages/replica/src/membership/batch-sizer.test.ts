import { type StoreId, zeroBallot } from "@quorate/synod";
import { expect, it } from "vitest";
import { BatchSizer } from "./batch-sizer.ts";

const copyOf = (bytes: number) => ({ keys: ["k"], ballots: [zeroBallot], values: [new Uint8Array(bytes - 1)] });

it("enlarges batches only after a timely one that was near the limit (W9)", () => {
  const sizer = new BatchSizer(100);
  sizer.recordPage({ ...copyOf(1024), end: undefined, total: 1 });
  const sizes = [1024, 64 * 1024].map((bytes) => {
    sizer.recordAcknowledgement("b" as StoreId, 1, copyOf(bytes));
    return sizer.entriesMax;
  });
  expect(sizes).toEqual([64, 80]);
});
