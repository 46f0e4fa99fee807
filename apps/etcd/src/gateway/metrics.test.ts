import { expect, it } from "vitest";
import { TestCluster, put, unreachable } from "./gateways.test-support.ts";

it("counts takeovers and failed writes, but not the history before its start", async () => {
  const cluster = new TestCluster();
  const [a, b] = [await cluster.open("a"), await cluster.open("b")];
  await put(b, "forwarded");
  expect(b.metrics).toMatchObject({ writerChanges: 0, failedCommands: 0 });
  await a.close();
  await put(b, "taken over");
  cluster.failure = () => unreachable;
  await expect(put(b, "lost")).rejects.toThrow("timed out");
  expect(b.metrics).toMatchObject({ writerChanges: 1, failedCommands: 1 });
});
