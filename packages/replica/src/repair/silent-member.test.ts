import { expect, it, onTestFinished } from "vitest";
import { defaultRepairRate } from "../default-limits.ts";
import { type TestNode, testLimits } from "../test-support/cluster.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { isStoredOn } from "./repair.test-support.ts";

/** Starts three nodes, of which c has been restarted without the last key, "z". Each range holds two keys. */
async function startWithLaggingNode(keyCount: number) {
  const limits = { ...testLimits, repair: { ...defaultRepairRate, entriesMax: 2 } };
  const cluster = await startVirtualCluster(["a", "b", "c"], 1, { limits });
  onTestFinished(() => cluster.close());
  const [a, b, c] = [cluster.node("a"), cluster.node("b"), cluster.node("c")];
  for (let index = 0; index < keyCount; index++) await cluster.put(c, `k${index}`, "v");
  cluster.network.filter((_, from, to) => ([from, to].includes(c.address) ? "drop" : "deliver"));
  await cluster.put(a, "z", "v");
  await c.restart();
  return { cluster, a, b, c };
}

function isCaughtUp({ node, replica }: TestNode): boolean {
  return replica.status().standings.find((standing) => standing.node === node)?.isBehind === false;
}

it("R29: a restarted node is repaired by another member if its first choice sends but never answers", async () => {
  const { cluster, b, c } = await startWithLaggingNode(0);
  cluster.network.filter((_, from, to) => (from === c.address && to === b.address ? "drop" : "deliver"));
  await cluster.until("the repair", () => isStoredOn(c, "z"));
  expect(await isStoredOn(c, "z")).toBe(true);
});

it("R29: the background pass goes on beside a member that keeps sending without answering", async () => {
  const { cluster, a, b, c } = await startWithLaggingNode(0);
  cluster.network.filter(({ messages }, from, to) => {
    const isMissed = to === c.address && messages.some(({ body }) => "key" in body && body.key === "later");
    return isMissed || (from === c.address && to === b.address) ? "drop" : "deliver";
  });
  let isOver = false;
  const writing = (async () => {
    for (; !isOver; await cluster.pause(100)) await cluster.put(b, "busy", "v");
  })();
  await cluster.until("the first repair", () => isCaughtUp(c));

  await cluster.put(a, "later", "v");
  await cluster.until("the second repair", () => isStoredOn(c, "later"), 120_000);

  isOver = true;
  await writing;
  expect(await isStoredOn(c, "later")).toBe(true);
});

it("R29: comparing the first keys again does not complete a pass that was interrupted", async () => {
  const { cluster, a, b, c } = await startWithLaggingNode(40);
  let stage: "first range" | "interrupted" | "request received" | "restored" = "first range";
  cluster.network.filter(({ messages }, from, to) => {
    if (![from, to].includes(c.address)) return "deliver";
    if ([from, to].includes(b.address)) return "drop";
    const [first] = messages;
    const range = from === c.address && first?.body.kind === "compare" ? first.body : undefined;
    const isRequestOfA = from === a.address && first?.kind === "question";
    if (stage === "first range" && range?.after !== undefined) {
      stage = "interrupted";
      // The first request from a process makes c compare the keys up to its cursor again.
      void cluster.put(a, "k0", "w");
    } else if (stage === "interrupted" && isRequestOfA) {
      stage = "request received";
      return "deliver";
    } else if (stage === "request received" && range !== undefined && range.after === undefined) stage = "restored";
    return stage === "restored" || (stage === "first range" && !isRequestOfA) ? "deliver" : "drop";
  });

  await cluster.until("c reports that it has caught up", () => isCaughtUp(c));

  expect(stage).toBe("restored");
  expect(await isStoredOn(c, "z")).toBe(true);
});

it("R29: a pass that is repeated does not wait for a silent member before it asks another", async () => {
  const { cluster, a, b, c } = await startWithLaggingNode(0);
  const askedAtMs = new Map([a, b].map(({ address }) => [address, [] as number[]]));
  cluster.network.filter(({ messages }, from, to) => {
    if (from !== c.address) return "deliver";
    if (messages.some(({ body }) => body.kind === "compare")) askedAtMs.get(to)?.push(cluster.now());
    // The copy fails, so the pass is repeated.
    const isCopy = messages.some(({ body }) => body.kind === "fetch" || body.kind === "prepare");
    return isCopy || to === b.address ? "drop" : "deliver";
  });

  await cluster.until("the second pass", () => askedAtMs.get(a.address)?.length === 2, 120_000);

  expect(askedAtMs.get(b.address)).toContain(askedAtMs.get(a.address)?.[1]);
});
