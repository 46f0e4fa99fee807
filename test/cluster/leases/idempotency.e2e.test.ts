import { join } from "node:path";
import { connect } from "@quorate/client";
import { hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withCluster, sameUrlFlags } from "../support/cluster-fixture.ts";
import reminder from "./reminder.ts";

it("each operation with an idempotency key is applied exactly once while nodes are killed", async () => {
  const names = ["n1", "n2", "n3"];
  await withCluster({ names, flags: ["--machines", join(import.meta.dirname, "reminder.ts")] }, async (cluster) => {
    const client = connect({ endpoints: cluster.endpoints(), timeoutMs: hangMs });
    let isOver = false;
    const counting = Array.from({ length: 8 }, async (_, worker) => {
      let done = 0;
      for (; !isOver || done <= 3; done++) {
        await client
          .machine(reminder, `w${worker}`)
          .execute("ring", undefined, { idempotencyKey: `${worker}.${done}` });
      }
      return done;
    });
    for (const name of names) {
      await cluster.node(name).kill();
      await cluster.start(name, sameUrlFlags(cluster, name));
    }
    isOver = true;
    const counts = await Promise.all(counting);
    const states = await Promise.all(counts.map((_, worker) => client.machine(reminder, `w${worker}`).get()));
    expect(states.map(({ state }) => state.rings)).toEqual(counts);
    client.close();
  });
});
