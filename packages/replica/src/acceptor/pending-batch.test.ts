import { type ProposerId, zeroBallot } from "@quorate/synod";
import { expect, it } from "vitest";
import { RegisterCache } from "../cache/register-cache.ts";
import { PendingBatch } from "./pending-batch.ts";

const ballotOf = (counter: number) => ({ epoch: 1, counter, proposer: "p" as ProposerId });
const stored = { promised: ballotOf(5), accepted: ballotOf(4), value: Uint8Array.of(1) };

it("a batch refuses to store a step that violates the acceptor's rules", () => {
  const batch = new PendingBatch(new RegisterCache(1_024), new Map([["k", stored]]), zeroBallot);
  expect(() => batch.put("k", { ...stored, promised: ballotOf(4) })).toThrow("a promise must never decrease");
  expect(() => batch.put("k", { ...stored, accepted: ballotOf(3) })).toThrow("an accepted ballot must never decrease");
  expect(() => batch.remove("k", ballotOf(4))).toThrow("the floor must cover");
  expect(batch.isEmpty).toBe(true);
});
