import { expect, it } from "vitest";
import { FakeCluster } from "./fake-cluster.test-support.ts";
import { writeOnce } from "./write-once.ts";

it("writeOnce keeps the first value and returns it to every writer", async () => {
  const cluster = new FakeCluster();
  const registers = ["a", "b", "c"].map((name) => ({ name, register: writeOnce(cluster.client(), "leader") }));
  expect(await registers[0]?.register.read()).toBeUndefined();
  const results = await Promise.all(registers.map(({ name, register }) => register.write(name)));
  expect(new Set(results).size).toBe(1);
  expect(await registers[0]?.register.read()).toBe(results[0]);
  expect(await registers[1]?.register.write("late")).toBe(results[0]);
});

it.each(["lost-before", "lost-after"] as const)(
  "writeOnce resolves with the stored value after a connection failure (%s)",
  async (fault) => {
    const cluster = new FakeCluster();
    let isFirst = true;
    cluster.beforeCall = (call) => {
      if (!isFirst || !call.startsWith("compareAndSet")) return undefined;
      isFirst = false;
      return fault;
    };
    expect(await writeOnce(cluster.client(), "leader").write("a")).toBe("a");
    expect(await writeOnce(cluster.client(), "leader").write("b")).toBe("a");
  },
);

it("writeOnce rejects with outcome unknown if it cannot read back an in-doubt write", async () => {
  const cluster = new FakeCluster();
  cluster.beforeCall = () => "lost-after";
  await expect(writeOnce(cluster.client(), "leader").write("a")).rejects.toMatchObject({ outcome: "unknown" });
});

it("writeOnce returns the same value to the winner and to others if it starts with a byte order mark", async () => {
  const register = writeOnce(new FakeCluster().client(), "leader");
  expect([await register.write("\uFEFFa"), await register.write("b")]).toEqual(["\uFEFFa", "\uFEFFa"]);
});
