import { describe, expect, it } from "vitest";
import { openLevelStore } from "./index.ts";
import { batchOf, scratchDirectory, storeErrorOf, createTestStore } from "./level-store.test-support.ts";
import { firstLineOf, lastLineOf, runNode } from "./run-node.test-support.ts";

describe("a directory in use", () => {
  it("cannot be opened twice in one process, and stays locked against other processes after the attempt", async () => {
    const directory = await scratchDirectory();
    const store = createTestStore(directory);
    await store.open();
    expect((await storeErrorOf(createTestStore(directory).open())).code).toBe("LOCKED");
    const source = `
      await openLevelStore({ directory: ${JSON.stringify(directory)} }).open().catch(({ code }) => console.log(code));`;
    const other = runNode(source);
    expect(await firstLineOf(other)).toBe("LOCKED");
    expect(await store.write(batchOf([], 0))).toBe(1);
    await store.close();
    expect((await createTestStore(directory).open()).sequence).toBe(1);
  });

  it("is reported as locked rather than corrupt while another process changes its files", async () => {
    const directory = await scratchDirectory();
    const store = openLevelStore({ directory });
    await store.open();
    for (let number = 1; number <= 3; number++) await store.write(batchOf([], 0));
    await store.close();
    const holder = runNode(`
      import { readdirSync, rmSync } from "node:fs";
      const directory = ${JSON.stringify(directory)};
      await openLevelStore({ directory }).open();
      // The files as a reader sees them in the middle of a change.
      for (const name of readdirSync(directory)) if (name.endsWith(".ldb")) rmSync(directory + "/" + name);
      console.log("open");
      setInterval(() => {}, 1000);`);
    expect(await firstLineOf(holder)).toBe("open");
    expect((await storeErrorOf(createTestStore(directory).open())).code).toBe("LOCKED");
  });
});

describe("a process killed while it writes", () => {
  it("keeps every acknowledged batch, and leaves no partial batch", async () => {
    const directory = await scratchDirectory();
    let acknowledged = 0;
    for (const killAfter of [1, 40, 150, 400]) {
      const writer = runNode(`
        import { writeSync } from "node:fs";
        const store = openLevelStore({ directory: ${JSON.stringify(directory)} });
        let { sequence } = await store.open();
        for (;;) {
          const ballot = { epoch: 1, counter: sequence + 1, proposer: "p" };
          const register = { promised: ballot, accepted: ballot, value: Buffer.alloc(20_000, sequence % 251) };
          const registers = [["a " + sequence, register], ["last", register], ["z " + sequence, register]];
          sequence = await store.write({ registers, meta: [], counter: sequence + 1, registersTotal: 2 * sequence + 3 });
          writeSync(1, sequence + "\\n");
        }`);
      const target = acknowledged + killAfter;
      await writer.waitFor(new RegExp(`^(\\d+\\n){${killAfter}}`));
      await writer.kill();
      acknowledged = Number(await lastLineOf(writer));
      expect(acknowledged, writer.stderr()).toBeGreaterThanOrEqual(target);
      await expectAllBatchesIntact(directory, acknowledged);
    }
  });
});

/** Opens a killed writer's store and checks that every batch is complete. */
async function expectAllBatchesIntact(directory: string, acknowledged: number): Promise<void> {
  const store = openLevelStore({ directory });
  const { sequence, registers, counter } = await store.open();
  expect(sequence).toBeGreaterThanOrEqual(acknowledged);
  expect([registers, counter]).toEqual([2 * sequence + 1, sequence]);
  const numbers = Array.from({ length: sequence }, (_, number) => number);
  for (const name of ["a", "z"]) {
    const found = await store.get(numbers.map((number) => `${name} ${number}`));
    expect(found.map((register) => register?.accepted.counter)).toEqual(numbers.map((number) => number + 1));
  }
  expect((await store.get(["last"]))[0]?.accepted.counter).toBe(sequence);
  expect((await store.get([`a ${sequence}`]))[0]).toBeUndefined();
  await store.close();
}
