// @isolated: replaces globals
import { status } from "@grpc/grpc-js";
import { useEventLoopClock } from "@quorate/harness/clock";
import { eventually } from "@quorate/harness/wait";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { NodeRejection, neverRespond, findUnusedUrl } from "../fake-node.test-support.ts";
import type { FakeNode } from "../fake-node.test-support.ts";
import { connectTo, rejectionOf, startUnresponsiveServer, startFakeNodes } from "../harness.test-support.ts";

beforeEach(useEventLoopClock);

/** Makes every node list these as the cluster's members. */
function setMembers(members: readonly FakeNode[], to: readonly FakeNode[] = members): void {
  for (const node of to) node.members = members.map(({ name, url }) => ({ name, peerUrl: url }));
}

async function measureMs(promise: Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  await promise;
  return performance.now() - startedAt;
}

describe("endpoint selection", () => {
  it("uses the first endpoint as long as it serves requests", async () => {
    const [first, second] = await startFakeNodes(2);
    const client = connectTo([first, second]);
    for (let n = 0; n < 5; n++) await client.put(`k${n}`, "v");
    expect([first.callCount("Put"), second.callCount("Put")]).toEqual([5, 0]);
  });

  it("keeps using the configured endpoint after discovery, even before any write has completed", async () => {
    const [other, given] = await startFakeNodes(2);
    setMembers([other, given]);
    const respondSlowly = (): Promise<object> => new Promise((resolve) => setTimeout(resolve, 100, { revision: "r" }));
    for (const node of [other, given]) node.on["Put"] = respondSlowly;
    const client = connectTo([given]);
    const puts = [client.put("k", "v")];
    await eventually(() => expect(client.endpoints).toHaveLength(2));
    for (let n = 0; n < 20; n++) {
      puts.push(client.put(`k${n}`, "v"));
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    await Promise.all(puts);
    expect([other.callCount("Put"), given.callCount("Put")]).toEqual([0, 21]);
  });

  it("stays on the new endpoint after a failover, so that only one operation is delayed", async () => {
    const [first, second] = await startFakeNodes(2);
    first.on["Put"] = () => {
      throw new NodeRejection(status.UNAVAILABLE, "NO_QUORUM", "not-applied");
    };
    const client = connectTo([first, second]);
    for (let n = 0; n < 5; n++) await client.put(`k${n}`, "v");
    expect([first.callCount("Put"), second.callCount("Put")]).toEqual([1, 5]);
  });

  it("fails a read over from a hung node within two seconds, and skips that node for the next read", async () => {
    const [first, second] = await startFakeNodes(2);
    first.paused = true;
    const client = connectTo([first, second], { clusterId: "c1" });
    expect(await measureMs(client.get("k"))).toBeLessThan(2_000);
    expect(await measureMs(client.get("k"))).toBeLessThan(900);
    expect(first.callCount("Get")).toBe(1);
  });

  it("never sends a write to a hung node, because it fails the liveness check", async () => {
    const [first, second] = await startFakeNodes(2);
    first.paused = true;
    const client = connectTo([first, second]);
    await expect(client.put("k", "v")).resolves.toMatchObject({ created: true });
    expect(first.calls).toEqual(["Status"]);
  });

  it("fails over if a server accepts the connection but never responds", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([await startUnresponsiveServer(), node]);
    expect(await measureMs(client.put("k", "v"))).toBeLessThan(2_500);
    expect(await measureMs(client.get("k"))).toBeLessThan(900);
  });

  it("sends new writes elsewhere while an earlier write still waits on a silent node", async () => {
    const [first, second] = await startFakeNodes(2);
    const client = connectTo([first, second], { timeoutMs: 2_500 });
    await client.put("before", "v");
    first.paused = true;
    // The clock counts whole milliseconds, and the write must be sent later than the node's last response.
    await new Promise((resolve) => setTimeout(resolve, 50));
    const stuck = rejectionOf(client.put("stuck", "v"));
    // Longer than `silenceMs`, and shorter than `livenessValidMs`.
    await new Promise((resolve) => setTimeout(resolve, 1_300));
    await expect(client.put("after", "v")).resolves.toMatchObject({ created: true });
    expect(await stuck).toMatchObject({ reason: "DEADLINE", outcome: "unknown" });
    expect([first.callCount("Put"), second.callCount("Put")]).toEqual([2, 1]);
  });

  it("shares one liveness check among concurrent writes", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    await Promise.all(Array.from({ length: 50 }, (_, n) => client.put(`k${n}`, "v")));
    expect([node.callCount("Status"), node.callCount("Put")]).toEqual([1, 50]);
  });

  it("retries a read with a longer timeout, so that it succeeds on a slow cluster", async () => {
    const [node] = await startFakeNodes(1);
    node.on["Get"] = async () => {
      await new Promise((resolve) => setTimeout(resolve, 1_500));
      return {};
    };
    await expect(connectTo([node]).get("k")).resolves.toBeUndefined();
    expect(node.callCount("Get")).toBe(2);
  });

  it.each(["NO_QUORUM", "DRAINING", "NOT_A_MEMBER"])(
    "avoids an endpoint that returned %s while others are available",
    async (reason) => {
      const [first, second, third] = await startFakeNodes(3);
      const client = connectTo([first, second, third]);
      first.on["Get"] = () => {
        throw new NodeRejection(status.UNAVAILABLE, reason, "not-applied");
      };
      await client.get("k");
      second.on["Get"] = first.on["Get"];
      await client.get("k");
      expect([first, second, third].map((node) => node.callCount("Get"))).toEqual([1, 2, 1]);
    },
  );

  it.each(["DRAINING", "NOT_A_MEMBER"])(
    "returns to an endpoint that returned %s if no other serves, and then stays there",
    async (reason) => {
      const [first, second] = await startFakeNodes(2);
      const client = connectTo([first, second]);
      first.on["Get"] = () => {
        throw new NodeRejection(status.UNAVAILABLE, reason, "not-applied");
      };
      await client.get("k");
      second.on["Get"] = first.on["Get"];
      delete first.on["Get"];
      await client.get("k");
      await client.get("k");
      expect([first.callCount("Get"), second.callCount("Get")]).toEqual([3, 2]);
    },
  );

  it("stays on the new endpoint after an OVERLOADED error, although the first is not marked as failed", async () => {
    const [first, second] = await startFakeNodes(2);
    first.on["Put"] = () => {
      throw new NodeRejection(status.RESOURCE_EXHAUSTED, "OVERLOADED", "not-applied");
    };
    const client = connectTo([first, second]);
    for (let n = 0; n < 5; n++) await client.put(`k${n}`, "v");
    expect([first.callCount("Put"), second.callCount("Put")]).toEqual([1, 5]);
  });
});

