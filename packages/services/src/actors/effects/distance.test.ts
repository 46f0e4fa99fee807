import { expect, it, vi } from "vitest";
import { JobCluster } from "./effects.test-support.ts";

it("a claim may take longer among distant voters", async () => {
  const jobs = await JobCluster.start();
  await jobs.startEffects("one", { mail: {} });
  const replica = jobs.nodes.node("a").replica();
  const [change, phaseMs] = [replica.change.bind(replica), 600];
  vi.spyOn(replica.relay, "phaseMs", "get").mockReturnValue(phaseMs);
  // A prepare and an accept, which are repeated after a conflict.
  vi.spyOn(replica, "change").mockImplementation((...call) => jobs.sleep(4 * phaseMs).then(() => change(...call)));
  expect(await jobs.claimOne()).toMatchObject({ id: "one" });
});
