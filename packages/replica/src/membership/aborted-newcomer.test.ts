import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type TestNode, reconfigure } from "../test-support/cluster.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

const seed = Number(process.env["SEED"]);
console.info(`aborted newcomer tests: SEED=${seed}`);

let cluster: VirtualCluster;
beforeEach(async () => {
  cluster = await startVirtualCluster(["a"], seed);
});
afterEach(() => cluster.close());

/**
 * Lets the joining node respond to probes but receive no configuration. If `listing` is "drop", no keys are copied
 * either.
 */
function dropAdoptRequestsTo(
  { address }: TestNode,
  { listing = "deliver" }: { listing?: "deliver" | "drop" } = {},
): void {
  cluster.network.filter(({ messages }, _, to) => {
    const hasRequest = (kind: string) => messages.some((each) => each.kind === "question" && each.body.kind === kind);
    if (hasRequest("list") || hasRequest("scan")) return listing;
    return to === address && hasRequest("adopt") ? "drop" : "deliver";
  });
}

describe("a store that never received the configuration of its aborted addition (R12)", () => {
  it("joins on the next attempt without being reformatted", async () => {
    const a = cluster.node("a");
    const b = await cluster.add("b");
    const { store } = b.replica.status();
    await cluster.put(a, "k", "v");
    dropAdoptRequestsTo(b);
    await expect(reconfigure(a, [a, b])).rejects.toMatchObject({ reason: "RECONFIG_ABORTED" });
    expect(b.replica.status().stage).toEqual({ kind: "blank" });
    cluster.network.filter(undefined);
    await reconfigure(a, [a, b]);
    expect(b.replica.status()).toMatchObject({ stage: { kind: "member" }, store });
    expect(await cluster.get(b, "k")).toBe("v");
    // The new member's vote is now required, and its restart reloads the configuration history that it stored.
    b.crash();
    await b.restart();
    await cluster.put(a, "k", "w");
    expect(await cluster.get(b, "k")).toBe("w");
  });

  it("votes after a later change adds it, even though that change had a quorum without it", async () => {
    const a = cluster.node("a");
    const [b, c, d] = [await cluster.add("b"), await cluster.add("c"), await cluster.add("d")];
    await reconfigure(a, [a, b, c]);
    await cluster.put(a, "k", "v");
    dropAdoptRequestsTo(d, { listing: "drop" });
    const change = reconfigure(a, [a, b, c, d]).catch((error: unknown) => error);
    await cluster.until("the change is joint", () => b.replica.status().configuration?.kind === "joint");
    await a.replica.abort(Number.POSITIVE_INFINITY);
    expect(await change).toMatchObject({ reason: "RECONFIG_ABORTED" });
    cluster.network.filter(undefined);
    await reconfigure(a, [a, b, c, d]);
    expect(d.replica.status().stage).toEqual({ kind: "member" });
    // Three of the four members are needed now.
    c.crash();
    await cluster.put(a, "k", "w");
    expect(await cluster.get(d, "k")).toBe("w");
  });
});
