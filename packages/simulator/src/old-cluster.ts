import { type Configuration, membersOf, oldestServedLevel } from "@quorate/membership";
import type { ClientOptions } from "./bank.ts";
import { type ActorOptions, reconfigure } from "./cluster.ts";
import { DiskImage } from "./disk-image.ts";
import { waitForStableCluster } from "./liveness.ts";
import type { Plan } from "./plan.ts";
import { ProcessDied, type SimNode } from "./world/node.ts";

/** The longest time for which the restarted nodes serve reads and change their members before they propose the raise. */
const raiseDelayMsMax = 600;

/** Whether the cluster of a plan starts at a format level that it raises by itself (R26). */
export function startsOutdated({ upgrades, firstLevel }: Plan): boolean {
  return upgrades > 0 && firstLevel < oldestServedLevel;
}

/**
 * Turns a new cluster whose raise is held into one that was stopped with data below format level 7, and schedules its
 * restart. It may have replaced a voter before, or have stopped in the joint configuration of that change.
 */
export async function restartAsOldCluster(options: ClientOptions): Promise<void> {
  const { cluster, stream, watch } = options;
  const voters = await waitForStableCluster(options);
  const origin = watch.witness.latest as Configuration;
  const past = stream.pick(["unchanged", "changed", "changed", "joint"] as const);
  if (past !== "unchanged") await replaceVoter(options, origin, voters, past === "joint");
  stopAll(options);
  const current = past === "changed" ? (watch.witness.latest as Configuration) : origin;
  new DiskImage({ ...options, origin, current }).write();
  const members = membersOf(current).map(({ node }) => cluster.node(node));
  if (past === "joint") watch.reach("an old cluster had stopped in a joint configuration");
  else if (members.length >= 3 && stream.chance(0.3)) cluster.lose(stream.pick(members), "wiped");
  scheduleRestart(options);
}

async function replaceVoter(
  options: ActorOptions,
  origin: Configuration,
  voters: readonly SimNode[],
  isInterrupted: boolean,
): Promise<void> {
  const { cluster, stream, time } = options;
  const [leaving, added] = [stream.pick(voters), cluster.add()];
  while (!added.isUp) await time.sleep(5);
  const target = [...membersOf(origin).filter(({ node }) => node !== leaving.name), added.target];
  // At the first of these steps, the joint configuration is chosen but not adopted yet.
  const lastStep = isInterrupted ? stream.pick(["reconfig-adopt-joint", "reconfig-list"]) : undefined;
  cluster.onFailpoint = (name) => name === lastStep && stopAll(options);
  try {
    await reconfigure(cluster, stream.pick(voters), { target });
    await waitForStableCluster(options);
  } catch (error) {
    if (!(error instanceof ProcessDied)) throw error;
  } finally {
    cluster.onFailpoint = undefined;
  }
}

function stopAll({ cluster }: ActorOptions): void {
  for (const node of cluster.nodes) cluster.crash(node, "the cluster is stopped");
}

/** The raise takes only a few round trips, so the random faults seldom hit it. A partition is therefore aimed at it. */
function scheduleRestart({ plan, cluster, stream, time, watch }: ActorOptions): void {
  const after = (msMax: number, act: () => void) => time.after(stream.between(1, msMax) * plan.timeScale, act);
  for (const node of cluster.nodes)
    after(stream.pick([20, 20, 1_000]), () => node.disk.loss === undefined && cluster.start(node));
  after(stream.pick([1, raiseDelayMsMax]), () => {
    cluster.isRaiseHeld = false;
  });
  if (stream.chance(0.5)) return;
  cluster.onRaise = (node) => {
    cluster.onRaise = undefined;
    time.after(stream.between(0, 4 * plan.delayMs), () => {
      watch.fault("isolation", node.name);
      after(800, cluster.network.isolate([node.address]));
    });
  };
}
