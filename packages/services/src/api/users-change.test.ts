import { describe, expect, it, vi } from "vitest";
import { noCredentials, toStoredToken } from "../store/auth/caller.ts";
import { type UsersChange, operator } from "../store/auth/change.ts";
import { updateUsers } from "../store/auth/update-users.ts";
import { startRoutedCluster } from "../testing/routed-cluster.test-support.ts";
import type { AuthChangeRequestReceived } from "@quorate/protos/codecs";
import type { Operation } from "./operation.ts";
import { Auth } from "./operations/auth.ts";
import { Pipeline } from "./pipeline.ts";

/** Starts a cluster that has an administrator. `enable` calls the first node, and resolves with the time that it took. */
async function setUp() {
  const cluster = await startRoutedCluster();
  const { clock, nodes } = cluster;
  const changes: readonly UsersChange[] = [
    { kind: "addUser", user: "ann", id: "id of ann" },
    { kind: "addToken", user: "ann", token: toStoredToken("ann", 0) },
    { kind: "giveRole", user: "ann", role: "admin" },
  ];
  for (const change of changes) await updateUsers(nodes[0], change, operator, clock.now() + 5_000);
  const enable = async (timeoutMs: number): Promise<number> => {
    const startedAt = clock.now();
    const call = { name: "Change", deadline: startedAt + timeoutMs, isClosed: () => false };
    const operation = Auth.Change as Operation<AuthChangeRequestReceived, unknown>;
    const pipeline = new Pipeline(nodes[0]);
    const context = pipeline.contextFor(operation, {
      metadata: () => [],
      credentials: () => ({ ...noCredentials, authorization: "Bearer ann" }),
    });
    await pipeline.invoke(context, operation, { change: "enabled", enabled: true }, call);
    return clock.now() - startedAt;
  };
  const enabledByNode = () => nodes.map(({ access }) => access.userIndex.users.isEnabled);
  return { cluster, enable, enabledByNode, lastStore: nodes[2].replica().status().store };
}

describe("enabling authentication", () => {
  it("is acknowledged only after a slow voter enforces it", async () => {
    const { cluster, enable, enabledByNode, lastStore } = await setUp();
    cluster.route = (frame, deliver) => void cluster.clock.after(frame.to === lastStore ? 100 : 0, deliver);
    await enable(5_000);
    expect(enabledByNode()).toEqual([true, true, true]);
  });

  it("waits for a slow voter that receives the announcement twice", async () => {
    const { cluster, enable, enabledByNode, lastStore } = await setUp();
    let isDuplicated = false;
    cluster.route = (frame, deliver) => {
      if (frame.to !== lastStore) return deliver();
      cluster.clock.after(100, deliver);
      if (!isDuplicated && frame.messages.some(({ body }) => body.kind === "relay")) {
        isDuplicated = true;
        cluster.clock.after(100, deliver);
      }
    };
    await enable(5_000);
    expect([isDuplicated, ...enabledByNode()]).toEqual([true, true, true, true]);
  });

  it("succeeds if the node loses its quorum right after the commit", async () => {
    const { cluster, enable, enabledByNode } = await setUp();
    const replica = cluster.nodes[0].replica();
    const change = replica.change.bind(replica);
    vi.spyOn(replica, "change").mockImplementation(async (...args) => {
      const applied = await change(...args);
      cluster.route = () => {};
      return applied;
    });
    await enable(5_000);
    expect(enabledByNode()[0]).toBe(true);
  });

  it.each([
    { timeoutMs: 5_000, waitMsMax: 1_100 },
    { timeoutMs: 400, waitMsMax: 300 },
  ])("succeeds within $waitMsMax ms of a $timeoutMs ms timeout if a voter is down", async (limits) => {
    const { cluster, enable, enabledByNode, lastStore } = await setUp();
    cluster.route = (frame, deliver) => (frame.to === lastStore ? undefined : deliver());
    expect(await enable(limits.timeoutMs)).toBeLessThan(limits.waitMsMax);
    expect(enabledByNode()).toEqual([true, true, false]);
  });
});
