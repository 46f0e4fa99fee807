import { describe, expect, it } from "vitest";
import { startLists, textsOf } from "./lists.test-support.ts";
import { type ReadTogetherOptions, readTogether } from "./read-together.ts";

describe("an atomic read of named keys (R21)", () => {
  it.each([[["k/x"]], [["k/x", "k/y"]]])("keeps the requested order, and omits the absent %j", async (absent) => {
    const { b, fill, now } = await startLists();
    await fill(2, "1");
    const read = (bytesMax: number) => b.replica.readTogether(["k/0001", ...absent, "k/0000"], bytesMax, now() + 5_000);
    expect(textsOf({ entries: await read(2) })).toEqual(["0001=1", "0000=1"]);
    await expect(read(1)).rejects.toMatchObject({ reason: "VALUE_TOO_LARGE" });
  });

  it("finds values too large before it has read them all", async () => {
    const { script, b, fill, now } = await startLists();
    await fill(100, "1");
    const keys = Array.from({ length: 100 }, (_, index) => `k/${String(index).padStart(4, "0")}`);
    script.sent.length = 0;
    await expect(b.replica.readTogether(keys, 1, now() + 5_000)).rejects.toMatchObject({ reason: "VALUE_TOO_LARGE" });
    const asked = new Set(script.sent.flatMap(({ body }) => ("key" in body ? [body.key] : [])));
    expect(asked.size).toBeLessThan(50);
  });

  it("can yield its transaction to the node that coordinates the keys", async () => {
    const given: unknown[] = [];
    const run = async (keys: unknown, _: unknown, __: unknown, options: unknown) => (
      given.push(keys, options), new Map()
    );
    const options = {
      transactions: { lockFreeReader: { read: async () => undefined }, run },
      currentConfiguration: { dataQuorumContext: () => ({ members: [] }) },
    } as unknown as ReadTogetherOptions;
    const shouldYield = (): boolean => true;
    await readTogether(options, ["b", "a"], { bytesMax: 1, deadline: 1_000, shouldYield });
    expect(given).toEqual([["a", "b"], { shouldYield }]);
  });
});
