import { OperationError } from "@quorate/replica";
import { type ActorOptions, foundingWaitMsOf } from "./cluster.ts";
import { waitForQuietCluster } from "./liveness.ts";
import type { SimNode } from "./world/node.ts";

const pollMs = 2;
/** Longer than the supervisor takes to restart a node several times. */
const restartsMs = 500;

/**
 * Wipes a member and tells it to create a cluster, like a founder that restarts with its original flags (R56). It must
 * refuse if the other members can reach it. Otherwise it must stop for good once they can. The run ends afterwards.
 */
export async function foundSecondCluster(options: ActorOptions): Promise<void> {
  const { cluster, stream, time, watch } = options;
  const node = stream.pick(await waitForQuietCluster(options));
  const { latest } = watch.witness;
  if (latest?.kind !== "stable" || latest.members.filter(({ store }) => !cluster.isLost(store)).length < 2) return;
  // As over gRPC, the members notice that their connections no longer reach the store, and call it.
  cluster.network.storeOf = (name) => (name === node.name ? null : undefined);
  cluster.lose(node, "wiped");
  node.isStray = true;
  const reconnect = stream.chance(0.5) ? cluster.network.isolate([node.address]) : undefined;
  cluster.start(node);
  while (!node.isUp) await time.sleep(pollMs);
  const hasFormed = await cluster.call(node, (replica) => replica.form()).then(() => true, ignoreClaim);
  if (!hasFormed) return watch.reach("a wiped founder was refused");
  if (reconnect === undefined)
    return report(options, `${node.name} created a cluster although its members were running`);
  reconnect();
  await checkStopsForGood(options, node);
}

async function checkStopsForGood(options: ActorOptions, node: SimNode): Promise<void> {
  const { plan, time, watch } = options;
  const { owner } = node;
  // It needs one call, and then the caller's configuration.
  for (const untilMs = time.nowMs + 2 * foundingWaitMsOf(plan); owner.alive; await time.sleep(pollMs)) {
    if (time.nowMs > untilMs) return report(options, `${node.name} still serves its second cluster`);
  }
  for (const untilMs = time.nowMs + restartsMs; time.nowMs < untilMs; await time.sleep(pollMs)) {
    if (node.isUp) return report(options, `${node.name} serves its second cluster again after a restart`);
  }
  watch.reach("a second cluster was stopped");
}

function ignoreClaim(error: unknown): false {
  if (error instanceof OperationError && "claimedBy" in error.metadata) return false;
  throw error;
}

function report({ watch }: ActorOptions, detail: string): void {
  watch.reportViolation("a lost member serves no second cluster", "R56", detail);
}
