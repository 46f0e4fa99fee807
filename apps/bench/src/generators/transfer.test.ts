import { expect, it } from "vitest";
import { type Account, type Ledger, totalBalance, transferWithRetry, applyTransfer } from "./transfer.ts";

const filled = Buffer.from("whatever an account was filled with");

it("applyTransfer moves one unit from the first account to each other one, and preserves the total and the padding", () => {
  const before = [filled, filled, filled];
  const after = applyTransfer(before);
  expect(after.map((value) => value.readBigInt64LE() - filled.readBigInt64LE())).toEqual([-2n, 1n, 1n]);
  expect(totalBalance(after)).toBe(totalBalance(before));
  expect(after[0]?.subarray(8)).toEqual(filled.subarray(8));
  expect(() => applyTransfer([new Uint8Array()])).toThrow("invalid account balance");
});

it("transferWithRetry retries with the current balances after each conflict", async () => {
  let revision = 0;
  const swapped: (readonly Account[])[] = [];
  const read = async (names: readonly string[]): Promise<readonly Account[]> =>
    names.map((name) => ({ name, value: Buffer.from([++revision, 0, 0, 0, 0, 0, 0, 0]), revision: String(revision) }));
  const ledger: Ledger = {
    read,
    async swap(accounts) {
      swapped.push(accounts);
      return swapped.length < 3 ? await read(["a", "b"]) : undefined;
    },
  };
  expect(await transferWithRetry(ledger, ["a", "b"], () => false)).toBe(2);
  expect(swapped.map((accounts) => accounts.map((account) => account.revision))).toEqual([
    ["1", "2"],
    ["3", "4"],
    ["5", "6"],
  ]);
  expect(swapped[2]?.map(({ value }) => value[0])).toEqual([4, 7]);
  expect(await transferWithRetry(ledger, ["a", "b"], () => true)).toBeUndefined();
});
