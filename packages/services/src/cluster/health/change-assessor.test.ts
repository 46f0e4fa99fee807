import type { NodeId, Progress } from "@quorate/membership";
import type { ReconfigureRequest } from "@quorate/replica";
import { wrapConnections } from "@quorate/replica/test-support/latency.test-support";
import { previewChange } from "@quorate/replica/internal";
import { describe, expect, it, vi } from "vitest";
import { VirtualCluster } from "../../testing/virtual-cluster.test-support.ts";
import { adminHostOf } from "../membership.ts";
import { currentMembership } from "../header.ts";

// Each letter names a node, and `w` is a witness. A fault is a cut link such as "b-c", or "slow:c", "hung:c", "full:c" or "down:c".

async function setUp(members: string, spares = ""): Promise<VirtualCluster> {
  const voters = members.replace("w", "");
  const cluster = await VirtualCluster.of(voters.split("") as [string, ...string[]]);
  for (const name of new Set(members + spares)) if (!voters.includes(name)) await cluster.start(name);
  if (voters !== members) await change(cluster, members);
  return cluster;
}

function inject(cluster: VirtualCluster, faults: string): void {
  const isCut = (from: string, to: string) => faults.includes(`${from}-${to}`) || faults.includes(`down:${to}`);
  cluster.network.filter((_, from, to) => (isCut(from, to) || isCut(to, from) ? "drop" : "deliver"));
  for (const [, name = ""] of faults.matchAll(/full:(\w)/g)) cluster.host(name).room = "low";
  for (const [, kind = "", name = ""] of faults.matchAll(/(slow|hung|\d+):(\w)/g))
    cluster.host(name).syncMs = { slow: 2_000, hung: Infinity }[kind] ?? Number(kind);
}

function change(
  cluster: VirtualCluster,
  names: string,
  options: Partial<ReconfigureRequest> = {},
  onProgress: (progress: Progress) => void = () => {},
) {
  const target = names
    .split("")
    .map((name) => ({ node: name as NodeId, address: name, ...(name === "w" && { role: "witness" as const }) }));
  const { replica, clock } = cluster.node("a");
  const request = { target, replace: [], expectedEpoch: undefined, dryRun: false, ...options };
  return replica().reconfigure(request, onProgress, clock.now() + 60_000);
}

function membersAt(cluster: VirtualCluster, name: string): string {
  const { joint, members } = currentMembership(cluster.node(name));
  return joint ? "joint" : members.map(({ node }) => node).join("");
}

