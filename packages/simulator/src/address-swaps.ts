import type { Configuration } from "@quorate/membership";
import { findMember } from "@quorate/membership/internal";
import { locateMembers, planAddressUpdate } from "@quorate/replica/internal";
import { type ActorOptions, describeFailure, reconfigure } from "./cluster.ts";
import type { SimNode } from "./world/node.ts";

const convergenceMsMax = 20_000;

/**
 * Restarts two or more members at each other's addresses. Sometimes one of them stays down, and returns later at a new
 * address. The configuration must come to have the address of every running member (R44).
 */
export async function swapAddresses(options: ActorOptions): Promise<void> {
  const { cluster, stream, watch } = options;
  const { latest } = watch.witness;
  if (latest?.kind !== "stable" || latest.members.length < 2) return;
  if (latest.members.some(({ store }) => cluster.isLost(store))) return;
  const members = latest.members.map(({ node }) => cluster.node(node));
  const movers = stream.shuffled(members).slice(0, 2 + stream.below(members.length - 1));
  const addresses = movers.map(({ address }) => address);
  // With a witness, no membership change is possible while a voter is down (W7).
  const canSpareOne = members.length > 2 && latest.members.every(({ role }) => role === undefined);
  const absent = canSpareOne && stream.chance(0.4) ? stream.pick(movers) : undefined;
  cluster.network.storeOf = (name) => watch.witness.storeOn(cluster.node(name).disk)?.id;
  for (const [index, node] of movers.entries()) {
    watch.fault("address-swap", node.name);
    node.staysDown = node === absent;
    cluster.crash(node, "it gets another member's address");
    node.address = addresses.at(index - 1) ?? node.address;
  }
  for (const node of movers) if (node !== absent) cluster.start(node);
  await converge(
    options,
    members.filter((node) => node !== absent),
  );
  if (absent === undefined) return;
  // The restart after an earlier crash may have been due meanwhile.
  if (absent.owner.alive) cluster.crash(absent, "it gets a new address");
  absent.address = `sim://moved-${absent.name}`;
  absent.staysDown = false;
  cluster.start(absent);
  await converge(options, members);
}

async function converge(options: ActorOptions, running: readonly SimNode[]): Promise<void> {
  const { cluster, plan, stream, time, trace, watch } = options;
  const findMisplaced = () =>
    running.filter((node) => !isRemoved(node, watch.witness.latest) && !isRecorded(node, watch.witness.latest));
  const cancelTimeout = time.after(convergenceMsMax * plan.timeScale, () => {
    const names = findMisplaced().map(({ name }) => name);
    watch.reportViolation("addresses converge", "R44, liveness", `the address of ${names.join(", ")} is not recorded`);
  });
  const runNode = async (node: SimNode): Promise<void> => {
    while (findMisplaced().length > 0) {
      await time.sleep(stream.between(50, 500) * plan.timeScale);
      if (isRecorded(node, node.replica?.status().configuration)) continue;
      // An interrupted membership change may have replaced the voters since the swap.
      const voters = cluster.nodes.filter((other) => other !== node && other.isVoter);
      await updateAddress(options, node, voters.length > 0 ? stream.pick(voters) : node).catch((error: unknown) =>
        trace.note("fault", node.name, 0, () => `address update failed: ${describeFailure(error)}`),
      );
    }
  };
  await Promise.all(running.map(runNode));
  cancelTimeout();
}

/** One attempt of a node, which plans the update from the coordinator's member list. */
async function updateAddress({ cluster, plan }: ActorOptions, node: SimNode, coordinator: SimNode): Promise<void> {
  const { address } = node;
  const occupants = await cluster.call(node, (replica, nowMs) =>
    locateMembers(replica, address, nowMs + 2 * plan.roundMs),
  );
  const [store, configuration] = [node.replica?.status().store, coordinator.replica?.status().configuration];
  if (store === undefined || configuration?.kind !== "stable") return;
  const target = planAddressUpdate(configuration.members, store, address, occupants);
  await reconfigure(cluster, coordinator, { target, expectedEpoch: configuration.epoch });
}

/** An address update can complete an earlier removal whose coordinator crashed before any store adopted it. */
function isRemoved({ name }: SimNode, configuration: Configuration | undefined): boolean {
  return configuration?.kind === "stable" && configuration.members.every(({ node }) => node !== name);
}

function isRecorded({ replica, address }: SimNode, configuration: Configuration | undefined): boolean {
  if (replica === undefined || configuration?.kind !== "stable") return false;
  return findMember(configuration, replica.status().store)?.address === address;
}
