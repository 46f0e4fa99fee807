import { join } from "node:path";
import { connect } from "@quorate/client";
import { expect, it } from "vitest";
import { withCluster } from "../support/cluster-fixture.ts";
import reminder from "./reminder.ts";

it("each operation with an idempotency key is applied exactly once while nodes are killed", async () => {
  const names = ["n1", "n2", "n3"];
  await withCluster({ names, flags: ["--machines", join(import.meta.dirname, "reminder.ts")] }, async (cluster) => {
    const client = connect({ endpoints: cluster.endpoints(), timeoutMs: 30_000 });
    let isOver = false;
    const counting = Array.from({ length: 8 }, async (_, worker) => {
      let done = 0;
      for (; !isOver; done++) {
        await client
          .machine(reminder, `w${worker}`)
          .execute("ring", undefined, { idempotencyKey: `${worker}.${done}` });
      }
      return done;
    });
    for (const name of names) {
      const { pid, info } = cluster.node(name);
      process.kill(pid as number, "SIGKILL");
      await cluster.start(name, ["--listen-url", info.grpcUrl]);
    }
    isOver = true;
    const counts = await Promise.all(counting);
    const states = await Promise.all(counts.map((_, worker) => client.machine(reminder, `w${worker}`).get()));
    expect(states.map(({ state }) => state.rings)).toEqual(counts);
    expect(Math.min(...counts)).toBeGreaterThan(3);
    client.close();
  });
});
