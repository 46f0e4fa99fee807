import { expect, it } from "vitest";
import { Memory } from "./memory.test-support.ts";
import { writeOnce } from "./write-once.ts";

it("writeOnce keeps the first value and returns it to every writer", async () => {
  const memory = new Memory();
  const registers = ["a", "b", "c"].map((name) => ({ name, register: writeOnce(memory.client(), "leader") }));
  expect(await registers[0]?.register.read()).toBeUndefined();
  const told = await Promise.all(registers.map(({ name, register }) => register.write(name)));
  expect(new Set(told).size).toBe(1);
  expect(await registers[0]?.register.read()).toBe(told[0]);
  expect(await registers[1]?.register.write("late")).toBe(told[0]);
});

it.each(["lost-before", "lost-after"] as const)(
  "writeOnce resolves with the stored value after a connection failure (%s)",
  async (fault) => {
    const memory = new Memory();
    let isFirst = true;
    memory.meddle = (call) => {
      if (!isFirst || !call.startsWith("compareAndSet")) return undefined;
      isFirst = false;
      return fault;
    };
    expect(await writeOnce(memory.client(), "leader").write("a")).toBe("a");
    expect(await writeOnce(memory.client(), "leader").write("b")).toBe("a");
  },
);

it("writeOnce rejects with outcome unknown if it cannot read back an in-doubt write", async () => {
  const memory = new Memory();
  memory.meddle = () => "lost-after";
  await expect(writeOnce(memory.client(), "leader").write("a")).rejects.toMatchObject({ outcome: "unknown" });
});
