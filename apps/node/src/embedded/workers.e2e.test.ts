import cluster, { type Worker } from "node:cluster";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, expect, it } from "vitest";

interface WorkerResult {
  readonly url?: string;
  readonly httpUrl?: string;
  readonly reason?: string;
}

let folder: string;
let workers: Worker[];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-workers-"));
  workers = [];
});

afterEach(async () => {
  const ended = workers.map((worker) => once(worker, "exit"));
  for (const { process } of workers) process.kill("SIGKILL");
  await Promise.all(ended);
  rmSync(folder, { recursive: true, force: true });
});

/** Opens a node in a new worker process. */
async function openInWorker(name: string, url: string): Promise<WorkerResult> {
  const worker = cluster.fork({ NAME: name, DIR: join(folder, name), URL: url });
  workers.push(worker);
  const [result] = (await once(worker, "message")) as [WorkerResult];
  return result;
}

it("nodes in node:cluster workers bind their ports exclusively instead of sharing them", async () => {
  const exec = fileURLToPath(new URL("worker.test-support.ts", import.meta.url));
  cluster.setupPrimary({ exec, execArgv: ["--conditions=@quorate/source"] });
  const anywhere = "http://127.0.0.1:0";
  const a = await openInWorker("a", anywhere);
  const b = await openInWorker("b", anywhere);
  expect(new Set([a.url, a.httpUrl, b.url, b.httpUrl]).size).toBe(4);
  expect(await openInWorker("c", a.url ?? "")).toEqual({ reason: "CANNOT_LISTEN" });
});
