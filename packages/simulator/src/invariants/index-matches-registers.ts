import { findIndexMismatch } from "@quorate/replica/internal";
import type { Invariant } from "./invariant.ts";

/** A check reads the whole store, so a larger one is checked less often. */
const registersPerBatch = 4;

/** R46: after any batch, and so after any crash, the stored index holds exactly the entries of the registers. */
export function indexMatchesRegisters(): Invariant {
  return {
    name: "the index holds the entries of the registers",
    rule: "R46",
    onDurable: ({ store: { image, node } }) => {
      if (image.sequence % Math.ceil((image.registers.size + 1) / registersPerBatch) !== 0) return undefined;
      const records = image.index.listIndex("", undefined, Infinity);
      const mismatch = findIndexMismatch({ ...image, records }, image.indexer);
      return mismatch && `on ${node}, ${mismatch}`;
    },
  };
}
