import { type StepName, stepNames } from "@quorate/membership";
import { afterEach, expect, it } from "vitest";
import { type TestNode, agreedMembers, reconfigure } from "../test-support/cluster.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

// Tests that the coordinator of a membership change may crash at any step (R9).

const seed = Number(process.env["SEED"]);
console.info(`killed coordinator tests: SEED=${seed}`);

const keysTotal = 60;
const writesAfter = 20;

/**
 * The steps before anything is chosen, where a crash leaves the members unchanged. After a crash at any other step, the
 * cluster ends up stable two epochs later.
 */
const undecided: readonly StepName[] = ["reconfig-probe", "reconfig-decide-joint"];
/** The steps of a membership change after its new member set has been chosen. */
const decided: readonly StepName[] = ["reconfig-install", "reconfig-adopt-stable", "reconfig-retire", "reconfig-done"];

let cluster: VirtualCluster;
afterEach(() => cluster.close());

it.each(stepNames)(
  "a coordinator crash at %s ends with the old or new members, loses no write, and does not block clients",
  async (step) => {
    const { a, b, c, killed: runUntilCrash } = await startClusterWithCrashAt(step);
    await Promise.all(Array.from({ length: keysTotal }, (_, key) => cluster.put(a, `k${key}`, "v")));
    const writing = startWriting(b);
    const epoch = a.replica.status().configuration?.epoch ?? 0;
    await runUntilCrash();
    const alive = cluster.nodes.filter((node) => node !== c);
    const reachable = step.endsWith("abort") ? alive.filter(({ node }) => !"de".includes(node)) : alive;
    const wanted = undecided.includes(step) ? epoch : epoch + 2;
    await cluster.until("the reachable nodes agree on a stable configuration", () => hasConverged(reachable, wanted));
    cluster.network.filter(undefined);
    await cluster.until("the previously isolated nodes agree too", () => hasConverged(alive, wanted));
    const members = agreedMembers(alive);
    const configuration = members[0]?.replica.status().configuration;
    const names = configuration?.kind === "stable" ? configuration.members.map(({ node }) => node).join("") : "none";
    const possible = undecided.includes(step) || step.endsWith("abort") ? ["abc"] : ["abc", "bcd"];
    expect(decided.includes(step) ? ["bcd"] : possible).toContain(names);
    const enough = writing.acknowledged.size + writesAfter;
    await cluster.until("the next writes", () => writing.acknowledged.size >= enough);
    await writing.stop();
    for (const member of members) {
      for (let key = 0; key < keysTotal; key++) expect(await cluster.get(member, `k${key}`)).toBe("v");
      for (const key of writing.acknowledged) expect(await cluster.get(member, key)).toBe("v");
    }
  },
);

/**
 * Starts members a, b and c, and nodes d and e that wait to join. `runUntilCrash` starts a change and resolves when its
 * coordinator c has crashed at `step`. Normally the change replaces a with d. To reach the abort steps, it also adds e,
 * and d and e are then isolated. To reach the consult step, c is asked to abort a change that b coordinates.
 */
async function startClusterWithCrashAt(step: StepName) {
  cluster = await startVirtualCluster(["a"], seed);
  const a = cluster.node("a");
  const dead = Promise.withResolvers<void>();
  const joint = Promise.withResolvers<void>();
  let isArmed = false;
  const b = await cluster.add("b", async (name) => {
    if (!isArmed || step !== "reconfig-consult" || name !== "reconfig-list") return;
    joint.resolve();
    await cluster.until("the test releases the coordinator", () => !isArmed);
  });
  const c = await cluster.add("c", async (name) => {
    if (!isArmed) return;
    if (step.endsWith("abort") && name === "reconfig-adopt-joint") isolateAddresses("memory://d", "memory://e");
    if (name !== step) return;
    c.crash();
    dead.resolve();
    await new Promise(() => undefined);
  });
  await reconfigure(a, [a, b, c]);
  const [d, e] = [await cluster.add("d"), await cluster.add("e")];
  const runUntilCrash = async (): Promise<void> => {
    isArmed = true;
    const target = step.endsWith("abort") ? [b, c, d, e] : [b, c, d];
    const change = reconfigure(step === "reconfig-consult" ? b : c, target);
    // The test reads the outcome from the members, not from this promise.
    change.catch(() => undefined);
    if (step === "reconfig-consult") {
      await joint.promise;
      c.replica.abort(Number.POSITIVE_INFINITY).catch(() => undefined);
    }
    await dead.promise;
  };
  return { a, b, c, killed: runUntilCrash };
}

function isolateAddresses(...addresses: readonly string[]): void {
  cluster.network.filter((_, from, to) => (addresses.includes(from) || addresses.includes(to) ? "drop" : "deliver"));
}

/**
 * Returns whether the members among these nodes share one stable configuration at `epoch`, and all other nodes are
 * blank or retired.
 */
function hasConverged(nodes: readonly TestNode[], epoch: number): boolean {
  const members = agreedMembers(nodes);
  const others = nodes.filter((node) => !members.includes(node)).map(({ replica }) => replica.status().stage.kind);
  const isWanted = members.length > 1 && members[0]?.replica.status().configuration?.epoch === epoch;
  return isWanted && others.every((stage) => stage === "blank" || stage === "retired");
}

/** Writes a new key every 20 ms until it is stopped; only acknowledged writes count. */
function startWriting(node: TestNode) {
  const acknowledged = new Set<string>();
  let isStopped = false;
  const write = async (): Promise<void> => {
    for (let turn = 0; !isStopped; turn++) {
      const key = `w${turn}`;
      await cluster.put(node, key, "v").then(
        () => acknowledged.add(key),
        () => undefined,
      );
      const nextMs = cluster.now() + 20;
      await cluster.until("the next write", () => isStopped || cluster.now() >= nextMs);
    }
  };
  const writing = write();
  return {
    acknowledged,
    stop: async () => {
      isStopped = true;
      await writing;
    },
  };
}