describe("failback to the first configured endpoint", () => {
  /** Advances the client's monotonic clock. */
  const advanceClock = (ms: number): void => {
    const now = performance.now.bind(performance);
    vi.spyOn(performance, "now").mockImplementation(() => now() + ms);
  };
  afterEach(() => vi.restoreAllMocks());

  it("happens within a minute of its recovery, and is not undone by a late response from another node", async () => {
    const [first, second] = await startFakeNodes(2);
    const client = connectTo([first, second], { timeoutMs: 600_000 });
    await client.put("k", "v");
    await first.stop();
    await client.get("k");
    await first.restart();
    await client.get("k");
    expect(second.callCount("Get")).toBe(2);
    let respond = (): void => {};
    second.on["Put"] = () => new Promise((resolve) => (respond = () => resolve({})));
    const late = client.put("k", "late");
    await eventually(() => expect(second.callCount("Put")).toBe(1));
    advanceClock(60_000);
    await eventually(async () => {
      await client.get("k");
      expect(first.callCount("Get")).toBeGreaterThan(0);
    });
    respond();
    await late;
    const before = second.callCount("Get");
    for (let n = 0; n < 5; n++) await client.get("k");
    expect(second.callCount("Get")).toBe(before);
  });

  it("does not happen while that endpoint is reachable but reports not-serving", async () => {
    const [first, second] = await startFakeNodes(2);
    const client = connectTo([first, second]);
    await client.put("k", "v");
    await first.stop();
    await client.get("k");
    await first.restart();
    first.isServing = false;
    advanceClock(60_000);
    await client.get("k");
    await eventually(() => expect(first.callCount("Check")).toBe(1));
    for (let n = 0; n < 5; n++) await client.get("k");
    expect([first.callCount("Get"), first.callCount("Check")]).toEqual([0, 1]);
  });
});

