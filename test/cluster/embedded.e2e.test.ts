import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { freePort } from "@quorate/harness/ports";
import { withTimeout, eventually } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";

const NAMES = ["a", "b", "c"];
const WORKERS = 4;
/** The number of orders that each worker of a surviving process completes before and after the kill. */
const ORDERS = 25;
const REQUEST_TIMEOUT_MS = 15_000;
const END_MS = 15_000;

const example = join(
  dirname(createRequire(import.meta.url).resolve("@quorate/node/package.json")),
  "examples/orders.ts",
);

interface Service {
  readonly url: string;
  readonly child: ChildProcess;
  /** Resolves when the process has exited and all its output has been read. */
  readonly closed: Promise<unknown>;
  readonly stdout: () => string;
  readonly stderr: () => string;
}

describe("a web service of three processes with embedded nodes", () => {
  it("fails only the requests in flight at a killed process, and loses no order", { timeout: 150_000 }, async () => {
    await withServices(async (services, start) => {
      const [a, b, c] = services as [Service, Service, Service];
      const taken = new Set<string>();
      const survivors = [a, b].flatMap(({ url }) => startWorkers(url, taken));
      const victims = startWorkers(c.url, taken);
      await waitForOrders([...survivors, ...victims], ORDERS);
      const killed = once(c.child, "exit");
      c.child.kill("SIGKILL");
      await killed;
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

  it("exits cleanly on SIGTERM", { timeout: 150_000 }, async () => {
    await withServices(async (services) => {
      for (const { child } of services) child.kill("SIGTERM");
      for (const { child, closed, url, stdout, stderr } of services) {
        await withTimeout(`the end of ${url}`, END_MS, closed);
        expect([child.exitCode, stdout(), stderr()]).toEqual([0, `orders at ${url}\n`, ""]);
      }
    });
  });
});

/** Runs a test with the three processes, and a function that restarts one on its old directory. */
async function withServices(
  body: (services: readonly Service[], start: (name: string) => Promise<Service>) => Promise<void>,
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-orders-"));
  const peers: Record<string, string> = {};
  for (const name of NAMES) peers[name] = `http://127.0.0.1:${await freePort()}`;
  const started: Service[] = [];
  const start = async (name: string): Promise<Service> => {
    const port = await freePort();
    const env = { ...process.env, NAME: name, PORT: `${port}`, DIR: join(folder, name), PEERS: JSON.stringify(peers) };
    const child = spawn(process.execPath, [example], { env, stdio: ["ignore", "pipe", "pipe"] });
    let [stdout, stderr] = ["", ""];
    child.stdout.setEncoding("utf8").on("data", (part: string) => void (stdout += part));
    child.stderr.setEncoding("utf8").on("data", (part: string) => void (stderr += part));
    const closed = once(child, "close");
    const service = { url: `http://127.0.0.1:${port}`, child, closed, stdout: () => stdout, stderr: () => stderr };
    started.push(service);
    await eventually(`the first word of ${name}`, () => stdout.includes("\n") || undefined);
    return service;
  };
  try {
    await body(await Promise.all(NAMES.map(start)), start);
  } catch (error) {
    console.error(started.map(({ url, stderr }) => `${url}:\n${stderr()}`).join("\n"));
    throw error;
  } finally {
    for (const { child } of started) {
      const ended = once(child, "exit");
      if (child.exitCode === null && child.signalCode === null && child.kill("SIGKILL")) await ended;
    }
    rmSync(folder, { recursive: true, force: true });
  }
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
    const response = await fetch(url, { ...sent, signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
    return { status: response.status, text: await response.text() };
  } catch (error) {
    return { status: 0, text: String(error) };
  }
}
