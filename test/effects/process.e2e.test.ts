import { join } from "node:path";
import { spawnProcess } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { SecureCluster } from "../cluster/witness/secure-cluster.ts";
import { task } from "./task.ts";

const flags = ["--machines", join(import.meta.dirname, "task.ts")];
const hour = { timeoutMs: 3_600_000 };

let fixture: SecureCluster;
let token: string | undefined;

/** Starts a worker process that knows only one node. */
function startWorker(via: string, ttlMs = 10_000) {
  const options = { ...fixture.credentials, token, endpoints: [fixture.url(via)], discovery: false };
  const args = ["--conditions=@quorate/source", join(import.meta.dirname, "program.ts"), JSON.stringify(options)];
  const worker = spawnProcess(process.execPath, [...args, String(ttlMs)], { name: "worker" });
  onTestFinished(async () => void (await worker.kill()));
  return {
    printed: (text: string) => worker.waitFor(new RegExp(text)),
    async stop(): Promise<void> {
      expect(worker.running(), worker.output()).toBe(true);
      expect(await worker.kill("SIGTERM")).toMatchObject({ code: 0 });
      expect(worker.stdout()).toMatch(/closed\n$/);
    },
  };
}

// The tests share one cluster, and run in order.
describe("a worker process with TLS and authentication", () => {
  const start = (id: string, effect: object) => fixture.client(["w1"]).machine("task", id).execute("start", effect);
  const expectState = (id: string, state: readonly string[]) => {
    const instance = fixture.client(["w1"]).machine(task, id);
    return eventually(async () => expect((await instance.get()).state).toEqual(state));
  };

  beforeAll(async () => {
    fixture = await SecureCluster.create();
    await Promise.all([
      fixture.start("n1", "--form", ...flags),
      fixture.start("n2", "--standby", ...flags),
      fixture.start("w1", "--standby", "--role", "witness"),
    ]);
    const members = ["n1", "n2"].map((name) => ({ name, peerUrl: fixture.url(name) }));
    await fixture.client(["n1"]).reconfigure([...members, { name: "w1", peerUrl: fixture.url("w1"), role: "witness" }]);
    await fixture.enableAuthentication("n1");
    const { auth } = fixture.client(["n1"]);
    await auth.change({ addRole: "tasks" });
    await auth.change({
      grant: { role: "tasks", permission: { right: "write", on: "machine/task/", prefix: true } },
    });
    await auth.change({ addUser: "worker" });
    await auth.change({ giveRole: { user: "worker", role: "tasks" } });
    ({ token } = await auth.change({ addToken: "worker" }));
  });
  afterEach(({ task: test }) => {
    if (test.result?.state === "fail") console.error(fixture.cluster.logs());
  });
  afterAll(() => fixture.close());

  it("runs effects through a witness, and exits after the worker is closed although its client is open", async () => {
    const worker = startWorker("w1");
    await start("1", { type: "echo", input: "first", onDone: "forward" });
    await expectState("log", ["first"]);
    await start("2", { type: "wait", ...hour });
    await worker.printed("waiting");
    await worker.stop();
    expect((await fixture.client(["w1"]).pending(task, "2")).effects).toMatchObject([
      { attempt: 0, status: "waiting" },
    ]);
    await start("2", null as never);
  });

  it("delivers a result exactly once even if its handler blocks the event loop beyond the worker's TTL", async () => {
    const worker = startWorker("n1", 2_000);
    await start("3", { type: "block", input: 6_000, onDone: "note", onError: "note" });
    await worker.printed("its event loop was blocked");
    await expectState("3", ["unblocked"]);
    await worker.stop();
    await expectState("3", ["unblocked"]);
  });

  it("continues through the witness after a voter is lost", async () => {
    const worker = startWorker("w1");
    await worker.printed("started");
    await fixture.process("n1").kill();
    await fixture.waitForRoles({ n1: "suspended", n2: "voter", w1: "witness" }, ["n2"]);
    await start("4", { type: "echo", input: "second", onDone: "forward" });
    await expectState("log", ["first", "second"]);
    await worker.stop();
  });

  it("keeps running while its node is down, and still exits after close", async () => {
    const worker = startWorker("n1");
    await worker.printed("no endpoint accepts connections");
    await worker.stop();
  });
});
