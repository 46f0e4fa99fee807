import type * as ClientModule from "@quorate/client";
import { withTimeout } from "@quorate/harness/wait";
import { startQuorate } from "../clusters/quorate.ts";
import { startHandlerProcess } from "./handler-process.ts";
import { type ActorSystem, type OnClose, TIMEOUT_MS } from "./system.ts";

/** Starts the application on a build of quorate, with that build's client. */
export async function startQuorateActors(script: string, clientModule: string, onClose: OnClose): Promise<ActorSystem> {
  const cluster = await startQuorate({ members: 3, machine: "actors", script });
  onClose(() => cluster.close());
  const { endpoint } = await cluster.leader();
  const worker = await startHandlerProcess("quorate-worker", [clientModule, endpoint], onClose);
  const { connect } = (await import(clientModule)) as typeof ClientModule;
  const client = connect({ endpoints: [endpoint], timeoutMs: TIMEOUT_MS });
  onClose(() => client.close());
  const resultOf = await watchResults(client);
  return {
    cluster,
    pids: [...cluster.nodes, worker].map(({ pid }) => pid),
    add: async (id) => (await client.machine("counter", id).execute("add")).output,
    send: async (id, to) => (await client.machine("counter", id).execute("send", to)).output,
    read: async (id) => (await client.machine("counter", id).get()).state,
    async runWorkflow(id, value) {
      const [result] = await Promise.all([resultOf(id), client.machine("workflow", id).execute("run", value)]);
      return result;
    },
  };
}

/** Opens one watch on all workflows, which every compared release supports. Returns a function that awaits a result. */
async function watchResults(client: ClientModule.Client): Promise<(id: string) => Promise<number>> {
  const waiters = new Map<string, PromiseWithResolvers<number>>();
  const synced = Promise.withResolvers<void>();
  const dispatch = async (): Promise<void> => {
    for await (const event of client.watch({ machine: "workflow" })) {
      if (event.type === "synced") synced.resolve();
      if (event.type !== "put") continue;
      const { remaining, value } = event.state as { remaining: number; value: number };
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
