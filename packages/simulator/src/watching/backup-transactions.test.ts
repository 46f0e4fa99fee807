import type { Operation } from "@quorate/linearizability";
import { describe, expect, it } from "vitest";
import { findMissingWrite, findWrongTotal } from "./backup-transactions.ts";
import type { BankInput, BankOutput } from "./bank-model.ts";

function applied(call: number, input: BankInput): Operation<BankInput, BankOutput> {
  return { client: "c", input, call, return: call + 1, output: [], outcome: "applied" };
}

function unknown(call: number, input: BankInput): Operation<BankInput, BankOutput> {
  return { client: "c", input, call, outcome: "unknown" };
}

const transfer = { kind: "transfer", from: 0, to: 1, amount: 3 } as const;

describe("transactions in a backup", () => {
  it("must preserve the total of the deposits", () => {
    const history = [
      applied(0, { kind: "deposit", to: 0, amount: 5 }),
      unknown(2, { kind: "deposit", to: 1, amount: 1 }),
      unknown(4, transfer),
    ];
    expect(findWrongTotal(history, [5, 0])).toBeUndefined();
    expect(findWrongTotal(history, [2, 4])).toBeUndefined();
    expect(findWrongTotal(history, [2, 1])).toMatch("add up to 3, but the deposits to one of 5, 6");
    expect(findWrongTotal(history, [0, 0])).toMatch("add up to 0");
  });

  it("must include those that were acknowledged", () => {
    const history = [applied(0, transfer), applied(2, transfer)];
    expect(findMissingWrite(history, ["#2", "#2"])).toBeUndefined();
    expect(findMissingWrite(history, ["#0", "#0"])).toMatch("#2, which was acknowledged");
  });

  it("must include all or none of the writes of one with an unknown outcome", () => {
    const history = [applied(0, transfer), unknown(2, transfer)];
    expect(findMissingWrite(history, ["#0", "#0"])).toBeUndefined();
    expect(findMissingWrite(history, ["#2", "#2"])).toBeUndefined();
    expect(findMissingWrite(history, ["#2", "#0"])).toMatch("#0 on account 1 instead of the later transaction #2");
  });
});
