import { services } from "@quorate/protos/codecs";
import { describe, expect, it } from "vitest";
import { stableConfigurationOf } from "../../testing/memory-node.test-support.ts";
import { StandbyCluster } from "../../testing/standby-cluster.test-support.ts";
import {
  type Entries,
  absentMax,
  absentMsMax,
  directoryRegister,
  encodeDirectory,
  reconcileEntries,
  standbysMax,
  withRegistration,
  withoutStandbys,
} from "./content.ts";
import { missedSweepsMax, sweepMs } from "./directory.ts";

const registrationOf = (name: string, store = name) => ({ name, url: `http://${name}:1`, store, tokenHash: store });

describe("the node directory", () => {
  const configuration = stableConfigurationOf(["n1", "n2"]);
  const register = (entries: Entries, entry: ReturnType<typeof registrationOf>, isAlive = true): Entries =>
    withRegistration(entries, entry, configuration, () => isAlive);

  it("limits the number of entries, for both running standbys and stopped nodes", () => {
    let entries: Entries = [];
    for (const nowMs of [1, 2]) {
      for (let index = 0; index < standbysMax; index++)
        entries = register(entries, registrationOf(`s${nowMs}-${index}`));
      expect(() => register(entries, registrationOf("another"))).toThrow(`at most ${standbysMax} standbys`);
      entries = withoutStandbys(entries, () => true, { keepsToken: true, nowMs });
    }
    expect(entries.map(({ sinceMs }) => sinceMs)).toEqual(Array.from({ length: absentMax }, () => 2));
    expect(reconcileEntries(entries, configuration, 2 + absentMsMax)).toEqual([]);
  });

  it("rejects a standby whose name or URL belongs to a running node", () => {
    const entries = register([], registrationOf("s"));
    const namesake = { ...registrationOf("s", "other"), url: "http://other:1" };
    expect(() => register(entries, namesake)).toThrow("conflicts with standby s");
    expect(() => register(entries, { ...registrationOf("t"), url: "http://s:1" })).toThrow("conflicts with standby s");
    expect(() => register(entries, registrationOf("n2"))).toThrow("conflicts with member n2");
    expect(register(entries, namesake, false)).toMatchObject([{ store: "other" }]);
  });

  it("accepts a node that returns with a new store", () => {
    expect(register(register([], registrationOf("s")), registrationOf("s", "new"))).toMatchObject([{ store: "new" }]);
    expect(register([], { ...registrationOf("n2", "new"), url: "http://127.0.0.1:4050" })).toMatchObject([
      { kind: "standby" },
    ]);
  });
});

describe("the directory of standbys", () => {
  const expiryMs = (2 * missedSweepsMax + 3) * sweepMs;

  it("lists 20 standbys that start concurrently, with no epoch change and no writes for heartbeats", async () => {
    const testbed = await StandbyCluster.of(["a", "b", "c"]);
    const epochOf = () => testbed.node("a").replica().status().configuration?.epoch;
    const epoch = epochOf();
    const names = Array.from({ length: 20 }, (_, index) => `s${index + 10}`);
    await Promise.all(names.map((name, index) => testbed.startStandby(name, "abc".charAt(index % 3))));
    await testbed.cluster.sleep(2 * sweepMs);
    for (const at of ["a", "b", "c", "s10"]) expect(testbed.listedStandbys(at)).toEqual(names);
    expect([testbed.node("a").directory.version, epochOf()]).toEqual([names.length, epoch]);
  });

  it("removes a stopped standby, and keeps one that reaches only some voters", async () => {
    const testbed = await StandbyCluster.of(["a", "b", "c"]);
    await Promise.all([testbed.startStandby("gone", "a"), testbed.startStandby("half", "a")]);
    const lists = new Set<string>();
    testbed.node("a").directory.onChange(() => lists.add(testbed.listedStandbys("a").join()));
    await testbed.cluster.stop("gone");
    testbed.downLinks.add("half b").add("half c");
    await testbed.cluster.sleep(expiryMs);
    expect([...lists].filter((list) => !list.includes("half"))).toEqual([]);
    expect(testbed.node("a").directory.entries).toMatchObject([{ name: "half" }]);
  });

  it("ignores the entries of a restored backup", async () => {
    const payload = encodeDirectory("the old cluster", [{ ...registrationOf("old"), kind: "standby" }]);
    const testbed = await StandbyCluster.of(["a"], {
      restore: [{ key: directoryRegister, payload, version: 7, tag: undefined }],
    });
    await testbed.startStandby("s", "a");
    expect(testbed.listedStandbys("a")).toEqual(["s"]);
  });

  it("admits a new standby only for an administrator, and a known one with its own token until it is removed", async () => {
    const testbed = await StandbyCluster.of(["a"]);
    const guest = await testbed.enableAuthentication("a");
    const request = { node: { name: "s", peerUrl: "http://s:1", storeId: "1" }, token: "x".repeat(16) };
    const register = (token?: string, stopping = false) =>
      testbed.call("a", services.Standby.Register, { ...request, stopping }, token);
    const get = () => testbed.call("a", services.KV.Get, { key: "k" }, request.token);
    await expect(register()).rejects.toMatchObject({ reason: "UNAUTHENTICATED" });
    await expect(register(guest)).rejects.toMatchObject({ reason: "PERMISSION_DENIED" });
    await register(testbed.token);
    await register(undefined, true);
    await expect(get()).rejects.toMatchObject({ reason: "UNAUTHENTICATED" });
    await register();
    await get();
    await testbed.node("a").directory.remove("s", Number.POSITIVE_INFINITY);
    await expect(get()).rejects.toMatchObject({ reason: "UNAUTHENTICATED" });
    await expect(register()).rejects.toMatchObject({ reason: "UNAUTHENTICATED" });
  });
});
