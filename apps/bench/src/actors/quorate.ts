import type { Client } from "@quorate/client";
import { withTimeout } from "@quorate/harness/wait";
import { importClient } from "../client-module.ts";
import { startQuorate } from "../clusters/quorate.ts";
import type { OnClose } from "../suite.ts";
import type { System } from "../systems.ts";
import { startHandlerProcess } from "./handler-process.ts";
import { type ActorSystem, TIMEOUT_MS } from "./system.ts";

type WorkflowState = Readonly<Record<"remaining" | "value", number>>;

/** Starts the application on a build of quorate, with that build's client. */
export async function startQuorateActors(system: System, onClose: OnClose): Promise<ActorSystem> {
  const { clientModule = "@quorate/client" } = system;
  const cluster = await startQuorate(system, { machine: "actors" });
  onClose(() => cluster.close());
  const { endpoint } = await cluster.leader();
  const worker = await startHandlerProcess("quorate-worker", [endpoint, clientModule], onClose);
  const { connect } = await importClient(clientModule);
  const client = connect({ endpoints: [endpoint], timeoutMs: TIMEOUT_MS });
  onClose(() => client.close());
  const resultOf = "waitFor" in client.machine("workflow", "any") ? undefined : await watchResults(client);
  return {
    cluster,
    pids: [...cluster.nodes, worker].map(({ pid }) => pid),
    add: async (id) => (await client.machine("counter", id).execute("add")).output,
    send: async (id, to) => (await client.machine("counter", id).execute("send", to)).output,
    read: async (id) => (await client.machine("counter", id).get()).state,
    async runWorkflow(id, value) {
      const workflow = client.machine("workflow", id);
      if (resultOf !== undefined) return (await Promise.all([resultOf(id), workflow.execute("run", value)]))[0];
      await workflow.execute("run", value);
      const { state } = await workflow.waitFor((current) => (current as WorkflowState).remaining === 0);
      return (state as WorkflowState).value;
    },
  };
}

/** Release 0.3.0 lacks `waitFor`, so this watches all workflows. Returns a function that awaits a result. */
async function watchResults(client: Client): Promise<(id: string) => Promise<number>> {
  const waiters = new Map<string, PromiseWithResolvers<number>>();
  const synced = Promise.withResolvers<void>();
  const dispatch = async (): Promise<void> => {
    for await (const event of client.watch({ machine: "workflow" })) {
      if (event.type === "synced") synced.resolve();
      if (event.type !== "put") continue;
      const { remaining, value } = event.state as WorkflowState;
      if (remaining > 0) continue;
      waiters.get(event.id)?.resolve(value);
      waiters.delete(event.id);
    }
  };
  dispatch().catch((error: unknown) => {
    for (const waiter of [synced, ...waiters.values()]) waiter.reject(error);
  });
  await withTimeout("the watch of the workflows", TIMEOUT_MS, synced.promise);
  return (id) => {
    const waiter = Promise.withResolvers<number>();
    waiters.set(id, waiter);
    return waiter.promise;
  };
}
