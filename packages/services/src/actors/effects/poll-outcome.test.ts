import { expect, it, vi } from "vitest";
import { ServiceError } from "../../store/base/error.ts";
import { JobCluster } from "./effects.test-support.ts";

it.each(["a", "s"])(
  "R16: a poll through %s that fails after it has claimed an effect has an unknown outcome",
  async (via) => {
    const jobs = await JobCluster.start();
    await jobs.nodes.startStandby("s", "http://a:1");
    await jobs.startEffects("1", { x: {} });
    await jobs.sleep(1_000);
    for (const name of ["a", "b", "c"]) {
      const { workers } = jobs.nodes.node(name).effects;
      vi.spyOn(workers, "collect").mockImplementationOnce(() => {
        throw new ServiceError("OVERLOADED", "injected");
      });
    }
    await expect(jobs.poll(via, { worker: "w" })).rejects.toMatchObject({ reason: "OVERLOADED", outcome: "unknown" });
    expect(await jobs.pendingEffects("1")).toMatchObject([{ claim: expect.any(String) }]);
  },
);
