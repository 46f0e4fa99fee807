import { join } from "node:path";
import { connect } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withCluster } from "../support/cluster-fixture.ts";
import { donutMachine, todos, todosMachine } from "./borrowed.ts";

it("XState machines and Redux reducers run on three nodes, survive kill -9, and fire their delayed transitions", async () => {
  const names = ["n1", "n2", "n3"];
  await withCluster({ names, flags: ["--machines", join(import.meta.dirname, "borrowed.ts")] }, async (cluster) => {
    const client = connect({ endpoints: cluster.endpoints("n1"), timeoutMs: hangMs });
    const made = client.machine(donutMachine, "d1");
    const list = client.machine(todosMachine, "mine");
    await list.execute("dispatch", todos.actions.todoAdded({ id: 1, text: "fry donuts" }));
    expect((await made.execute("send", { type: "NEXT" })).output).toMatchObject({ value: "directions", actions: [] });
    const { pid, info } = cluster.node("n1");
    process.kill(pid as number, "SIGKILL");
    // The request may be in flight to the node that was just killed, so it needs an idempotency key.
    const { output } = await list.execute("dispatch", todos.actions.todoToggled(1), { idempotencyKey: "toggle-1" });
    expect(output).toEqual([{ id: 1, text: "fry donuts", completed: true }]);
    const eaten = await eventually("both delays", async () => {
      const { state } = await made.get();
      return state.status === "done" ? state : undefined;
    });
    expect(eaten).toMatchObject({ value: "eat", context: { tasted: 1 } });
    await cluster.start("n1", ["--listen-url", info.grpcUrl]);
    client.close();
  });
});
