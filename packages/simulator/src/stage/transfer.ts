import type { Contents, Replica, Resolution } from "@quorate/replica";
import { bytesOf, textOf } from "../text.ts";
import { type Content, type Output, isIncrementable } from "../watching/model.ts";

/** A transaction that moves an amount between two keys. An absent key counts as 0, and a balance may be negative. */
export interface Transfer {
  readonly kind: "transfer";
  readonly from: string;
  readonly to: string;
  readonly amount: number;
}

/** Returns the writes and the output of a transfer. It is refused unless both keys hold integers. */
export function applyTransfer(
  { from, to, amount }: Transfer,
  contentOf: (key: string) => Content,
): { readonly writes: ReadonlyMap<string, string>; readonly output: Output } {
  const invalid = [from, to].map(contentOf).find((content) => !isIncrementable(content));
  if (invalid !== undefined) return { writes: new Map(), output: { done: false, content: invalid } };
  const add = (key: string, change: number) => [key, String(Number(contentOf(key) ?? "0") + change)] as const;
  const writes = [add(from, -amount), add(to, amount)];
  return { writes: new Map(writes), output: { done: true, content: writes.map((each) => each.join(" ")).join(", ") } };
}

/** Runs a transfer on a replica. */
export function runTransfer(replica: Replica, transfer: Transfer, deadline: number): Promise<Output> {
  const transform = (contents: Contents): Resolution<Output> => {
    const { writes, output } = applyTransfer(transfer, (key) => {
      const current = contents.get(key);
      return current && textOf(current.payload);
    });
    return { writes: new Map(Array.from(writes, ([key, content]) => [key, bytesOf(content)])), output };
  };
  return replica.transact([transfer.from, transfer.to], transform, deadline);
}
