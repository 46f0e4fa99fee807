import { existsSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { createCluster } from "./cluster.ts";
import { spawnNode, startNode } from "./node-process.ts";

describe("process cluster harness", () => {
  it("stops every process and removes its directory on close, even if a node is paused", async () => {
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

  it("reports the exit status of a killed node and no longer lists it as running", async () => {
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

  it("includes the node's log in the error if the node fails to start", async () => {
    const directory = await mkdtemp(join(tmpdir(), "quorate-harness-"));
    try {
      const options = { name: "n1", directory: join(directory, "n1"), flags: [] };
      await expect(startNode(options)).rejects.toThrow(/n1 exited before it was ready \(exit code 64\)[^]*--form/);
      const spawned = spawnNode({ ...options, flags: ["--no-such-flag"] });
      expect(await spawned.waitForExit()).toEqual({ code: 64, signal: null });
      expect(spawned.logs().join("\n")).toContain("--no-such-flag");
    } finally {
      await rm(directory, { recursive: true });
    }
  });

  it("returns from a join and a restart when all members are healthy and at one epoch", async () => {
    const cluster = await createCluster({ flags: [] });
    onTestFinished(() => cluster.close());
    const expectSettled = async (): Promise<void> => {
      const getAll = (path: string) =>
        Promise.all(cluster.runningNodes().map(async ({ info }) => (await fetch(info.httpUrl + path)).json()));
      expect(await getAll("/healthz")).toEqual([{ status: "healthy" }, { status: "healthy" }]);
      const [first, second] = (await getAll("/v1/members")) as { epoch: number }[];
      expect(second).toMatchObject({ epoch: first?.epoch, joint: false });
    };
    await cluster.form({ name: "n1" });
    const n2 = await cluster.start("n2", ["--join", ...cluster.endpoints()]);
    await expectSettled();
    await n2.kill();
    // Without a quorum there is nothing to wait for.
    await cluster.settle("n1");
    await cluster.start("n2", ["--listen-url", n2.info.grpcUrl]);
    await expectSettled();
  });
});
