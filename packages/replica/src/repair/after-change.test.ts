import { expect, it, onTestFinished } from "vitest";
import { reconfigure } from "../test-support/cluster.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { isStoredOn } from "./repair.test-support.ts";

it.each([
  [4, false],
  [1_200, true],
])("R29: after a membership change, a member that lacks %i writes counts as behind: %s", async (count, expected) => {
  const cluster = await startVirtualCluster(["a", "b", "c", "d"], 1);
  onTestFinished(() => cluster.close());
  const [a, b, c] = [cluster.node("a"), cluster.node("b"), cluster.node("c")];
  await cluster.pause(5_000);
  let [isRepairHeld, wasBehind] = [true, false];
  cluster.network.filter(({ messages }, from, to) => {
    wasBehind ||= c.replica.status().standings.some(({ node, isBehind }) => node === "c" && isBehind);
    const isComparing = from === c.address && messages.some(({ body }) => body.kind === "compare");
    const isMissed = to === c.address && messages.some(({ body }) => "key" in body && body.key.startsWith("late/"));
    return isRepairHeld && (isComparing || isMissed) ? "drop" : "deliver";
  });
  await reconfigure(a, [a, b, c]);
  const keys = Array.from({ length: count }, (_, index) => `late/${String(index).padStart(4, "0")}`);
  await Promise.all(keys.map((key) => cluster.put(a, key, "v")));
  expect(await isStoredOn(c, "late/0000")).toBe(false);
  isRepairHeld = false;
  await cluster.until("the repair", () => isStoredOn(c, keys.at(-1) ?? ""));
  await cluster.pause(5_000);
  expect(wasBehind).toBe(expected);
});
