import { expect, it } from "vitest";
import { Bank } from "./bank.ts";
import { bootstrapCluster } from "./bootstrap.ts";
import { actorOptionsFor, createRun, reconfigure } from "./cluster.ts";
import { LargeTransactions } from "./large-transactions.ts";
import { checkLiveness } from "./liveness.ts";
import { runPhase } from "./phase.ts";
import { planWith } from "./plan-with.ts";
import { streamOf } from "./random.ts";
import { votersOnlyPlanOf } from "./run-seed.ts";
import { WatchChecker } from "./watch-checker.ts";
import { Workload } from "./workload.ts";

it("stops a removed voter that cannot learn of its removal, so that its watcher moves to a member", async () => {
  const single = { nodes: 1, birth: "form", keys: 1, counters: 0, upgrades: 0, repairMs: 1_000 };
  const run = createRun(planWith(votersOnlyPlanOf(1), single), streamOf(1), { traceEvents: 100_000 });
  const { cluster, time, trace, watch } = run;
  const workload = new Workload(actorOptionsFor(run, "clients"));
  const checker = new WatchChecker({ ...actorOptionsFor(run, "watcher"), workload });
  await runPhase(run, "scenario", 120_000, async () => {
    await bootstrapCluster(run);
    // The watch opens on the only node.
    void checker.run();
    const [first, second, third] = [cluster.node("n1"), cluster.add(), cluster.add()];
    while (!second.isUp || !third.isUp) await time.sleep(5);
    await reconfigure(cluster, first, { target: [first.target, second.target, third.target] });
    cluster.network.isolate([first.address]);
    await reconfigure(cluster, second, { target: [second.target, third.target] });
    await workload.runAndRecord("writer", second, "key-0", { kind: "write", tag: "t1" }, 5_000);
    const clients = { workload, bank: new Bank(run), large: new LargeTransactions(run) };
    await checkLiveness({ ...run, ...clients, watchCheckers: [checker] });
  });
  expect(watch.violation).toBeUndefined();
  expect(trace.events.map(({ detail }) => detail)).toContain("it was removed without learning of it");
});
