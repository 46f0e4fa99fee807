import { expect, it, onTestFinished } from "vitest";
import { reconfigure } from "../test-support/cluster.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { isStoredOn } from "./repair.test-support.ts";

it("R54: a repair that a membership change interrupts continues by copying, without rounds", async () => {
  const cluster = await startVirtualCluster(["a", "b", "c"], 1);
  onTestFinished(() => cluster.close());
  const [a, b, c, d] = [cluster.node("a"), cluster.node("b"), cluster.node("c"), await cluster.add("d")];
  cluster.network.filter((_, from, to) => ([from, to].includes(c.address) ? "drop" : "deliver"));
  await cluster.put(a, "k", "v");
  let [isFetching, isChanged, rounds] = [false, false, 0];
  cluster.network.filter(({ messages }, from) => {
    if (from !== c.address) return "deliver";
    rounds += messages.filter(({ body }) => body.kind === "prepare" && body.key === "k").length;
    if (isChanged || !messages.some(({ body }) => body.kind === "fetch")) return "deliver";
    isFetching = true;
    return "drop";
  });
  await cluster.until("a request for the value", () => isFetching);
  await reconfigure(a, [a, b, c, d]);
  isChanged = true;
  await cluster.until("the repair", () => isStoredOn(c, "k"));
  await cluster.pause(10_000);
  expect(rounds).toBe(0);
});
