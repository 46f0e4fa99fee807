import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type handleUnaryCall, type ServerDuplexStream, type ServerWritableStream, status } from "@grpc/grpc-js";
import { createTempDirectory } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { type Language, watchedStates } from "./programs.ts";
import { brokenConnection, nodeError, startScriptedNode } from "./scripted-node.ts";

type Failure = typeof brokenConnection;

/** A handler that fails with each of `failures` in turn, and then succeeds. */
function failing(failures: readonly Failure[], response: object = {}) {
  const calls: { at: number; request: Record<string, unknown>; clusterId: unknown }[] = [];
  const handle: handleUnaryCall<Record<string, unknown>, object> = ({ request, metadata }, reply) => {
    const failure = failures[calls.length];
    calls.push({ at: performance.now(), request, clusterId: metadata.get("quorate-cluster-id")[0] });
    reply(failure ?? null, response);
  };
  return { calls, handle };
}

const noQuorum = (outcome: string) => nodeError(status.UNAVAILABLE, "NO_QUORUM", outcome);
const denied = nodeError(status.PERMISSION_DENIED, "PERMISSION_DENIED", "not-applied");

/** Tests what a plain write does after each kind of error. */
export function testPlainWrites(language: Language): void {
  it("a plain write that was not applied or not sent is retried, and names the cluster", async (context) => {
    const start = await language(context);
    const [first, last] = [failing([noQuorum("not-applied")]), failing([])];
    const urls = [
      await startScriptedNode({ KV: { Put: first.handle } }),
      `http://127.0.0.1:${await freePort()}`,
      await startScriptedNode({ KV: { Put: last.handle } }),
    ];
    expect((await start("client", ["put", "k", "v"], { QUORATE_ENDPOINTS: urls.join() }).waitForExit()).code).toBe(0);
    expect([...first.calls, ...last.calls].map(({ clusterId }) => clusterId)).toEqual(["scripted", "scripted"]);
  });

  it.for([
    ["an unknown outcome", noQuorum("unknown"), true],
    ["a broken connection", brokenConnection, true],
    ["a permanent error", denied, false],
  ] as const)("a plain write is not retried after %s", async ([, failure, isUnknown], context) => {
    const start = await language(context);
    const { calls, handle } = failing([failure]);
    const QUORATE_ENDPOINTS = await startScriptedNode({ KV: { Put: handle } });
    const client = start("client", ["put", "k", "v"], { QUORATE_ENDPOINTS });
    expect((await client.waitForExit()).code).toBe(1);
    expect(calls).toHaveLength(1);
    expect(client.stderr()).toContain(failure.details);
    expect(client.stderr().includes("the outcome is unknown")).toBe(isUnknown);
  });

  it("a write waits for the retry time of an overloaded node", async (context) => {
    const start = await language(context);
    const overloaded = nodeError(status.RESOURCE_EXHAUSTED, "OVERLOADED", "not-applied", { retryAfterMs: "700" });
    const { calls, handle } = failing([overloaded]);
    const QUORATE_ENDPOINTS = await startScriptedNode({ KV: { Put: handle } });
    expect((await start("client", ["put", "k", "v"], { QUORATE_ENDPOINTS }).waitForExit()).code).toBe(0);
    expect((calls[1]?.at ?? 0) - (calls[0]?.at ?? 0)).toBeGreaterThanOrEqual(700);
  });
}

