import { expect, it } from "vitest";
import type { Sparse } from "../wire/codec.ts";
import type { TxnRequest } from "../wire/messages.ts";
import { methods } from "../wire/methods.ts";
import { validateTxn } from "./validation.ts";

const { encode, decode } = methods.txn.request;
const range = { key: Buffer.from("a"), rangeEnd: Buffer.from("z") };
const repeat = <Item>(length: number, item: Item): Item[] => Array.from({ length }, () => item);

it.each<[string, Sparse<TxnRequest>]>([
  ["range comparisons", { compare: repeat(32, range) }],
  ["range reads", { success: repeat(32, { requestRange: range }) }],
  ["deletes", { failure: repeat(32, { requestDeleteRange: { key: range.key } }) }],
])("nested transactions share one limit of %s", (_, requestTxn) => {
  const validate = (count: number) => validateTxn(decode(encode({ success: repeat(count, { requestTxn }) })), 128);
  expect(() => validate(12)).not.toThrow();
  expect(() => validate(13)).toThrow("too many operations");
});
