import { type ActorOptions, reconfigure } from "./cluster.ts";
import { isBelowServedLevel } from "./invariants/writes-wait-for-level.ts";
import type { SimNode } from "./world/node.ts";

/** The virtual time allowed for bootstrapping a cluster. */
export const bootstrapMsMax = 30_000;

/** Bootstraps the initial cluster according to the plan, and resolves when all its nodes are members. */
export async function bootstrapCluster(options: ActorOptions): Promise<void> {
  const { plan, cluster } = options;
  const nodes = Array.from({ length: plan.nodes }, () => cluster.add());
  const [bootstrapper] = nodes;
  if (bootstrapper === undefined) return;
  while (!nodes.every((node) => node.isUp)) await options.time.sleep(5);
  if (plan.birth === "form-with") return bootstrapFromMemberList(options, bootstrapper, nodes);
  await cluster.call(bootstrapper, (replica) => replica.form());
  if (nodes.length === 1) return;
  // The raise would compete with the change for the next epoch.
  while (!cluster.isRaiseHeld && isBelowServedLevel(options.watch.witness.latest)) await options.time.sleep(5);
  const target = nodes.map((node) => node.targetWith(plan.witness ? nodes.at(-1) : undefined));
  await reconfigure(cluster, bootstrapper, { target });
}

/**
 * If the bootstrapping node crashes after forming the cluster, it resumes by itself. Otherwise the request is repeated.
 */
async function bootstrapFromMemberList(
  options: ActorOptions,
  bootstrapper: SimNode,
  nodes: readonly SimNode[],
): Promise<void> {
  const { plan, cluster, stream, watch, time } = options;
  const initial = { members: nodes.map((node) => node.target), token: `token ${plan.seed}` };
  if (plan.formerDies) {
    time.after(stream.between(1, 60), () => {
      if (isBootstrapped(bootstrapper, nodes)) return;
      watch.reach("a former died before its list was committed");
      watch.fault("former-death", bootstrapper.name);
      cluster.crash(bootstrapper, "while it forms a cluster");
      time.after(stream.between(1, 300), () => cluster.start(bootstrapper));
    });
  }
  while (!isBootstrapped(bootstrapper, nodes)) {
    const stage = bootstrapper.replica?.status().stage.kind;
    if (bootstrapper.isUp && (stage === "blank" || stage === "forming")) {
      // The call fails if the node crashes. The next check shows whether it took effect.
      await cluster.call(bootstrapper, (replica) => replica.formWith(initial)).catch(() => undefined);
    }
    await time.sleep(20);
  }
  watch.reach("an initial list was committed");
}

function isBootstrapped(bootstrapper: SimNode, nodes: readonly SimNode[]): boolean {
  const { configuration, stage } = bootstrapper.replica?.status() ?? {};
  return stage?.kind === "member" && configuration?.kind === "stable" && configuration.members.length === nodes.length;
}
