import { spawn } from "node:child_process";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { WitnessBed, withinMs } from "../cluster/witness/bed.ts";
import { task } from "./task.ts";

const flags = ["--machines", join(import.meta.dirname, "task.ts")];
const soon = { timeout: withinMs };
const hour = { timeoutMs: 3_600_000 };

let bed: WitnessBed;
let token: string | undefined;

/** Starts a worker process that knows only one node. */
function startWorker(via: string, ttlMs = 10_000) {
  const options = { ...bed.credentials, token, endpoints: [bed.url(via)], discovery: false };
  const args = ["--conditions=@quorate/source", join(import.meta.dirname, "program.ts"), JSON.stringify(options)];
  const child = spawn(process.execPath, [...args, String(ttlMs)], { stdio: ["ignore", "pipe", "inherit"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  let output = "";
  child.stdout.on("data", (chunk: Buffer) => (output += chunk.toString()));
  return {
    printed: (text: string) => expect.poll(() => output, soon).toContain(text),
    async stop(): Promise<void> {
      expect(child.exitCode, output).toBeNull();
      child.kill("SIGTERM");
      await expect.poll(() => [child.exitCode, output.endsWith("closed\n")], { timeout: 15_000 }).toEqual([0, true]);
    },
  };
}

// The tests share one cluster, and run in order.
describe("a worker process with TLS and authentication", { timeout: 3 * withinMs }, () => {
  const start = (id: string, effect: object) => bed.client(["w1"]).machine("task", id).execute("start", effect);
  const stateOf = (id: string) => {
    const instance = bed.client(["w1"]).machine(task, id);
    return expect.poll(async () => (await instance.get()).state, soon);
  };

  beforeAll(async () => {
    bed = await WitnessBed.create();
    await Promise.all([
      bed.start("n1", "--form", ...flags),
      bed.start("n2", "--standby", ...flags),
      bed.start("w1", "--standby", "--role", "witness"),
    ]);
    const members = ["n1", "n2"].map((name) => ({ name, peerUrl: bed.url(name) }));
    await bed.client(["n1"]).reconfigure([...members, { name: "w1", peerUrl: bed.url("w1"), role: "witness" }]);
    await bed.enableAuthentication("n1");
    const { auth } = bed.client(["n1"]);
    await auth.change({ addRole: "tasks" });
    await auth.change({
      grant: { role: "tasks", permission: { right: "write", on: "machine/task/", prefix: true } },
    });
    await auth.change({ addUser: "worker" });
    await auth.change({ giveRole: { user: "worker", role: "tasks" } });
    ({ token } = await auth.change({ addToken: "worker" }));
  }, 3 * withinMs);
  afterEach(({ task: test }) => {
    if (test.result?.state === "fail") console.error(bed.cluster.logs());
  });
  afterAll(() => bed.close());

  it("works through a witness, and exits after close although its client is open", async () => {
    const worker = startWorker("w1");
    await start("1", { type: "echo", input: "first", onDone: "forward" });
    await stateOf("log").toEqual(["first"]);
    await start("2", { type: "wait", ...hour });
    await worker.printed("waiting");
    await worker.stop();
    expect((await bed.client(["w1"]).pending(task, "2")).effects).toMatchObject([{ attempt: 0, status: "waiting" }]);
    await start("2", null as never);
  });

  it("delivers the result of a handler that blocks the event loop beyond the TTL, once", async () => {
    const worker = startWorker("n1", 2_000);
    await start("3", { type: "block", input: 6_000, onDone: "note", onError: "note" });
    await worker.printed("its event loop was blocked");
    await stateOf("3").toEqual(["unblocked"]);
    await worker.stop();
    await stateOf("3").toEqual(["unblocked"]);
  });

  it("continues through the witness after a voter is lost", async () => {
    const worker = startWorker("w1");
    await worker.printed("started");
    await bed.process("n1").kill();
    await bed.untilRoles({ n1: "suspended", n2: "voter", w1: "witness" }, ["n2"]);
    await start("4", { type: "echo", input: "second", onDone: "forward" });
    await stateOf("log").toEqual(["first", "second"]);
    await worker.stop();
  });

  it("keeps running while its node is down, and still exits after close", async () => {
    const worker = startWorker("n1");
    await worker.printed("no endpoint accepts connections");
    await worker.stop();
  });
});
