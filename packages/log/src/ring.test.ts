import { expect, it } from "vitest";
import { FakeCluster } from "./fake-cluster.test-support.ts";
import { openRing } from "./ring.ts";

const [first, second] = [Buffer.from("first"), Buffer.from("second")];

function setUp() {
  const cluster = new FakeCluster();
  return { cluster, a: openRing(cluster.client(), "ring/", 2), b: openRing(cluster.client(), "ring/", 2) };
}

it("a position keeps the first value written to it", async () => {
  const { a, b } = setUp();
  await b.reserve(1);
  expect(await a.read(1)).toBeUndefined();
  expect(await Promise.all([a.write(1, first), b.write(1, second)])).toEqual([first, first]);
  await b.reserve(1);
  expect(await a.write(1, second)).toEqual(first);
});

it("writing a reserved position takes one call", async () => {
  const { cluster, a } = setUp();
  await a.reserve(1);
  cluster.calls.length = 0;
  await a.write(1, first);
  expect(cluster.calls).toEqual(["compareAndSet ring/1"]);
});

it("a stalled writer cannot write a discarded position", async () => {
  const { cluster, a, b } = setUp();
  await b.reserve(1);
  for (let position = 1; position <= 4; position++) await a.write(position, first);
  await a.reserve(5);
  await expect(b.write(1, second)).rejects.toMatchObject({ reason: "LOG_TRIMMED", outcome: "not-applied" });
  await expect(b.read(3)).rejects.toMatchObject({ reason: "LOG_TRIMMED" });
  expect([await b.read(4), await b.read(5), cluster.entries.size]).toEqual([first, undefined, 2]);
});

it("repeating a write resolves its unknown outcome", async () => {
  const { cluster, a } = setUp();
  await a.reserve(1);
  cluster.beforeCall = () => "lost-after";
  await expect(a.write(1, first)).rejects.toMatchObject({ outcome: "unknown" });
  cluster.beforeCall = () => undefined;
  expect(await a.write(1, second)).toEqual(first);
});

it("rejects another size, an invalid position and a deleted register", async () => {
  const { cluster, a } = setUp();
  await a.write(1, first);
  await expect(openRing(cluster.client(), "ring/", 3).read(1)).rejects.toThrow("ring of size 3");
  await expect(a.read(0)).rejects.toMatchObject({ reason: "INVALID_ARGUMENT" });
  cluster.entries.clear();
  await expect(a.write(3, second)).rejects.toMatchObject({ reason: "CORRUPT" });
});
