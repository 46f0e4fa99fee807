import type { Ballot, ProposerId } from "@quorate/synod";
import { beforeEach, expect, it } from "vitest";
import { ManualClock } from "../test-support/manual-clock.test-support.ts";
import { TicketTable, hashKeys, ticketMsMax } from "./ticket-table.ts";

const ballotOf = (proposer: string, counter = 9): Ballot => ({ epoch: 1, counter, proposer: proposer as ProposerId });
const [older, younger] = [ballotOf("q", 1), ballotOf("p", 2)];
let clock: ManualClock;
let ticketTable: TicketTable;

const reserve = (ticket: Ballot, keys: string[], { sequence = 0, ttlMs = 30 } = {}) =>
  ticketTable.apply({ kind: "ticket", ticket, keyHashes: hashKeys(keys), ttlMs }, sequence);
const blockerOf = (proposer: string, key = "a") =>
  ticketTable.check({ kind: "prepare", key, ballot: ballotOf(proposer) });

beforeEach(() => {
  clock = new ManualClock();
  ticketTable = new TicketTable(clock);
});

it("passes a key from the oldest ticket to the next", () => {
  reserve(younger, ["a"]);
  reserve(older, ["a"]);
  expect([blockerOf("p"), blockerOf("q"), blockerOf("r"), blockerOf("r", "b")]).toEqual([
    older,
    undefined,
    older,
    undefined,
  ]);
  reserve(older, []);
  expect([blockerOf("p"), blockerOf("q")]).toEqual([undefined, younger]);
});

it("refuses accepts, but neither commits nor reads", () => {
  reserve(older, ["b"]);
  const commit = { id: "t", keys: ["a", "b"], ballots: [younger, younger], next: ballotOf("p") };
  expect(ticketTable.check({ kind: "acceptAll", ...commit, values: [], previous: [] })).toBe(older);
  expect(ticketTable.check({ kind: "commit", ...commit })).toBeUndefined();
  expect(ticketTable.check({ kind: "read", key: "b" })).toBeUndefined();
});

it("limits the lifetime of a ticket", async () => {
  reserve(older, ["a"], { ttlMs: 1e12 });
  await clock.advance(ticketMsMax - 1);
  expect(blockerOf("p")).toBe(older);
  await clock.advance(1);
  expect(ticketTable.isEmpty).toBe(true);
});

it("ignores a notice that a later one has overtaken", () => {
  reserve(older, [], { sequence: 2 });
  reserve(older, ["a"], { sequence: 1 });
  expect(ticketTable.isEmpty).toBe(true);
  reserve(older, ["a"], { sequence: 3 });
  reserve(older, [], { sequence: 2 });
  expect(blockerOf("p")).toBe(older);
});

it("ignores new tickets while it is full", () => {
  reserve(
    younger,
    Array.from({ length: 65_536 }, (_, index) => `k${index}`),
  );
  reserve(older, ["a"]);
  expect(blockerOf("p")).toBeUndefined();
  reserve(younger, []);
  reserve(older, ["a"]);
  expect(blockerOf("p")).toBe(older);
});
