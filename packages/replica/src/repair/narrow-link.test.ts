import { mapConcurrently } from "@quorate/primitives";
import { expect, it, onTestFinished } from "vitest";
import { defaultReplicaLimits } from "../default-limits.ts";
import { Links } from "../test-support/links.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { isStoredOn } from "./repair.test-support.ts";

it.each([
  { mbits: 8, valueBytes: 1_000_000, count: 4 },
  { mbits: 1, valueBytes: 100_000, count: 10 },
])("R54: a restarted node is repaired at $mbits Mbit/s with values of $valueBytes bytes", async (link) => {
  const { mbits, valueBytes, count } = link;
  const links = new Links();
  const options = { limits: defaultReplicaLimits, transport: links.transport };
  const cluster = await startVirtualCluster(["a", "b", "c"], 1, options);
  onTestFinished(() => cluster.close());
  const [a, c] = [cluster.node("a"), cluster.node("c")];
  const keys = Array.from({ length: count }, (_, index) => `k${index}`);
  cluster.network.filter((_, from, to) => ([from, to].includes(c.address) ? "drop" : "deliver"));
  for (const key of keys) await cluster.put(a, key, "v".repeat(valueBytes));
  await c.restart();
  Object.assign(links, { bytesPerMs: 125 * mbits, roundTripMs: 20, sentBytes: 0 });
  cluster.network.filter(undefined);

  for (const key of keys) await cluster.until(`the repair of ${key}`, () => isStoredOn(c, key));

  expect(Math.round(links.sentBytes / valueBytes)).toBe(count);
});

it.each([
  ["abc", 1],
  ["abc", 20],
  ["abcde", 1],
  ["abcde", 20],
])("M13: repair among %s sends large new values once, if %d were written at a time", async (letters, concurrency) => {
  const names = letters.split("");
  const links = new Links();
  const cluster = await startVirtualCluster(names, 1, { limits: defaultReplicaLimits, transport: links.transport });
  onTestFinished(() => cluster.close());
  const [a, c] = [cluster.node("a"), cluster.node("c")];
  const [keys, value] = [Array.from({ length: 20 }, (_, index) => `k${index}`), "v".repeat(1_000_000)];
  await cluster.put(c, "before", "v");
  c.crash();
  await mapConcurrently(keys, concurrency, (key) => cluster.put(a, key, value));
  await c.restart();
  Object.assign(links, { bytesPerMs: 12_500, roundTripMs: 20, sentBytes: 0 });

  for (const key of keys) await cluster.until(`the repair of ${key}`, () => isStoredOn(c, key));

  expect(links.sentBytes / (keys.length * value.length)).toBeLessThan(1.1);
});

it("M13: with a second voter down, repair needs rounds only for the first large new values", async () => {
  const links = new Links();
  const options = { limits: defaultReplicaLimits, transport: links.transport };
  const cluster = await startVirtualCluster(["a", "b", "c"], 1, options);
  onTestFinished(() => cluster.close());
  const [a, c] = [cluster.node("a"), cluster.node("c")];
  const [keys, value] = [Array.from({ length: 20 }, (_, index) => `k${index}`), "v".repeat(200_000)];
  await cluster.put(c, "before", "v");
  c.crash();
  for (const key of keys) await cluster.put(a, key, value);
  await c.restart();
  // A restarted voter does not vote until the others have confirmed that its disk is current (R19).
  await cluster.pause(100);
  cluster.node("b").crash();
  Object.assign(links, { bytesPerMs: 12_500, roundTripMs: 20, sentBytes: 0, down: "b" });

  for (const key of keys) await cluster.until(`the repair of ${key}`, () => isStoredOn(c, key));

  expect(links.sentBytes / (keys.length * value.length)).toBeLessThan(1.3);
});
