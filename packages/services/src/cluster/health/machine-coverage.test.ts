import { defineMachine } from "@quorate/machine";
import { describe, expect, it } from "vitest";
import { inlineMachines } from "../../actors/transitions/inline.ts";
import { instanceRegister } from "../../store/base/instance-register.ts";
import { VirtualCluster } from "../../testing/virtual-cluster.test-support.ts";
import { currentMembership } from "../header.ts";
import { listStoredMachines } from "../stored-machines.ts";
import { canRun } from "./required-machines.ts";

const jobOf = (version: number) =>
  defineMachine({
    name: "job",
    version,
    initial: 0,
    migrate: () => 0,
    transitions: { touch: { apply: (state) => ({ state }) } },
  });

/** Starts the members a, b and c, and the blank node d, each with the given version of the machine or without it. */
async function setUp(versions: Readonly<Record<string, number>>): Promise<VirtualCluster> {
  const optionsOf = (name: string) => ({ machines: inlineMachines(versions[name] ? [jobOf(versions[name])] : []) });
  const cluster = await VirtualCluster.of(["a", "b", "c"], { optionsOf });
  await cluster.start("d");
  return cluster;
}

const membersOf = (cluster: VirtualCluster) => currentMembership(cluster.node("b")).members.map(({ node }) => node);
const replaced = ["a", "b", "d"];

describe("a membership change", () => {
  it.each([
    ["replaces", { c: 1 }, replaced, {}],
    ["removes", { c: 1 }, ["a", "b"], {}],
    ["is coordinated by", { a: 1 }, ["b", "c", "d"], {}],
    ["would replace", { c: 1 }, replaced, { dryRun: true }],
  ])("is rejected before it starts if it %s the last voter with a machine", async (_, versions, target, options) => {
    const cluster = await setUp(versions);
    await expect(cluster.reconfigure("a", target, options)).rejects.toMatchObject({
      reason: "UNSAFE_RECONFIG",
      message: expect.stringContaining("no voter would run state machine job (version 1)"),
    });
    expect(cluster.node("d").replica().status().stage.kind).toBe("blank");
  });

  it("is rejected if only older versions of a machine would remain", async () => {
    const cluster = await setUp({ a: 1, b: 1, c: 2, d: 1 });
    await expect(cluster.reconfigure("a", replaced)).rejects.toThrow("job (version 2)");
  });

  it.each([
    [{ c: 1, d: 1 }, {}],
    [{ c: 1, d: 2 }, {}],
    [{ b: 1, c: 1 }, {}],
    [{ c: 1 }, { allowDegraded: true }],
  ])("replaces c with d, given the versions %j and the options %j", async (versions, options) => {
    const cluster = await setUp(versions);
    await cluster.reconfigure("a", replaced, options);
    expect(membersOf(cluster)).toEqual(replaced);
  });

  it("replaces a dead voter, even if it was the last with a machine", async () => {
    const cluster = await setUp({ c: 1 });
    await cluster.stop("c");
    await cluster.reconfigure("a", replaced);
    expect(membersOf(cluster)).toEqual(replaced);
  });
});

it("deployed code needs a node that allows it, whatever its files have", () => {
  const [loaded, required] = [
    { name: "job", version: 1, fingerprint: "" },
    { name: "job", version: 1, isDeployed: true },
  ];
  expect(canRun({ machines: [], deployment: { hasOwnCode: true, isAllowed: true } }, required)).toBe(true);
  expect(canRun({ machines: [], deployment: { hasOwnCode: true, isAllowed: true, failedHash: "h" } }, required)).toBe(
    false,
  );
  expect(canRun({ machines: [loaded], deployment: { hasOwnCode: true, isAllowed: false } }, required)).toBe(false);
});

it("the stored machines are those with an instance that is not deleted", async () => {
  const cluster = await setUp({});
  // Without c, the tombstones stay.
  await cluster.stop("c");
  const replica = cluster.node("a").replica();
  const write = (key: string) =>
    replica.change(key, () => ({ kind: "write", payload: Uint8Array.of(1), output: 0 }), Infinity);
  const deleted = Array.from({ length: 70 }, (_, id) => instanceRegister("gone", String(id)));
  const live = ["job", "job-2", "job0", "zoo"].flatMap((name) => ["1", "2"].map((id) => instanceRegister(name, id)));
  await Promise.all([...deleted, ...live, "other"].map(write));
  await Promise.all(deleted.map((key) => replica.change(key, () => ({ kind: "delete", output: 0 }), Infinity)));
  expect(await listStoredMachines(replica)).toEqual(["job-2", "job", "job0", "zoo"]);
});
