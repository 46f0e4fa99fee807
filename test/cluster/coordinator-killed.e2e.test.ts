import { type Client, connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { withTimeout, eventually } from "@quorate/harness/wait";
import { type ChangeProgressReceived, services } from "@quorate/protos";
import { mapConcurrently } from "@quorate/primitives";
import { describe, expect, it } from "vitest";
import { withEmptyCluster } from "./support/cluster-fixture.ts";
import {
  createClientWriter,
  roundRobin,
  Ledger,
  withDelay,
  createGrpcReader,
  readBack,
  startWriter,
} from "./support/load.ts";
import { type RawNode, connectRawNode, fetchView } from "./support/raw.ts";

/** Enough keys that copying them takes longer than stopping a process. */
const KEYS = 200;
const KEYS_WRITTEN = 20;
const RECONFIG_TIMEOUT_MS = 3_000;
const STEP_MS = 20_000;
const SEED_MS = 30_000;

/** How the coordinator reaches the step at which it is killed. */
type Scenario =
  /** The coordinator replaces n1 with n4. */
  | "replace"
  /**
   * The coordinator replaces n1 with n4 and adds n5. Both new nodes stop responding right after they have been probed.
   */
  | "replace by silent nodes"
  /** The coordinator is asked to abort another node's membership change, which hangs. */
  | "abort another's";

// @quorate/replica has a test that kills the coordinator at every step, in virtual time.
const cases: readonly (readonly [step: string, path: Scenario])[] = [
  ["reconfig-decide-joint", "replace"],
  ["reconfig-copy", "replace"],
  ["reconfig-adopt-stable", "replace"],
  ["reconfig-decide-abort", "replace by silent nodes"],
  ["reconfig-consult", "abort another's"],
];

/**
 * The failpoint before the joint configuration is chosen, where a kill leaves the configuration unchanged. After a kill
 * at any other failpoint, the epoch advances by two.
 */
const undecided = "reconfig-decide-joint";
const oldMembers = "n1,n2,n3";
const newMembers = "n2,n3,n4";

describe("when the coordinator of a membership change is killed", () => {
  it.concurrent.each(cases)("at %s, the other members finish or abort the change", async (step, scenario) => {
    const flags = scenario === "replace by silent nodes" ? ["--reconfig-timeout", `${RECONFIG_TIMEOUT_MS}ms`] : [];
    await withEmptyCluster({ flags }, async (cluster) => {
      await startNodes(cluster, step, scenario);
      const ledger = new Ledger();
      const client = connect({ endpoints: cluster.endpoints("n2") });
      await seedKeys(client, ledger);
      const writer = startWriter(
        "a client",
        roundRobin(ledger.keys().slice(0, KEYS_WRITTEN)),
        ledger,
        withDelay(createClientWriter(client)),
      );
      try {
        const { epoch } = await fetchView(cluster.node("n2").info.grpcUrl);
        await driveToFailpoint(cluster, scenario);
        const seconds = await waitForConvergence(cluster, scenario, step === undecided ? epoch : epoch + 2);
        const enough = writer.acknowledged() + KEYS_WRITTEN;
        await eventually("the next writes", () => writer.acknowledged() >= enough || undefined);
        const { members: names } = await fetchView(cluster.node("n2").info.grpcUrl);
        const { longestPauseMs } = await writer.stop();
        const pause = `longest pause of a writer ${(longestPauseMs / 1_000).toFixed(1)} s`;
        console.log(`${step}: ${names.join()} in force after ${seconds} s, ${pause}`);
      } finally {
        await writer.stop();
        client.close();
      }
      await checkThroughEachMember(cluster, ledger);
    });
  });
});

/** Starts the members n1, n2 and n3 and the joining nodes. n3 is killed when it reaches the failpoint `step`. */
async function startNodes(cluster: Cluster, step: string, scenario: Scenario): Promise<void> {
  const hangs = scenario === "abort another's" ? failpointEnv("reconfig-list=sleep:60000") : {};
  await Promise.all([
    cluster.form({ name: "n1" }, { name: "n2", env: hangs }, { name: "n3", env: failpointEnv(`${step}=exit`) }),
    cluster.start("n4", ["--standby"]),
    ...(scenario === "replace by silent nodes" ? [cluster.start("n5", ["--standby"])] : []),
  ]);
}

function failpointEnv(setting: string): Readonly<Record<string, string>> {
  return { QUORATE_UNSAFE_FAILPOINTS: "1", QUORATE_FAILPOINT: setting };
}

async function seedKeys(client: Client, ledger: Ledger): Promise<void> {
  const keys = Array.from({ length: KEYS }, (_, index) => `key/${index}`);
  await mapConcurrently(keys, KEYS, async (key) => {
    await client.put(key, "first", { timeoutMs: SEED_MS });
    ledger.acknowledge(key, "first");
  });
}

/** Starts a membership change that makes n3 reach the failpoint at which it is killed. */
async function driveToFailpoint(cluster: Cluster, scenario: Scenario): Promise<void> {
  const coordinator = connectRawNode(cluster.node("n3").info.grpcUrl);
  const other = connectRawNode(cluster.node("n2").info.grpcUrl);
  try {
    if (scenario === "abort another's") {
      void reconfigure(other, cluster, ["n2", "n3", "n4"], () => undefined);
      const isJoint = async () => (await fetchView(cluster.node("n3").info.grpcUrl)).joint || undefined;
      await eventually("the joint configuration", isJoint);
      void coordinator.call(services.Cluster.Abort, {});
    } else if (scenario === "replace by silent nodes") {
      const newcomers = ["n4", "n5"].map((name) => cluster.node(name));
      void reconfigure(coordinator, cluster, ["n2", "n3", "n4", "n5"], ({ phase }) => {
        if (phase === "JOINT") for (const node of newcomers) node.pause();
      });
    } else {
      void reconfigure(coordinator, cluster, ["n2", "n3", "n4"], () => undefined);
    }
    const exit = await withTimeout("the coordinator to reach its step", STEP_MS, cluster.node("n3").exited);
    expect(exit.signal).toBe("SIGKILL");
  } finally {
    coordinator.close();
    other.close();
  }
}

function reconfigure(
  node: RawNode,
  cluster: Cluster,
  names: readonly string[],
  onProgress: (progress: ChangeProgressReceived) => void,
): Promise<unknown> {
  const wanted = names.map((name) => ({ name, peerUrl: cluster.node(name).info.grpcUrl }));
  return node.stream(services.Cluster.Reconfigure, { members: wanted }, onProgress);
}

/**
 * Waits until all running nodes agree, then resumes the paused nodes. Resolves with the seconds until the agreement.
 */
async function waitForConvergence(cluster: Cluster, scenario: Scenario, epoch: number): Promise<string> {
  const startedAt = performance.now();
  const silent = scenario === "replace by silent nodes" ? ["n4", "n5"] : [];
  await eventually("one stable configuration", () => haveConverged(cluster, silent, epoch));
  const seconds = ((performance.now() - startedAt) / 1_000).toFixed(1);
  for (const name of silent) cluster.node(name).resume();
  await eventually("agreement with those who were silent", () => haveConverged(cluster, [], epoch));
  return seconds;
}

/** Whether all running members have the same stable configuration, and all other nodes are blank or have exited. */
async function haveConverged(cluster: Cluster, silent: readonly string[], wanted: number): Promise<true | undefined> {
  const nodes = cluster.runningNodes().filter(({ name }) => !silent.includes(name));
  const views = await Promise.all(nodes.map(async ({ name, info }) => ({ name, ...(await fetchView(info.grpcUrl)) })));
  const sets = new Set(views.filter(({ epoch }) => epoch === wanted).map(({ members }) => members.join()));
  const [currentMembers = ""] = sets;
  const isAsExpected = ({ name, joint, epoch, stage }: (typeof views)[number]): boolean =>
    currentMembers.split(",").includes(name) ? !joint && epoch === wanted : stage === "blank";
  if (sets.size !== 1 || !views.every(isAsExpected)) throw new Error(JSON.stringify(views));
  expect([oldMembers, newMembers]).toContain(currentMembers);
  return true;
}

/** Reads back every key through every running member. */
async function checkThroughEachMember(cluster: Cluster, ledger: Ledger): Promise<void> {
  for (const { info } of cluster.runningNodes()) {
    const node = connectRawNode(info.grpcUrl);
    try {
      if ((await fetchView(info.grpcUrl)).stage !== "member") continue;
      expect(await readBack(createGrpcReader(node), ledger, ledger.keys())).toEqual([]);
    } finally {
      node.close();
    }
  }
}
