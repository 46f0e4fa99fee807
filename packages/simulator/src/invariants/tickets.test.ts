import type { RequestBody } from "@quorate/replica";
import { expect, it } from "vitest";
import { InvariantHarness, ballot } from "./invariant-harness.test-support.ts";
import { ticketsBlockOnlyCompetitors } from "./tickets.ts";

function refuse(question: RequestBody, holder: string): readonly string[] {
  const harness = new InvariantHarness(ticketsBlockOnlyCompetitors());
  const ticket = ballot(1, 1, `process-${holder}`);
  harness.send(holder, { question: { kind: "ticket", ticket, keyHashes: [1], ttlMs: 30 } });
  harness.send("asker", { question });
  harness.send("a", { answer: { kind: "conflict", highest: ticket } });
  return harness.problems;
}

it("a store may refuse a competitor's prepare for a ticket, but neither the holder's prepare nor a read", () => {
  const prepare = { kind: "prepare", key: "k", ballot: ballot(1, 2, "process-asker") } as const;
  expect(refuse(prepare, "b")).toEqual([]);
  expect(refuse(prepare, "asker")).toEqual([expect.stringContaining("a refused prepare for its sender's ticket")]);
  expect(refuse({ kind: "read", key: "k" }, "b")).toEqual([expect.stringContaining("a refused read for ticket")]);
});
