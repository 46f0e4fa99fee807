import type { Client } from "@quorate/client";
import { eventually } from "@quorate/harness/wait";
import { audited, invoice, plain } from "../machines/audited.ts";
import type { Cell, Suite } from "../suite.ts";
import { deployWithClients, runForEachIndex } from "./clients.ts";
import { measureClosedLoop } from "./messages.ts";

const callers = 64;
const historyEntries = 20;
const retryingInstances = 10;

/** Compares calls of a machine whose histories are full with calls of the same machine without history. */
export function historySuite(instances: number): Suite<Cell & { readonly instances: number }> {
  const title = `calls with and without ${historyEntries} history entries, ${callers} callers`;
  return {
    cells: [
      { id: "history/spread", title: `${title}, ${instances} instances`, instances },
      { id: "history/hot", title: `${title}, one instance`, instances: 1 },
    ],
    supports: ["quorate"],
    variants: ["history", "none"],
    reusesClusters: true,
    async deploy(context) {
      const { cluster, clients } = await deployWithClients(context, { machine: "audited" });
      const { name } = context.variant === "history" ? audited : plain;
      const add = (client: Client, id: number) => client.machine(name, `${id}`).execute("add", { by: 1 });
      await runForEachIndex(instances, callers, clients, async (client, id) => {
        await client.machine(name, `${id}`).execute("fill", { bytes: 128 });
        await Promise.all(Array.from({ length: historyEntries }, () => add(client, id)));
      });
      if (context.variant === "history") {
        const { length } = (await clients[0].instances.history(name, "0")).entries;
        if (length !== historyEntries) throw new Error(`expected ${historyEntries} history entries, got ${length}`);
      }
      return {
        measure(cell, { measureMs }) {
          const call = (client: Client) => add(client, Math.floor(Math.random() * cell.instances));
          return measureClosedLoop(cluster, clients, call, 1, measureMs);
        },
      };
    },
  };
}

/** Measures how long the slowest node takes to list the few retrying instances among this many. */
export function retryingSuite(instances: number): Suite {
  return {
    cells: [{ id: "instances/retrying", title: `listing ${retryingInstances} retrying instances among ${instances}` }],
    supports: ["quorate"],
    reusesClusters: true,
    timing: () => ({ jitWarmUpMs: 0, slices: 1 }),
    async deploy(context) {
      const { clients } = await deployWithClients(context, { machine: "audited" });
      const handlers = { charge: () => Promise.reject(new Error("the payment service is down")) };
      await using _ = clients[0].work(invoice, handlers, { onError: () => {} });
      await runForEachIndex(instances, callers, clients, async (client, id) => {
        const isStuck = id % (instances / retryingInstances) === 0;
        await client.machine(invoice, `${id}`).execute(isStuck ? "pay" : "open");
        if (isStuck)
          await eventually("a failed attempt", async () => (await client.pending(invoice, `${id}`)).effects[0]?.error);
      });
      return {
        async measure() {
          let listMs = 0;
          for (const client of clients) listMs = Math.max(listMs, await measureListing(client));
          return { metrics: { listMs }, errors: {} };
        },
      };
    },
  };
}

async function measureListing(client: Client): Promise<number> {
  const startedAt = performance.now();
  let count = 0;
  for await (const _ of client.instances.list({ condition: "retrying" })) count++;
  if (count !== retryingInstances) throw new Error(`expected ${retryingInstances} retrying instances, got ${count}`);
  return performance.now() - startedAt;
}
