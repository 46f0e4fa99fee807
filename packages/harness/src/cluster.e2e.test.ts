import { existsSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { createCluster } from "./cluster.ts";
import { DeadlineError, withTimeout } from "./wait.ts";
import { spawnNode, startNode } from "./node-process.ts";

// The tests start real processes, and the machine may be busy.
const SLOW = { timeout: 60_000 };

describe("process cluster harness", () => {
  it("stops every process and removes its directory on close, even if a node is paused", SLOW, async () => {
    const cluster = await createCluster({ flags: [] });
    const node = await cluster.start("n1", ["--form"]);
    expect(cluster.endpoints()).toEqual([node.info.grpcUrl]);
    expect(existsSync(node.directory)).toBe(true);
    node.pause();
    await cluster.close();
    expect(node.running()).toBe(false);
    expect((await node.exited).code).toBe(0);
    expect(existsSync(cluster.directory)).toBe(false);
    await expect(cluster.start("n2", ["--form"])).rejects.toThrow("the cluster is closed");
  });

  it("reports the exit status of a killed node and no longer lists it as running", SLOW, async () => {
    const cluster = await createCluster({ flags: [] });
    try {
      const node = await cluster.start("n1", ["--form"]);
      expect(await node.kill()).toEqual({ code: null, signal: "SIGKILL" });
      expect(cluster.runningNodes()).toEqual([]);
      expect(cluster.node("n1")).toBe(node);
      const again = await cluster.start("n1", []);
      expect(again.info.storeId).toBe(node.info.storeId);
      expect(cluster.node("n1")).toBe(again);
    } finally {
      await cluster.close();
    }
  });

  it("includes the node's log in the error if the node fails to start", SLOW, async () => {
    const directory = await mkdtemp(join(tmpdir(), "quorate-harness-"));
    try {
      const options = { name: "n1", directory: join(directory, "n1"), flags: [] };
      await expect(startNode(options)).rejects.toThrow(/n1 exited before it was ready \(exit code 64\)[^]*--form/);
      const spawned = spawnNode({ ...options, flags: ["--no-such-flag"] });
      expect(await withTimeout("the node to end", 30_000, spawned.exited)).toEqual({ code: 64, signal: null });
      expect(spawned.logs().join("\n")).toContain("--no-such-flag");
    } finally {
      await rm(directory, { recursive: true });
    }
  });
});

describe("withTimeout", () => {
  it("rejects with a DeadlineError that names what timed out", async () => {
    const late = withTimeout("the answer", 5, new Promise<never>(() => undefined));
    await expect(late).rejects.toThrow(DeadlineError);
    await expect(late).rejects.toThrow(/0\.005 s .*the answer/);
    expect(await withTimeout("the answer", 1_000, Promise.resolve(42))).toBe(42);
  });
});
