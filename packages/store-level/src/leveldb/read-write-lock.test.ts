import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it } from "vitest";
import { ReadWriteLock } from "./read-write-lock.ts";

it("runs adjacent reads together and each write alone, in the order of their arrival", async () => {
  const lock = new ReadWriteLock();
  const running = new Map<string, () => void>();
  for (const name of ["read 1", "read 2", "write 1", "write 2", "read 3", "read 4", "write 3"]) {
    const task = () => new Promise<void>((end) => running.set(name, end));
    void (name.startsWith("read") ? lock.read(task) : lock.write(task));
  }
  const groups: string[] = [];
  for (; running.size > 0; await nextTurn()) {
    groups.push([...running.keys()].join());
    for (const end of running.values()) end();
    running.clear();
  }
  expect(groups).toEqual(["read 1,read 2", "write 1", "write 2", "read 3,read 4", "write 3"]);
});

it("is released by a task that fails", async () => {
  const lock = new ReadWriteLock();
  const results = await Promise.allSettled([lock.write(() => Promise.reject(new Error())), lock.read(async () => 1)]);
  expect(results.map(({ status }) => status)).toEqual(["rejected", "fulfilled"]);
});
