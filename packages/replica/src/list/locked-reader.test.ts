import { expect, it } from "vitest";
import { createLockedReader } from "./locked-reader.ts";

it("a read of several keys can yield to the node that coordinates them", async () => {
  const given: unknown[] = [];
  const read = createLockedReader({
    transactions: {
      run: async (_keys, transform, _deadline, options) => (given.push(options), (await transform(new Map())).output),
    },
    reader: { read: () => Promise.resolve(undefined) },
  });
  const shouldYield = (): boolean => true;
  await read(["a", "b"], 1_000, shouldYield);
  expect(given).toEqual([{ shouldYield }]);
});
