import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { type ManagedProcess, spawnProcess } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually, hangMs } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { withEmptyCluster } from "./support/cluster-fixture.ts";

const NAMES = ["a", "b", "c"];
const WORKERS = 4;
/** The number of orders that each worker of a surviving process completes before and after the kill. */
const ORDERS = 25;

const example = join(
  dirname(createRequire(import.meta.url).resolve("@quorate/node/package.json")),
  "examples/orders.ts",
);

type Service = ManagedProcess & { readonly url: string };

describe("a web service of three processes with embedded nodes", () => {
  it("fails only the requests in flight at a killed process, and loses no order", async () => {
    await withServices(async (services, start) => {
      const [a, b, c] = services as [Service, Service, Service];
      const taken = new Set<string>();
      const survivors = [a, b].flatMap(({ url }) => startWorkers(url, taken));
      const victims = startWorkers(c.url, taken);
      await waitForOrders([...survivors, ...victims], ORDERS);
      await c.kill();
      await waitForOrders(survivors, ORDERS);
      await Promise.all([...survivors, ...victims].map((worker) => worker.stop()));
      expect(failuresOf(survivors)).toEqual([]);
      // Each client of the killed process sends one request at a time and stops at the first failure.
      expect(failuresOf(victims)).toHaveLength(WORKERS);

      const again = await start("c");
      for (const { url } of [a, b, again]) {
        const found = await Promise.all([...taken].map(async (id) => (await request(`${url}/orders/${id}`)).text));
        expect(new Set(found)).toEqual(new Set(['{"items":{"tea":2},"isPaid":true}']));
      }
    });
  });

  it("exits cleanly on SIGTERM", async () => {
    await withServices(async (services) => {
      const exits = await Promise.all(services.map((service) => service.stop()));
      expect(exits.map(({ code }) => code)).toEqual([0, 0, 0]);
      for (const service of services)
        expect([service.stdout(), service.stderr()]).toEqual([`orders at ${service.url}\n`, ""]);
    });
  });
});

/** Runs a test with the three processes, and a function that restarts one on its old directory. */
async function withServices(
  body: (services: readonly Service[], start: (name: string) => Promise<Service>) => Promise<void>,
): Promise<void> {
  const peers: Record<string, string> = {};
  for (const name of NAMES) peers[name] = `http://127.0.0.1:${await freePort()}`;
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    const start = async (name: string): Promise<Service> => {
      const port = await freePort();
      const env = { NAME: name, PORT: `${port}`, DIR: join(cluster.directory, name), PEERS: JSON.stringify(peers) };
      const service = cluster.adopt(spawnProcess(process.execPath, [example], { name, env }));
      await service.waitFor(/orders at .*\n/);
      return { ...service, url: `http://127.0.0.1:${port}` };
    };
    await body(await Promise.all(NAMES.map(start)), start);
  });
}

interface Worker {
  readonly orders: () => number;
  /** The failed request, if any. */
  readonly failures: () => readonly string[];
  /** Stops after the current order. */
  stop(): Promise<void>;
}

/** Starts the clients of one process. Each fills and pays orders sequentially until a request fails. */
function startWorkers(url: string, taken: Set<string>): readonly Worker[] {
  return Array.from({ length: WORKERS }, (_, index) => {
    let [orders, isStopped] = [0, false];
    const failures: string[] = [];
    const run = async (): Promise<void> => {
      for (; !isStopped; orders++) {
        const id = `${new URL(url).port}-${index}-${orders}`;
        for (const [transition, body] of [["set", '{"item":"tea","count":2}'] as const, ["pay"] as const]) {
          const { status, text } = await request(`${url}/orders/${id}/${transition}`, body ?? "");
          if (status === 200) continue;
          failures.push(`${id}, ${transition}: ${status} ${text}`);
          return;
        }
        taken.add(id);
      }
    };
    const running = run();
    const stop = (): Promise<void> => {
      isStopped = true;
      return running;
    };
    return { orders: () => orders, failures: () => failures, stop };
  });
}

async function waitForOrders(all: readonly Worker[], count: number): Promise<void> {
  const enough = all.map((worker) => worker.orders() + count);
  const haveEnoughOrders = () => all.every((worker, index) => worker.orders() >= (enough[index] ?? 0));
  const failed = await eventually(`${count} more orders of each client`, () => {
    const failures = failuresOf(all);
    return failures.length > 0 || haveEnoughOrders() ? failures : undefined;
  });
  expect(failed).toEqual([]);
}

function failuresOf(all: readonly Worker[]): readonly string[] {
  return all.flatMap((worker) => worker.failures());
}

/** Sends one request. The status is 0 if there was no response. */
async function request(url: string, body?: string): Promise<{ readonly status: number; readonly text: string }> {
  const sent = body === undefined ? {} : { method: "POST", body };
  try {
    const response = await fetch(url, { ...sent, signal: AbortSignal.timeout(hangMs) });
    return { status: response.status, text: await response.text() };
  } catch (error) {
    return { status: 0, text: String(error) };
  }
}
