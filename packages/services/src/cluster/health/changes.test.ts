import type { Configuration, Member } from "@quorate/membership";
import { describe, expect, it } from "vitest";
import { StandbyCluster } from "../../testing/standby-cluster.test-support.ts";
import { checkFullyHealthy, currentHealth } from "./checks.ts";
import { assessMembers } from "./model.ts";
import type { MemberReport } from "./survey.ts";

const membersNamed = (...names: string[]) => names.map((node) => ({ node, store: node, address: node }) as Member);
const all = membersNamed("n1", "n2", "n3", "n4");

/** The members that find themselves unhealthy if `from` gets no response from `to`. All must report the link. */
function findUnhealthy(configuration: object, from: string, to: string): readonly string[] {
  const reportOf = ({ store: observer }: Member): MemberReport => {
    const reached = new Map(all.map(({ store }) => [store, observer !== from || store !== to]));
    return { observer, process: observer, reached, full: [] };
  };
  const isUnhealthy = ({ store }: Member): boolean => {
    const facts = { status: { store }, reports: all.map(reportOf), disconnected: [] };
    const { networkProblems } = assessMembers(configuration as Configuration, facts);
    expect(networkProblems).toMatchObject([{ kind: "partitioned", member: to }]);
    return networkProblems.some(({ unhealthy }) => unhealthy);
  };
  return all.filter(isUnhealthy).map(({ node }) => node);
}

describe("R38: while n4 replaces n3", () => {
  const joint = { kind: "joint", old: membersNamed("n1", "n2", "n3"), new: membersNamed("n1", "n2", "n4") };

  it.each([
    ["n1", "n4"],
    ["n4", "n1"],
    ["n1", "n3"],
    ["n3", "n1"],
  ])("a broken link from %s to %s fails no member that stays", (from, to) => {
    const unhealthy = findUnhealthy(joint, from, to);
    expect(unhealthy).toContain(from === "n1" ? to : from);
    expect(unhealthy.filter((name) => name === "n1" || name === "n2")).toEqual([]);
  });

  it("a broken link between the members that stay fails both", () => {
    expect(findUnhealthy(joint, "n1", "n2")).toEqual(expect.arrayContaining(["n1", "n2"]));
  });
});

it("a standby names a voter that is down until it returns, and stays healthy", async () => {
  const testbed = await StandbyCluster.of(["a", "b", "c"]);
  const standby = await testbed.startStandby("s", "a");
  const problems = () => currentHealth(standby).problems.map(({ message }) => message);
  await testbed.cluster.sleep(3_000);
  expect(problems()).toEqual([]);
  testbed.downLinks.add("s c");
  await testbed.cluster.sleep(8_000);
  expect(problems()).toEqual(["c is unreachable"]);
  await checkFullyHealthy(standby, Infinity);
  testbed.downLinks.clear();
  await testbed.cluster.sleep(8_000);
  expect(problems()).toEqual([]);
});
