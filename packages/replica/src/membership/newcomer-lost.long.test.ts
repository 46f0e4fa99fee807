import { type StepName, stepNames } from "@quorate/membership";
import { afterEach, expect, it } from "vitest";
import { type TestNode, agreedMembers, reconfigure } from "../test-support/cluster.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

// R31: all new members hold everything, or all old ones do, and the message names who was lost.

const seed = Number(process.env["SEED"]);
console.info(`lost newcomer tests: SEED=${seed}`);

const keysTotal = 120;

/** The new sets of a change from a, b and c: one added, one replaced, and five members. */
const changes = ["a b c d", "a b d", "a b c d e"] as const;

/** The nodes that die or are cut off when b, the coordinator, comes to a step; after `backMs` they are back. */
interface Loss {
  readonly dead?: string;
  readonly cut?: string;
  readonly backMs: number;
}

const losses: readonly (readonly [what: string, loss: Loss])[] = [
  ["dies", { dead: "d", backMs: 5_000 }],
  ["is cut off", { cut: "d", backMs: 5_000 }],
  ["is cut off for a moment", { cut: "d", backMs: 500 }],
  ["dies with the coordinator", { dead: "d b", backMs: 5_000 }],
];

/** The steps of a change that nobody aborts, and those of them after the decision. */
const steps = stepNames.filter((step) => !/consult|done|abort/.test(step));
const decided: readonly StepName[] = ["reconfig-install", "reconfig-adopt-stable", "reconfig-retire"];

let cluster: VirtualCluster;
afterEach(() => cluster.close());

it.each(losses)(
  "a newcomer that %s leaves nobody with a part, whatever the step",
  { timeout: 60_000 },
  async (_, loss) => {
    for (const [index, step] of steps.entries()) {
      const target = changes[(index + losses.findIndex(([, each]) => each === loss)) % changes.length] as string;
      const { inForce, said } = await change(target, loss, step);
      const isMade = loss.backMs < 1_000 || decided.includes(step);
      expect(inForce, `${step}: ${said}`).toBe(isMade ? target : "a b c");
      if (loss.dead !== "d b") expect(said, step).toMatch(isMade ? /^done$/ : /d at memory:\/\/d/);
      await cluster.close();
    }
  },
);

/** Changes the members and loses some at a step. Resolves once those in force hold everything. */
async function change(target: string, loss: Loss, step: StepName): Promise<{ inForce: string; said: string }> {
  cluster = await startVirtualCluster(["a"], seed);
  const a = cluster.node("a");
  let back: Promise<unknown> | undefined;
  let isReady = false;
  const b = await cluster.add("b", async (name) => {
    if (isReady && name === step) back ??= lose(loss);
  });
  await reconfigure(a, [a, b, await cluster.add("c")]);
  for (const name of "de") await cluster.add(name);
  await Promise.all(Array.from({ length: keysTotal }, (_, key) => cluster.put(a, `k${key}`, "v")));
  isReady = true;
  const said = await reconfigure(b, nodesIn(target)).then(() => "done", String);
  await back;
  let inForce = "";
  await cluster.until(`all hold everything after ${step}: ${said}`, () => {
    const members = agreedMembers(cluster.nodes);
    inForce = members.map(({ node }) => node).join(" ");
    return members.length > 0 && members.every(({ replica }) => replica.status().registers === keysTotal + 1);
  });
  return { inForce, said };
}

/** Resolves when those who were lost are back. */
async function lose({ dead = "", cut = "", backMs }: Loss): Promise<void> {
  for (const node of nodesIn(dead)) node.crash();
  const addresses = nodesIn(cut).map(({ address }) => address);
  cluster.network.filter((_, from, to) => (addresses.includes(from) || addresses.includes(to) ? "drop" : "deliver"));
  const endMs = cluster.now() + backMs;
  await cluster.until("they are back", () => cluster.now() >= endMs);
  cluster.network.filter(undefined);
  await Promise.all(nodesIn(dead).map((node) => node.restart()));
}

function nodesIn(names: string): readonly TestNode[] {
  return names.split(" ").flatMap((name) => (name === "" ? [] : [cluster.node(name)]));
}
