import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { QuorateError, connect } from "@quorate/client";
import { eventually } from "@quorate/harness/wait";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { type NodeProcess, startNode } from "./process.test-support.ts";
import { connectClient } from "../integration/client.test-support.ts";

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-process-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
});

function startNamedNode(name: string, flags: readonly string[]): NodeProcess {
  const node = startNode(["--name", name, "--data-dir", join(folder, name), ...flags]);
  onTestFinished(async () => void (await stop(node, "SIGKILL")));
  return node;
}

function stop(node: NodeProcess, signal: NodeJS.Signals = "SIGTERM") {
  node.child.kill(signal);
  return node.ended();
}

describe("a single-node cluster", () => {
  it("leaves no client write with an unknown outcome when it is stopped with SIGTERM", async () => {
    const one = startNamedNode("n1", ["--form"]);
    const client = connect({ endpoints: [(await one.ready()).grpcUrl], timeoutMs: 2_000 });
    let written = 0;
    const writers = Array.from({ length: 20 }, async (_, index) => {
      for (;;) {
        try {
          await client.put(`k${index}`, "v");
          written++;
        } catch (error) {
          return error instanceof QuorateError ? error.outcome : error;
        }
      }
    });
    await eventually(() => expect(written).toBeGreaterThan(100));
    expect(await stop(one)).toBe(0);
    expect(new Set(await Promise.all(writers))).toEqual(new Set(["not-applied"]));
    client.close();
  });
});

describe("a node without a quorum", () => {
  it("fails a write within the request timeout, and exits immediately on a second signal", async () => {
    const first = startNamedNode("n1", ["--form"]);
    const { grpcUrl } = await first.ready();
    const second = startNamedNode("n2", ["--join", grpcUrl, "--request-timeout", "3s"]);
    const { httpUrl } = await second.ready();
    await stop(first, "SIGKILL");
    const put = () => fetch(`${httpUrl}/v1/kv/k`, { method: "PUT", body: "v" });
    const response = await put();
    expect([503, 504]).toContain(response.status);
    expect(await response.json()).toMatchObject({ reason: expect.stringMatching(/NO_QUORUM|OUTCOME_UNKNOWN/) });

    const pending = put().catch(() => undefined);
    await eventually(async () => expect(await fetchPendingCount(httpUrl)).toBeGreaterThan(0));
    second.child.kill("SIGTERM");
    await eventually(() => expect(second.stderr()).toContain("stopping gracefully"));
    const startedAt = performance.now();
    // Send a different signal, because a quick repeat of the same one counts as one.
    expect(await stop(second, "SIGINT")).toBe(1);
    expect(performance.now() - startedAt).toBeLessThan(1_000);
    await pending;
  });
});

async function fetchPendingCount(httpUrl: string): Promise<number> {
  const response = await fetch(`${httpUrl}/v1/status`);
  return ((await response.json()) as { readonly pendingOperations: number }).pendingOperations;
}

describe("a removed node", () => {
  it("redirects its clients to the members, exits with 0, and does not start again", async () => {
    const first = await startNamedNode("n1", ["--form"]).ready();
    const second = startNamedNode("n2", ["--join", first.grpcUrl]);
    const { httpUrl } = await second.ready();
    await eventually(async () =>
      expect(await (await fetch(`${first.httpUrl}/v1/status`)).json()).toMatchObject({ members: 2, change: null }),
    );
    await connectClient(first.grpcUrl, { discovery: false }).removeMember("n2");
    await eventually(async () => expect((await fetch(`${httpUrl}/v1/kv/k`)).status).toBe(421));
    const rejected = await fetch(`${httpUrl}/v1/kv/k`);
    expect(await rejected.json()).toMatchObject({ reason: "NOT_A_MEMBER", metadata: { members: first.grpcUrl } });
    expect(await second.ended()).toBe(0);
    expect(second.stderr()).toContain("was removed from");
    // This file tells a supervisor that the member was removed.
    const removedFileText = readFileSync(join(folder, "n2", "quorate-removed.json"), "utf8");
    expect(JSON.parse(removedFileText)).toEqual({ node: "n2", store: expect.any(String) });

    for (const mode of [[], ["--join", first.grpcUrl]]) {
      const again = startNamedNode("n2", mode);
      expect(await again.ended()).toBe(5);
      expect(again.stderr()).toContain("NOT_A_MEMBER");
    }
  });
});
