import { type NodeId, findMember } from "@quorate/membership";
import { services } from "@quorate/protos/codecs";
import { describe, expect, it } from "vitest";
import { StandbyCluster } from "../testing/standby-cluster.test-support.ts";

const { KV, Standby, Watch } = services;
const put = { key: "k", value: Buffer.from("v") };

describe("a token that a client registers for the store of a voter", () => {
  const token = "the-token-of-a-client";
  const register = (bed: StandbyCluster, name: string) => {
    const node = { name, peerUrl: `http://${name}:1`, storeId: bed.node(name).replica().status().store };
    return bed.call("a", Standby.Register, { node, token });
  };

  it("is rejected", async () => {
    const bed = await StandbyCluster.of(["a", "b"]);
    await expect(register(bed, "b")).rejects.toMatchObject({ reason: "MEMBER_EXISTS" });
  });

  it("is revoked by the voter if it was registered before the voter joined", async () => {
    const bed = await StandbyCluster.of(["a"]);
    await bed.cluster.start("b");
    await register(bed, "b");
    await bed.cluster.reconfigure("a", ["a", "b"]);
    await bed.cluster.sleep(3_000);
    await bed.enableAuthentication("a");
    expect(bed.listed("a")).toEqual([]);
    await expect(bed.call("a", KV.Put, put, token)).rejects.toMatchObject({ reason: "UNAUTHENTICATED" });
  });
});

it("a proxying member that has not learned of its removal does not overwrite its invitation", async () => {
  const bed = await StandbyCluster.of(["a", "b"]);
  await bed.cluster.start("w");
  bed.node("w").access.pass = "the-own-token-of-w";
  const target = ["a", "b", "w"].map((name) => ({
    node: name as NodeId,
    address: name,
    role: name === "w" ? ("witness" as const) : undefined,
  }));
  await bed.cluster.reconfigure("a", ["a", "b", "w"], { target });
  // A registration requires a URL, which the addresses in this cluster are not.
  const { relay, replica } = bed.node("w");
  const ask = relay.registration.ask.bind(relay.registration);
  relay.registration.ask = (url, method, request) => {
    const { node } = request as { node: object };
    return ask(url, method, { ...request, node: { ...node, peerUrl: "http://w:1" } });
  };
  const { directory } = bed.node("a");
  await bed.cluster.until(() => directory.entries.length > 0);
  const { configuration, store } = replica().status();
  await directory.invite(findMember(configuration!, store)!, Number.POSITIVE_INFINITY);
  bed.cluster.network.filter((_, from, to) => (from === "w" || to === "w" ? "drop" : "deliver"));
  await bed.cluster.reconfigure("a", ["a", "b"], { allowDegraded: true });
  await bed.cluster.sleep(7_000);
  expect(bed.node("w").role.current).toBe("witness");
  expect(directory.entries).toMatchObject([{ name: "w", kind: "absent" }]);
});

describe("a client of a standby that was removed", () => {
  async function setUp() {
    const bed = await StandbyCluster.of(["a"]);
    await bed.standby("s", "a");
    await bed.enableAuthentication("a");
    await bed.cluster.sleep(2_000);
    return { bed, remove: () => bed.node("a").directory.remove("s", Number.POSITIVE_INFINITY) };
  }

  it("gets NOT_READY rather than an authentication error", async () => {
    const { bed, remove } = await setUp();
    const { relay, clock, access } = bed.node("s");
    const caller = access.callerWith({
      authorization: `Bearer ${bed.token}`,
      certified: () => undefined,
      from: () => "",
    });
    const operate = () =>
      relay.operate(caller, { kind: "put", ...put }, { deadline: clock.now() + 500, isClosed: () => false });
    await operate();
    await remove();
    await expect(operate()).rejects.toMatchObject({ reason: "NOT_READY", outcome: "not-applied" });
  });

  it("has its watch ended with NOT_READY and no position, so that it can resume without missing a change", async () => {
    const { bed, remove } = await setUp();
    const watches: ReturnType<typeof Watch.Watch.responseDeserialize>["watches"][number][] = [];
    const events = {
      message: (bytes: Buffer) => void watches.push(...Watch.Watch.responseDeserialize(bytes).watches),
      ended() {},
    };
    const call = bed
      .callee("s")
      .connection.call(Watch.Watch.path, undefined, events, { authorization: `Bearer ${bed.token}` });
    call.write(Watch.Watch.requestSerialize({ create: { key: "k" } }));
    await bed.cluster.until(() => watches.some((watch) => watch.events.some(({ kind }) => kind === "SYNCED")));
    watches.length = 0;
    await remove();
    // A position must not be reported either, because it may lie beyond a change that was withheld.
    call.write(Watch.Watch.requestSerialize({ progress: 0 }));
    await bed.cluster.until(() => watches.some(({ error }) => error !== null));
    expect(watches).toMatchObject([{ events: [], error: { reason: "NOT_READY" } }]);
  });
});
