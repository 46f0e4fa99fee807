import type { NodeId, Target } from "@quorate/replica";
import type { ActorOptions } from "./cluster.ts";
import type { Stream } from "./random.ts";
import type { SimNode } from "./world/node.ts";

const pollMs = 100;
const formingMsMax = 20_000;

/**
 * Bootstraps the cluster as an operator who gives some nodes a mistyped list, corrects it on the founder and on some of
 * the others, and wipes nodes that have not joined yet. Exactly one cluster must form (R44).
 */
export async function bootstrapWithMistakes(options: ActorOptions): Promise<void> {
  const { plan, cluster, stream, time, watch } = options;
  const nodes = Array.from({ length: plan.nodes }, () => cluster.add());
  const correct = nodes.map(({ target }) => target);
  const lists = new Map(nodes.map((node) => [node, stream.chance(0.6) ? mistype(correct, node, stream) : correct]));
  const stageOf = (node: SimNode) => node.replica?.status().stage.kind;
  const runNode = async (node: SimNode): Promise<void> => {
    for (; stageOf(node) !== "member"; await time.sleep(pollMs)) {
      const initial = { members: lists.get(node) ?? correct, token: `token ${plan.seed}` };
      // The call fails if the node is restarted.
      await cluster
        .call(node, async (replica) =>
          stageOf(node) === "retired" ? replica.reformat() : replica.tryBootstrap(initial),
        )
        .catch(() => undefined);
    }
  };
  const cancelTimeout = time.after(formingMsMax * plan.timeScale, () => {
    const states = nodes.map((node) => `${node.name}: ${node.replica?.status().bootstrapProblem ?? stageOf(node)}`);
    watch.reportViolation("a corrected list forms a cluster", "R44, liveness", states.join("; "));
  });
  const running = nodes.map(runNode);
  const wipe = (node: SimNode): void => {
    // A crash can complete a pending write, which may be the one that joins the cluster.
    if (watch.witness.storeOn(node.disk)?.cluster !== undefined || node.disk.pending.length > 0) return;
    cluster.lose(node, "wiped");
    cluster.start(node);
  };
  let mayWipeFounder = stream.chance(0.5);
  cluster.onSend = ({ messages }) => {
    if (!mayWipeFounder || !messages.some(({ body }) => body.kind === "reserved")) return;
    mayWipeFounder = false;
    time.after(0, () => wipe(cluster.node("n1")));
  };
  for (const node of stream.shuffled(nodes)) {
    await time.sleep(stream.between(1, 600) * plan.timeScale);
    if (stream.chance(0.3)) wipe(node);
    if (lists.get(node) === correct || (node !== nodes[0] && stream.chance(0.5))) continue;
    watch.fault("mistyped-list", node.name);
    lists.set(node, correct);
    cluster.crash(node, "its initial member list is corrected");
    cluster.start(node);
  }
  await Promise.all(running);
  while (!nodes.every(({ isUp }) => isUp)) await time.sleep(pollMs);
  cluster.onSend = undefined;
  cancelTimeout();
}

/** Mistypes the entry of another node, because a node rejects a list without itself. A wrong name can change the founder. */
function mistype(list: readonly Target[], self: SimNode, stream: Stream): readonly Target[] {
  const [wrong, other] = stream.shuffled(list.filter(({ node }) => node !== self.name));
  if (wrong === undefined) return list;
  const rest = list.filter((member) => member !== wrong);
  if (stream.chance(0.5)) return [...rest, { ...wrong, node: stream.pick(["a", "z"]) as NodeId }];
  if (other === undefined || stream.chance(0.5)) return [...rest, { ...wrong, address: "sim://nowhere" }];
  return [
    ...rest.filter((member) => member !== other),
    { ...wrong, address: other.address },
    { ...other, address: wrong.address },
  ];
}
