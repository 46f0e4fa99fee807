import { type StepName, stepNames } from "@quorate/membership";
import { afterEach, expect, it } from "vitest";
import { type TestNode, agreedMembers, reconfigure, testLimits } from "../test-support/cluster.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

// Tests that a change ends with all data on all new members or on all old ones, and that its error names the lost
// member (R31).

const seed = Number(process.env["SEED"]);
console.info(`lost newcomer tests: SEED=${seed}`);

const keysTotal = 120;

/** The new sets of a change from a, b and c: one added, one replaced, and five members. */
const changes = ["a b c d", "a b d", "a b c d e"] as const;

/** The nodes that crash or are isolated when b, the coordinator, reaches a step. They recover after `backMs`. */
interface Outage {
  readonly dead?: string;
  readonly cut?: string;
  readonly backMs: number;
}

const losses: readonly (readonly [what: string, loss: Outage])[] = [
  ["dies", { dead: "d", backMs: 5_000 }],
  ["is isolated", { cut: "d", backMs: 5_000 }],
  ["is briefly isolated", { cut: "d", backMs: 500 }],
  ["crashes together with the coordinator", { dead: "d b", backMs: 5_000 }],
];

/** The steps of a change that is not aborted and, below, those that follow the commit. */
const steps = stepNames.filter((step) => !/consult|done|abort/.test(step));
const decided: readonly StepName[] = ["reconfig-install", "reconfig-adopt-stable", "reconfig-retire"];

let cluster: VirtualCluster;
afterEach(() => cluster.close());

it.each(losses)(
  "a membership change leaves all data on every member if a joining node %s at any step",
  async (_, loss) => {
    const offset = losses.findIndex(([, each]) => each === loss);
    // Every change is tried at the steps that copy data. At the others, the changes take turns.
    const cases = steps.flatMap((step, index) =>
      changes
        .filter((_, at) => /list|copy/.test(step) || at === (index + offset) % changes.length)
        .map((target) => ({ step, target })),
    );
    for (const { step, target } of cases) {
      const { memberNames: currentConfiguration, said } = await changeWithOutage(target, loss, step);
      const isCommitted = loss.backMs < 1_000 || decided.includes(step);
      expect(currentConfiguration, `${step}: ${said}`).toBe(isCommitted ? target : "a b c");
      if (loss.dead !== "d b") expect(said, step).toMatch(isCommitted ? /^done$/ : /d at memory:\/\/d/);
      await cluster.close();
    }
  },
);

it.each([
  ["crash", { dead: "d e f", backMs: 5_000 }],
  ["are isolated", { cut: "d e f", backMs: 5_000 }],
])("writes stall for at most the reconfiguration timeout plus one second if all joining nodes %s", async (_, loss) => {
  cluster = await startVirtualCluster(["a", "b"], seed);
  let back: Promise<void> | undefined;
  const c = await cluster.add("c", async (name) => {
    if (name === "reconfig-adopt-joint") back ??= injectOutage(loss);
  });
  await reconfigure(cluster.node("a"), nodesNamed("a b c"));
  for (const name of "def") await cluster.add(name);
  let [isOver, longestMs] = [false, 0];
  const writers = nodesNamed("a b c").map(async (node) => {
    for (let turn = 0; !isOver; turn++, await cluster.pause(20)) {
      const startedAtMs = cluster.now();
      await cluster.put(node, node.node, `${turn}`);
      expect(await cluster.get(node, node.node)).toBe(`${turn}`);
      longestMs = Math.max(longestMs, cluster.now() - startedAtMs);
    }
  });
  await expect(reconfigure(c, nodesNamed("d e f"))).rejects.toMatchObject({ reason: "RECONFIG_ABORTED" });
  isOver = true;
  await Promise.all([...writers, back]);
  expect(longestMs).toBeGreaterThan(testLimits.change.reachMs / 2);
  expect(longestMs).toBeLessThan(testLimits.change.reachMs + 1_000);
  expect(agreedMembers(nodesNamed("a b c"))).toHaveLength(3);
});

/** Changes the members, and injects an outage at the given step. Resolves once all resulting members have all data. */
async function changeWithOutage(
  target: string,
  loss: Outage,
  step: StepName,
): Promise<{ memberNames: string; said: string }> {
  cluster = await startVirtualCluster(["a"], seed);
  const a = cluster.node("a");
  let back: Promise<unknown> | undefined;
  let isReady = false;
  const b = await cluster.add("b", async (name) => {
    if (isReady && name === step) back ??= injectOutage(loss);
  });
  await reconfigure(a, [a, b, await cluster.add("c")]);
  for (const name of "de") await cluster.add(name);
  await Promise.all(Array.from({ length: keysTotal }, (_, key) => cluster.put(a, `k${key}`, "v")));
  isReady = true;
  const said = await reconfigure(b, nodesNamed(target)).then(() => "done", String);
  await back;
  let memberNames = "";
  await cluster.until(`all members have all data after ${step}: ${said}`, () => {
    const members = agreedMembers(cluster.nodes);
    memberNames = members.map(({ node }) => node).join(" ");
    return members.length > 0 && members.every(({ replica }) => replica.status().registers === keysTotal + 1);
  });
  return { memberNames, said };
}

/** Crashes or isolates the nodes, and resolves when they have recovered. */
async function injectOutage({ dead = "", cut = "", backMs }: Outage): Promise<void> {
  for (const node of nodesNamed(dead)) node.crash();
  const addresses = nodesNamed(cut).map(({ address }) => address);
  cluster.network.filter((_, from, to) => (addresses.includes(from) || addresses.includes(to) ? "drop" : "deliver"));
  const endMs = cluster.now() + backMs;
  await cluster.until("the outage is over", () => cluster.now() >= endMs);
  cluster.network.filter(undefined);
  await Promise.all(nodesNamed(dead).map((node) => node.restart()));
}

function nodesNamed(names: string): readonly TestNode[] {
  return names.split(" ").flatMap((name) => (name === "" ? [] : [cluster.node(name)]));
}