/** Tests the calls that are repeated or resumed after an unknown outcome. */
export function testRepeatedCalls(language: Language): void {
  it("an idempotent write is retried with the same key, and its outcome stays unknown", async (context) => {
    const start = await language(context);
    const { calls, handle } = failing([brokenConnection, noQuorum("unknown"), denied]);
    const succeed = failing([]).handle;
    const QUORATE_ENDPOINTS = await startScriptedNode({
      KV: { Get: succeed, TxnOnce: handle },
      Lease: { Grant: succeed, KeepAlive: succeed, Revoke: succeed },
      Lock: { Acquire: failing([], { acquired: true, fence: 1 }).handle },
    });
    const client = start("client", ["count", "k"], { QUORATE_ENDPOINTS });
    expect((await client.waitForExit()).code).toBe(1);
    const keys = calls.map(({ request }) => request["idempotencyKey"]);
    expect(keys).toEqual([expect.stringMatching(/.{20}/), keys[0], keys[0]]);
    expect(client.stderr()).toMatch(/the outcome is unknown.*PERMISSION_DENIED/);
  });

  it("a watch resumes after the last whole transaction, and shows no partial state", async (context) => {
    const start = await language(context);
    const put = (key: string, position: string, more = false) => ({ key, value: Buffer.from("v"), position, more });
    const draining = { code: status.UNAVAILABLE, reason: "DRAINING" };
    const streams = [
      { events: [put("a", "1"), put("b", "2"), { kind: "SYNCED", position: "3" }, put("c", "4", true)] },
      { events: [put("c", "4", true), { kind: "DELETE", key: "a", position: "5" }], error: draining },
      { events: [{ kind: "RESET", position: "6" }, put("x", "7")] },
      { events: [{ kind: "RESET", position: "8" }, put("d", "9"), { kind: "SYNCED", position: "10" }] },
      { error: { code: status.PERMISSION_DENIED, reason: "PERMISSION_DENIED", message: "denied" } },
    ];
    const positions: string[] = [];
    const Watch = (call: ServerDuplexStream<{ create: { after: string } }, object>) =>
      call.once("data", ({ create }: { create: { after: string } }) => {
        call.write({ watches: [streams[positions.push(create.after) - 1]] });
        call.end();
      });
    const watcher = start("client", ["watch", ""], {
      QUORATE_ENDPOINTS: await startScriptedNode({ Watch: { Watch } }),
    });
    expect((await watcher.waitForExit()).code).toBe(1);
    expect(watcher.stderr()).toContain("denied");
    expect(positions).toEqual(["", "3", "5", "5", "10"]);
    expect(watchedStates(watcher).map((state) => Object.keys(state).join())).toEqual(["a,b", "b,c", "d"]);
  });
}

/** Tests which downloads the controller keeps. */
export function testBackupFiles(language: Language): void {
  it("a backup that breaks off or fails its checksum is taken again, and only once in a period", async (context) => {
    const start = await language(context);
    const [folder, members] = [createTempDirectory("backups").path, join(createTempDirectory("list").path, "members")];
    writeFileSync(members, "");
    const end = { sha256: createHash("sha256").update("whole").digest("hex") };
    let downloads = 0;
    const SaveBackup = (call: ServerWritableStream<object, object>) => {
      call.write({ data: Buffer.from(["a part of the file", "damaged"][downloads++] ?? "whole") });
      if (downloads === 1) call.emit("error", brokenConnection);
      else call.write({ end }, () => call.end());
    };
    const Reconfigure = (call: ServerWritableStream<object, object>) => call.write({ phase: "DONE" }, () => call.end());
    const env = {
      QUORATE_ENDPOINTS: await startScriptedNode({ Cluster: { Reconfigure }, Maintenance: { SaveBackup } }),
    };
    const args = ["--interval", "0.05", "--backups", folder, "--backup-interval", "1e9", members];
    const first = start("controller", args, env);
    const [, path = ""] = await first.waitFor(/^backup: saved (.*)\n/m);
    expect(first.stdout()).toMatch(/failed: .*connection reset\n[^]*failed: .*checksum\n/);
    await first.kill();
    const second = start("controller", args, env);
    await eventually("the next controller to find the file", () => second.stdout().includes(`saved ${path}\n`));
    expect(readdirSync(folder).map((name) => readFileSync(join(folder, name), "utf8"))).toEqual(["whole"]);
    expect([downloads, statSync(path).mode & 0o777]).toEqual([3, 0o600]);
  });
}