describe("member discovery", () => {
  it("adds the cluster's members to the endpoints after the first response", async () => {
    const [first, second, third] = await startFakeNodes(3);
    setMembers([first, second, third]);
    const client = connectTo([first]);
    expect(client.endpoints).toEqual([first.url]);
    await client.get("k");
    await eventually(() => expect(client.endpoints).toEqual([first.url, second.url, third.url]));
    first.kill();
    await expect(client.get("k")).resolves.toBeUndefined();
  });

  it("follows membership changes and drops removed members", async () => {
    const [first, second, third] = await startFakeNodes(3);
    setMembers([first, second]);
    const client = connectTo([first]);
    await client.get("k");
    await eventually(() => expect(client.endpoints).toHaveLength(2));
    setMembers([second, third], [first, second, third]);
    for (const node of [first, second, third]) node.epoch = 3;
    await eventually(async () => {
      await client.get("k");
      expect(client.endpoints).toEqual([second.url, third.url]);
    });
  });

  it("includes joining members, in case the old members are gone after the change", async () => {
    const [old, fresh] = await startFakeNodes(2);
    setMembers([old]);
    old.joining = [{ name: "n2", peerUrl: fresh.url }];
    old.epoch = 2;
    const client = connectTo([old]);
    await client.get("k");
    await eventually(() => expect(old.callCount("MemberList")).toBe(1));
    await client.get("k");
    old.kill();
    // Read first, so that the client notices the failure. A write sent before that could have an unknown outcome.
    await client.get("k");
    await expect(client.put("k", "v")).resolves.toMatchObject({ created: true });
  });

  it("uses the members listed in a NOT_A_MEMBER error", async () => {
    const [removed, member] = await startFakeNodes(2);
    removed.on["Put"] = () => {
      const members = `n2=${member.url},n3=not a url`;
      throw new NodeRejection(status.FAILED_PRECONDITION, "NOT_A_MEMBER", "not-applied", { members });
    };
    await expect(connectTo([removed]).put("k", "v")).resolves.toMatchObject({ created: true });
    expect(member.callCount("Put")).toBe(1);
  });

  it("uses a witness only as a last resort, because it proxies every request", async () => {
    const [seed, witness, voter] = await startFakeNodes(3);
    const listed = [
      { name: "w1", peerUrl: witness.url, role: "witness" },
      { name: "n1", peerUrl: voter.url, role: "voter" },
    ];
    seed.on["MemberList"] = () => ({ members: listed });
    const client = connectTo([seed]);
    await client.get("k");
    await eventually(() => expect(client.endpoints).toEqual([voter.url]));
    seed.kill();
    await client.get("k");
    expect([voter.callCount("Get"), witness.callCount("Get")]).toEqual([1, 0]);
    voter.kill();
    await client.get("k");
    expect(witness.callCount("Get")).toBe(1);
  });

  it("falls back to the configured endpoints if the members' URLs are unreachable", async () => {
    const [node] = await startFakeNodes(1);
    node.members = [{ name: "n1", peerUrl: await findUnusedUrl() }];
    const client = connectTo([node]);
    await client.get("k");
    await eventually(() => expect(client.endpoints).not.toEqual([node.url]));
    await expect(client.put("k", "v")).resolves.toBeDefined();
  });

  it("keeps the endpoints and fails no operation if MemberList fails, hangs or returns invalid URLs", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    const lists = [
      () => {
        throw new NodeRejection(status.UNAVAILABLE, "NO_QUORUM", "not-applied");
      },
      neverRespond,
      () => ({ members: [{ name: "n1", peerUrl: "ftp://somewhere" }], header: { clusterId: "c1", epoch: 9 } }),
    ];
    for (const list of lists) {
      node.on["MemberList"] = list;
      node.epoch++;
      const before = node.callCount("MemberList");
      await eventually(async () => {
        await client.get("k");
        expect(node.callCount("MemberList")).toBeGreaterThan(before);
      });
    }
    await expect(client.get("k")).resolves.toBeUndefined();
    expect(client.endpoints).toEqual([node.url]);
  });

  it("has at most one MemberList request in flight, however many responses arrive", async () => {
    const [node] = await startFakeNodes(1);
    node.on["MemberList"] = neverRespond;
    const client = connectTo([node]);
    await client.get("k");
    await eventually(() => expect(node.callCount("MemberList")).toBe(1));
    await Promise.all(Array.from({ length: 100 }, () => client.get("k")));
    // The connection preserves order, so any request triggered by the responses above arrives before this one
    // completes.
    await client.get("k");
    expect(node.callCount("MemberList")).toBe(1);
  });
});

