import { importClient } from "../client-module.ts";
import { startQuorate } from "../clusters/quorate.ts";
import type { OnClose } from "../suite.ts";
import type { System } from "../systems.ts";
import { type ActorSystem, startHandlerProcess, TIMEOUT_MS } from "./system.ts";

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
  return {
    cluster,
    pids: [...cluster.nodes, worker].map(({ pid }) => pid),
    add: async (id) => (await client.machine("counter", id).execute("add")).output,
    send: async (id, to) => (await client.machine("counter", id).execute("send", to)).output,
    read: async (id) => (await client.machine("counter", id).get()).state,
    async runWorkflow(id, value) {
      const workflow = client.machine("workflow", id);
      await workflow.execute("run", value);
      const { state } = await workflow.waitFor((current) => (current as WorkflowState).remaining === 0);
      return (state as WorkflowState).value;
    },
  };
}
