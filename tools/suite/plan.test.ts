import { expect, it } from "vitest";
import { gateFiles, planSuite, selectShards } from "./plan.ts";
import { findTestFiles } from "./tiers.ts";

const groupsOf = (files: readonly string[]) => [...planSuite("gate", files), ...planSuite("full", files)];

it("every test file belongs to exactly one group, and no group is empty", () => {
  const files = findTestFiles();
  const groups = groupsOf(files);
  expect(groups.flatMap((group) => group.files).toSorted()).toEqual(files);
  expect(groups.filter((group) => group.files.length === 0)).toEqual([]);
});

it.each([
  ["packages/new/src/a.test.ts", "gate memory"],
  ["test/cluster/a.io.test.ts", "gate io"],
  ["packages/new/src/a.timing.io.test.ts", "full timing-node"],
  ["test/cluster/a.timing.e2e.test.ts", "full timing-cluster"],
  ["test/new/a.e2e.test.ts", "full packages"],
])("a new file %s runs in: %s", (file, expected) => {
  const group = groupsOf([file]).find(({ files }) => files.length > 0);
  expect(`${group?.suite} ${group?.name}`).toBe(expected);
});

it("the gate covers the installed program, released data, an upgrade and crash recovery", () => {
  const names = ["features", "server-bundle", "released/data", "released/rolling", "cluster/crash"];
  expect(gateFiles()).toEqual(expect.arrayContaining(names.map((name) => `test/${name}.e2e.test.ts`)));
});

it("shards are selected by name or area, and an unknown name is rejected", () => {
  const shards = planSuite("full", []);
  const select = (...names: string[]) => selectShards(shards, names).map(({ name }) => name);
  expect(select("seeds", "etcd", "seeds-clients")).toEqual(["etcd", "seeds-replica", "seeds-clients"]);
  expect(select()).toHaveLength(shards.length);
  expect(() => select("etcd", "seed")).toThrow('got "seed"');
});
