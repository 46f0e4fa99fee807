import { expect, it, onTestFinished } from "vitest";
import type { Current } from "../api/change.ts";
import { decodeText, encodeText } from "../encoding/text.ts";
import type { TestNode } from "../test-support/cluster.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

/** Writes keys with a tag, and outputs their previous tags. */
const writeTagged =
  (keys: readonly string[], tag: string | undefined) => (contents: ReadonlyMap<string, Current | undefined>) => ({
    writes: new Map(keys.map((key) => [key, encodeText("value")])),
    tags: tag === undefined ? undefined : new Map(keys.map((key) => [key, tag])),
    output: keys.map((key) => contents.get(key)?.tag),
  });

it("a metadata tag is stored with its payload, visible on every node, and replaced by the next write", async () => {
  const cluster = await startVirtualCluster(["n1", "n2", "n3"], 1);
  onTestFinished(() => cluster.close());
  const [n1, n2, n3] = cluster.nodes as [TestNode, TestNode, TestNode];
  const nextDeadline = () => cluster.now() + 10_000;
  for (const keys of [["a", "b", "c"], ["alone"]]) {
    const none = keys.map(() => undefined);
    await expect(n1.replica.transact(keys, writeTagged(keys, "first"), nextDeadline())).resolves.toEqual(none);
    await expect(n2.replica.transact(keys, writeTagged(keys, "second"), nextDeadline())).resolves.toEqual(
      keys.map(() => "first"),
    );
    await expect(n3.replica.transact(keys, writeTagged(keys, undefined), nextDeadline())).resolves.toEqual(
      keys.map(() => "second"),
    );
    await expect(n1.replica.transact(keys, writeTagged(keys, "third"), nextDeadline())).resolves.toEqual(none);
    await cluster.put(n2, keys[0] ?? "", "plain");
    await expect(n1.replica.transact(keys.slice(0, 1), writeTagged([], "x"), nextDeadline())).resolves.toEqual([]);
    await expect(
      n3.replica.transact(keys.slice(0, 1), writeTagged(keys.slice(0, 1), "x"), nextDeadline()),
    ).resolves.toEqual([undefined]);
  }
});

it("transact reports the new revision and version of the primary key", async () => {
  const cluster = await startVirtualCluster(["n1", "n2", "n3"], 2);
  onTestFinished(() => cluster.close());
  const [n1, n2] = cluster.nodes as [TestNode, TestNode];
  for (const keys of [["b", "a"], ["alone"]]) {
    const reported: unknown[] = [];
    const onPrimary = (primary: { readonly revision: string | undefined; readonly version: number }) =>
      void reported.push(primary);
    await n1.replica.transact(keys, writeTagged(keys, "tag"), cluster.now() + 10_000, { onPrimary });
    const primary = await n2.replica.read(keys.toSorted()[0] as string, cluster.now() + 10_000);
    expect(reported).toEqual([expect.objectContaining({ revision: primary?.revision, version: 1 })]);
  }
});

it("transact reports the revision that it wrote for each key, even if the key was changed since", async () => {
  const cluster = await startVirtualCluster(["n1", "n2", "n3"], 4);
  onTestFinished(() => cluster.close());
  const [n1, n2] = cluster.nodes as [TestNode, TestNode];
  const reported = new Map<string, string | undefined>();
  const onKey = (key: string, result: { readonly revision: string | undefined } | undefined): void => {
    reported.set(key, result?.revision);
  };
  const keys = ["a", "b"];
  await n1.replica.transact(keys, writeTagged(keys, "tag"), cluster.now() + 10_000, { onKey });
  await cluster.remove(n2, "b");
  await cluster.put(n2, "b", "another one");
  await cluster.until("all keys are reported", () => reported.size === 2);
  const [a, b] = await Promise.all(keys.map((key) => n2.replica.read(key, cluster.now() + 10_000)));
  expect(reported.get("a")).toBe(a?.revision);
  expect([b?.version, reported.get("b") === undefined, reported.get("b") === b?.revision]).toEqual([1, false, false]);
});

it("a subscriber to local writes receives the unlocked values of the keys with its prefix, also after a restart", async () => {
  const notifications: (readonly [string, string | undefined])[] = [];
  const stored = (key: string, current: Current | undefined) =>
    void notifications.push([key, current && decodeText(current.payload)]);
  const cluster = await startVirtualCluster(["n1", "n2", "n3"], 3, { attention: { prefix: "heed/", stored } });
  onTestFinished(() => cluster.close());
  const [n1] = cluster.nodes as [TestNode];
  await cluster.put(n1, "heed/a", "1");
  await cluster.put(n1, "other", "2");
  await n1.replica.transact(["heed/a", "heed/b"], writeTagged(["heed/a", "heed/b"], undefined), cluster.now() + 10_000);
  await cluster.until("all stores have them", () => notifications.filter(([, value]) => value === "value").length >= 6);
  expect(notifications.filter(([, value]) => value === "1")).toHaveLength(3);
  expect(new Set(notifications.map(([key]) => key))).toEqual(new Set(["heed/a", "heed/b"]));
  const [one] = cluster.nodes as [TestNode];
  one.crash();
  notifications.length = 0;
  await one.restart();
  await cluster.until("the restarted store is scanned", () => notifications.length >= 2);
  expect(new Set(notifications.map(([key, value]) => `${key} ${value}`))).toEqual(
    new Set(["heed/a value", "heed/b value"]),
  );
});