describe("a membership change", () => {
  it.each([
    ["abc", "bc", "b-c", /no quorum: c cannot reach b/],
    ["abc", "ac", "slow:c", /no quorum: the disk of c is slow/],
    ["abc", "ac", "hung:c", /no quorum: the disk of c is (slow|hung)/],
    ["abc", "ac", "down:c", /no quorum: no answer from c/],
    ["abc", "def", "d-e d-f e-f", /no quorum: e, f cannot reach d/],
    ["abc", "bc", "hung:a", /a cannot coordinate the change/],
    ["abc", "ac", "550:b full:c", /no quorum: the disk of c at c is full/],
    ["abc", "acd", "550:b full:c slow:d", /the disk of d is slow/],
    ["a", "ad", "slow:d", /no quorum: the disk of d is slow/],
    ["abc", "abcd", "slow:d", /d cannot join: the disk of d is slow/],
    ["abc", "abcd", "b-d c-d", /d would reach no quorum/],
    ["abc", "abd", "b-d", /one more failure.*d cannot reach b.*1 before, 0 after/],
    ["abcd", "abc", "down:c", /one more failure.*no answer from c/],
    ["abcde", "abcd", "c-d", /one more failure.*d cannot reach c/],
    ["abw", "adw", "d-w", /one more failure.*w cannot reach d/],
  ])("from %s to %s is rejected before it starts, given %s", async (old, target, faults, message) => {
    const cluster = await setUp(old, target);
    const [{ epoch }, startedAt] = [currentMembership(cluster.node("a")), cluster.now()];
    inject(cluster, faults);
    const rejection = { reason: "UNSAFE_RECONFIG", outcome: "not-applied", message: expect.stringMatching(message) };
    await expect(change(cluster, target)).rejects.toMatchObject(rejection);
    // That is the default timeout of etcdctl.
    expect(cluster.now() - startedAt).toBeLessThan(5_000);
    expect(currentMembership(cluster.node("a")).epoch).toBe(epoch);
  });

  it.each([
    ["abc", "ab", "b-c"],
    ["abc", "ab", "slow:c"],
    ["abc", "bc", "slow:a"],
    ["abc", "abd", "hung:c"],
    ["abc", "abd", "down:c b-d"],
    ["abc", "abcd", "down:c"],
    ["abc", "abcde", "b-c"],
    ["abcde", "abcd", "down:d down:e"],
    ["abcde", "abcdf", "slow:d slow:e"],
    ["abcde", "abcd", "down:d full:e"],
    ["abw", "ab", "down:w"],
  ])("from %s to %s is applied despite %s", async (old, target, faults) => {
    const cluster = await setUp(old, target);
    inject(cluster, faults);
    await change(cluster, target);
    expect(membersAt(cluster, "b")).toBe(target);
  });

  it("allows for the time to connect over a slow network", async () => {
    const cluster = await setUp("abc", "d");
    vi.spyOn(cluster.node("a").replica().relay, "phaseMs", "get").mockReturnValue(300);
    for (const name of "abc") {
      const { replica, clock } = cluster.node(name);
      const probe = replica().probe.bind(replica());
      replica().probe = async (address, deadline) => {
        await cluster.sleep(1_200);
        return clock.now() < deadline ? await probe(address, deadline) : undefined;
      };
    }
    await change(cluster, "abcd");
    expect(membersAt(cluster, "a")).toBe("abcd");
  });

  it.each([600, 900])(
    "adds a node at a round trip of %i ms, and then changes the other members",
    async (roundTripMs) => {
      const connectedAtMs = new Map<string, number>();
      const cluster = await VirtualCluster.of(["a", "b", "c"], {
        transport: (transport, clock) =>
          wrapConnections(transport, (connection, peer) => (frame) => {
            const pair = frame.from.node < peer ? frame.from.node + peer : peer + frame.from.node;
            if (!pair.includes("d") || pair === "dd") return connection.send(frame);
            // TCP, TLS and the handshake precede the first frame.
            if (!connectedAtMs.has(pair)) connectedAtMs.set(pair, clock.now() + 3 * roundTripMs);
            const waitMs = Math.max(0, (connectedAtMs.get(pair) ?? 0) - clock.now());
            clock.after(waitMs + roundTripMs / 2, () => connection.send(frame));
          }),
      });
      for (const name of "de") await cluster.start(name);
      await change(cluster, "abcd");
      await change(cluster, "abde");
      expect(membersAt(cluster, "a")).toBe("abde");
    },
  );

  it("can be forced", async () => {
    const cluster = await setUp("abc", "d");
    inject(cluster, "b-d");
    await change(cluster, "abd", { allowDegraded: true });
    expect(membersAt(cluster, "a")).toBe("abd");
  });

  it("waits for the end of a brief fault", async () => {
    const cluster = await setUp("abc");
    inject(cluster, "b-c");
    await Promise.all([change(cluster, "bc"), cluster.sleep(2_000).then(() => inject(cluster, ""))]);
    expect(membersAt(cluster, "b")).toBe("bc");
  });

  it("is assessed even if the assessment outlasts the timeout of the probes", async () => {
    const cluster = await setUp("abc", "d");
    inject(cluster, "down:c down:d");
    await Promise.all([change(cluster, "abcd"), cluster.sleep(4_200).then(() => inject(cluster, "down:c"))]);
    expect(membersAt(cluster, "a")).toBe("abcd");
  });

  it("is aborted if a link fails before the commit", async () => {
    const cluster = await setUp("abc");
    const result = change(cluster, "bc", {}, ({ phase }) => phase === "CATCH_UP" && inject(cluster, "b-c"));
    await expect(result).rejects.toMatchObject({
      reason: "RECONFIG_ABORTED",
      message: expect.stringContaining("c cannot reach b"),
    });
    expect(membersAt(cluster, "b")).toBe("abc");
  });

  it("is assessed by the member that takes it over", async () => {
    const cluster = await setUp("abc", "de");
    change(cluster, "de", {}, ({ phase }) => phase === "COMMITTING" && inject(cluster, "down:a d-e")).catch(() => {});
    const lastChanges = () => ["b", "c"].map((name) => cluster.node(name).replica().status().lastChange).join("");
    await cluster.waitUntil(() => lastChanges() !== "");
    expect([lastChanges(), membersAt(cluster, "b")]).toEqual([expect.stringContaining("e cannot reach d"), "abc"]);
  });

  it("judges nodes that decline surveys by the reports of the others", async () => {
    const cluster = await setUp("abc", "d");
    const relay = cluster.node("a").replica().relay;
    const askNode = relay.askNode.bind(relay);
    relay.askNode = async (member, ...rest) => (member.node === "b" ? askNode(member, ...rest) : "declined");
    inject(cluster, "b-c");
    await expect(change(cluster, "bc")).rejects.toThrow("c cannot reach b");
    await change(cluster, "acd");
  });
});

describe("a dry run", () => {
  it.each([
    ["abcde", "", {}, 1, 2, ["d", "e"]],
    ["abd", "slow:c", {}, 0, 1, ["d"]],
    ["abw", "", {}, 1, 1, []],
    ["abc", "", {}, 1, 1, []],
    ["abd", "b-d", { allowDegraded: true }, 1, 0, ["d"]],
  ])(
    "from abc to %s, given %j and %j, reports %i and %i tolerated failures",
    async (target, faults, options, before, after, copyTo) => {
      const cluster = await setUp("abc", target);
      await cluster
        .node("a")
        .replica()
        .change("key", () => ({ kind: "write", payload: Uint8Array.of(1), output: 0 }), Infinity);
      inject(cluster, faults);
      let last: Progress | undefined;
      await change(cluster, target, { ...options, dryRun: true }, (progress) => (last = progress));
      expect(await previewChange(adminHostOf(cluster.node("a")), last?.preview)).toMatchObject({
        failuresToleratedBefore: before,
        failuresToleratedAfter: after,
        copyTo,
        keysToCopy: Math.min(1, copyTo.length),
      });
      expect(membersAt(cluster, "a")).toBe("abc");
    },
  );
});

describe("autopilot", () => {
  it.each([
    ["abc", "slow:s"],
    // Syncs of 600 ms are too slow for a round, but not for a probe.
    ["abc", "600:s"],
    ["abc", "hung:s"],
    ["abcde", "b-s"],
  ])("of %s promotes the healthy standby, given %s", async (members, fault) => {
    const cluster = await setUp(members, "st");
    const { directory, autopilot } = cluster.node("a");
    for (const name of "st")
      await directory.register({ name, url: name, store: cluster.node(name).replica().status().store }, Infinity);
    await autopilot.configure({ kind: "set", replaceAfterMs: 8_000 }, Infinity);
    inject(cluster, `${fault} down:c`);
    await cluster.waitUntil(() => !/c|joint/.test(membersAt(cluster, "a")));
    expect((await autopilot.status(Infinity)).history.map(({ action }) => action.add)).toEqual(["t"]);
  });
});