describe("the cluster ID check", () => {
  it("rejects responses from a cluster other than clusterId, and sends no write there", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node], { clusterId: "mine" });
    const error = await rejectionOf(client.put("k", "v"));
    expect(error).toMatchObject({ reason: "CLUSTER_ID_MISMATCH", outcome: "not-applied", retryable: false });
    expect(await rejectionOf(client.put("k", "v"))).toMatchObject({ reason: "CLUSTER_ID_MISMATCH" });
    expect(error.metadata).toEqual({ expected: "mine", found: "c1", endpoint: node.url });
    expect(await rejectionOf(client.get("k"))).toMatchObject({ reason: "CLUSTER_ID_MISMATCH", outcome: "not-applied" });
    expect(node.callCount("Put")).toBe(0);
  });

  it("pins the cluster of the first endpoint if clusterId is not set and no cluster has a majority", async () => {
    const [first, second] = await startFakeNodes(2);
    second.clusterId = "c2";
    const client = connectTo([first, second]);
    await client.put("k", "v");
    first.kill();
    // Read first, so that the client notices the failure. A write sent before that could have an unknown outcome.
    expect(await rejectionOf(client.get("k"))).toMatchObject({ reason: "CLUSTER_ID_MISMATCH" });
    expect(await rejectionOf(client.put("k", "v"))).toMatchObject({ reason: "CLUSTER_ID_MISMATCH" });
    expect(second.callCount("Put")).toBe(0);
  });

  it("does not pin the cluster ID from a node that has not joined a cluster", async () => {
    const [blank, member] = await startFakeNodes(2);
    blank.clusterId = "";
    blank.on["Get"] = () => ({});
    const client = connectTo([blank, member]);
    await client.get("k");
    blank.kill();
    await expect(client.get("k")).resolves.toBeUndefined();
  });

  it("runs before a write even if the node has so far returned only errors", async () => {
    const [node] = await startFakeNodes(1);
    node.on["Get"] = () => {
      throw new NodeRejection(status.DATA_LOSS, "CORRUPT", "unknown");
    };
    const client = connectTo([node], { clusterId: "mine" });
    await rejectionOf(client.get("k"));
    expect(await rejectionOf(client.put("k", "v"))).toMatchObject({ reason: "CLUSTER_ID_MISMATCH" });
    expect(node.callCount("Put")).toBe(0);
  });

  it("runs again on a new connection", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    await client.put("k", "v");
    await node.stop();
    node.clusterId = "c2";
    await node.restart();
    expect(await rejectionOf(client.put("k", "v"))).toMatchObject({ reason: "CLUSTER_ID_MISMATCH" });
    expect(node.callCount("Put")).toBe(1);
  });

  it("reports a write's outcome as unknown if the cluster ID changes on an open connection", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    await client.put("k", "v");
    node.clusterId = "c2";
    expect(await rejectionOf(client.put("k", "v"))).toMatchObject({
      reason: "CLUSTER_ID_MISMATCH",
      outcome: "unknown",
    });
  });
});
