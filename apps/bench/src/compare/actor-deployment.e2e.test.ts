import { expect, it, onTestFinished } from "vitest";
import { deployActors } from "./actor-deployment.ts";
import { resolveSystem } from "./systems.ts";
import { actorWorkloads } from "./workloads.ts";

it("every actor workload runs on this checkout with correct results", async () => {
  const deployment = await deployActors(resolveSystem("current", () => undefined));
  onTestFinished(() => deployment.close());
  for (const workload of actorWorkloads) {
    const { metrics } = await deployment.measure({ ...workload, callers: 4 }, { warmUpMs: 0, measureMs: 100, seed: 1 });
    for (const name of ["perSecond", "rounds"]) expect(metrics[name], `${workload.id} ${name}`).toBeGreaterThan(0);
  }
});
