import { changeMembers, formCluster } from "./membership.ts";
import { Network } from "./network.ts";
import { startNode, update } from "./node.ts";
import type { Proposer } from "./proposer.ts";

const network = new Network(() => Math.random() < 0.1);
const start = (name: string): Proposer => startNode(network, name);
const [a, b, c, d, e] = [start("a"), start("b"), start("c"), start("d"), start("e")];

/** Changes the members, and writes a key in each phase of the change. */
function resize(coordinator: Proposer, nodes: readonly Proposer[]): void {
  const target = nodes.map(({ local }) => local.member);
  const phases = new Set<string>();
  for (const effect of changeMembers(coordinator, target)) {
    if (effect.kind !== "progress" || phases.has(effect.progress.phase)) continue;
    const { phase, epoch } = effect.progress;
    phases.add(phase);
    update(coordinator, "last phase", () => phase);
    console.log(`  ${phase} in epoch ${epoch}`);
  }
}

formCluster(a);
console.log("a -> a b c");
resize(a, [a, b, c]);
update(b, "greeting", () => "hello");

console.log("a b c -> c d e");
resize(c, [c, d, e]);

// Only the two nodes that have just joined remain.
for (const { local } of [a, b, c]) network.disconnect(local.member.store);
for (const key of ["greeting", "last phase"])
  console.log(
    `d reads ${key}:`,
    update(d, key, (value) => value),
  );
