import { expect, it, onTestFinished } from "vitest";
import { planAddressUpdate } from "./address-update.ts";
import { changeMembersTo } from "./test-support/cluster.test-support.ts";
import { startVirtualCluster } from "./test-support/virtual-cluster.test-support.ts";

it.each([
  ["to an unused address", "X", {}, "XBC"],
  ["in a swap", "B", { A: "b", C: "c" }, "BAC"],
  ["in a rotation", "B", { C: "b", A: "c" }, "BCA"],
  ["in a rotation whose last member is down", "B", { C: "b" }, "BCA"],
])("plans a move %s", (_, address, occupants, expected) => {
  const members = ["a", "b", "c"].map((store) => ({ store, address: store.toUpperCase() }));
  const planned = planAddressUpdate(members, "a", address, new Map(Object.entries(occupants)));
  expect(planned.map((member) => member.address).join("")).toBe(expected);
});

it.each([
  ["whose address nobody has taken", "memory://b", "memory://x", "MEMBER_UNREACHABLE"],
  ["for a member that has not moved", "memory://c", "memory://b", "MEMBER_EXISTS"],
])("does not move a stopped member %s", async (_, addressOfB, addressOfC, reason) => {
  const cluster = await startVirtualCluster(["a", "b", "c"], 1);
  onTestFinished(() => cluster.close());
  const [a, b, c] = [cluster.node("a"), cluster.node("b"), cluster.node("c")];
  c.crash();
  const target = [a, { node: b.node, address: addressOfB }, { node: c.node, address: addressOfC }];
  await expect(changeMembersTo(a, target)).rejects.toMatchObject({ reason, outcome: "not-applied" });
});
