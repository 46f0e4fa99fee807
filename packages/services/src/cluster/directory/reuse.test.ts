import { services } from "@quorate/protos/codecs";
import { describe, expect, it } from "vitest";
import { StandbyCluster } from "../../testing/standby-cluster.test-support.ts";
import { VirtualCluster } from "../../testing/virtual-cluster.test-support.ts";
import { sweepMs } from "./directory.ts";

/** Starts a node with an empty disk, and registers it through n1. `host` differs from `name` if that name is running. */
async function register(cluster: VirtualCluster, name: string, url: string, host = name): Promise<string> {
  Object.assign(cluster.host(host), { disk: cluster.host(`empty ${host} ${url}`).disk });
  await cluster.start(host, host === name ? url : host);
  const { store } = cluster.node(host).replica().status();
  await cluster.node("n1").directory.register({ name, url, store }, Infinity);
  return store;
}

const listedStores = (cluster: VirtualCluster): string[] =>
  cluster
    .node("n1")
    .directory.standbys()
    .map(({ store }) => store);

describe("a standby with the name or URL of a member", () => {
  it.each([
    ["name", "n3", "elsewhere"],
    ["URL", "s", "n3"],
  ])("replaces the dead voter whose %s it has", async (_, name, url) => {
    const cluster = await VirtualCluster.of(["n1", "n2", "n3"]);
    await cluster.node("n1").autopilot.configure({ kind: "set", replaceAfterMs: 4_000 }, Infinity);
    await cluster.stop("n3");
    await register(cluster, name, url);
    await cluster.waitUntil(() => cluster.node(name).role.current === "voter");
    const { configuration } = cluster.node(name).replica().status();
    const members = configuration?.kind === "stable" ? configuration.members : [];
    expect(members.map(({ node, address }) => `${node} ${address}`).toSorted()).toEqual([
      "n1 n1",
      "n2 n2",
      `${name} ${url}`,
    ]);
  });

  it.each(["n1", "n2"])("is rejected while the member %s responds", async (name) => {
    const cluster = await VirtualCluster.of(["n1", "n2"]);
    await expect(register(cluster, name, "s", "s")).rejects.toMatchObject({ reason: "MEMBER_EXISTS" });
  });

  it("is unregistered when the member returns", async () => {
    const cluster = await VirtualCluster.of(["n1", "n2", "n3"]);
    await cluster.stop("n3");
    const store = await register(cluster, "n3", "s", "s");
    await cluster.sleep(2 * sweepMs);
    expect(listedStores(cluster)).toEqual([store]);
    await cluster.start("n3");
    await cluster.sleep(2 * sweepMs);
    expect(listedStores(cluster)).toEqual([]);
  });
});

it("if two standbys claim the same name and URL, the one that responds at that URL keeps them", async () => {
  const cluster = await VirtualCluster.of(["n1"]);
  const first = await register(cluster, "s", "s");
  await expect(register(cluster, "s", "s", "clone")).rejects.toMatchObject({ reason: "NAME_EXISTS" });
  expect(listedStores(cluster)).toEqual([first]);
  await cluster.stop("s");
  Object.assign(cluster.host("s"), { disk: cluster.host("empty").disk });
  await cluster.start("s");
  const { store } = cluster.node("s").replica().status();
  await cluster.node("n1").directory.register({ name: "s", url: "s", store }, Infinity);
  expect(listedStores(cluster)).toEqual([store]);
});

it("the directory rejects a copy of a running standby, and accepts it once the original has stopped", async () => {
  const cluster = await VirtualCluster.of(["n1"]);
  const { directory } = cluster.node("n1");
  const store = await register(cluster, "s", "s");
  Object.assign(cluster.host("copy"), { disk: cluster.host("s").disk.clone() });
  await cluster.start("copy");
  for (const name of ["s", "copy"]) {
    await expect(directory.register({ name, url: "copy", store }, Infinity)).rejects.toThrow("is a copy of that of s");
  }
  expect(directory.standbys()).toMatchObject([{ name: "s", url: "s" }]);
  await cluster.stop("s");
  await directory.register({ name: "s", url: "copy", store }, Infinity);
  expect(directory.standbys()).toMatchObject([{ name: "s", url: "copy" }]);
});

it("a standby can change its advertised URL while it still responds at the old one", async () => {
  const cluster = await VirtualCluster.of(["n1"]);
  const { directory, replica } = cluster.node("n1");
  const store = await register(cluster, "s", "s");
  const probe = replica().probe.bind(replica());
  replica().probe = (_, deadline) => probe("s", deadline);
  await directory.register({ name: "s", url: "alias", store }, Infinity);
  expect(directory.standbys()).toMatchObject([{ url: "alias" }]);
});

it.each(["a graceful stop", "a crash"])(
  "the tokens of standbys that swap their URLs are accepted after %s",
  async (end) => {
    const testbed = await StandbyCluster.of(["a"]);
    await testbed.enableAuthentication("a");
    const send = (name: string, host: string, token?: string, stopping = false) => {
      const node = { name, peerUrl: `http://${host}:1`, storeId: name };
      return testbed.call("a", services.Standby.Register, { node, token: name.repeat(16), stopping }, token);
    };
    await send("s", "x", testbed.token);
    await send("t", "y", testbed.token);
    if (end === "a crash") await testbed.cluster.sleep(3 * sweepMs);
    else await Promise.all([send("s", "x", undefined, true), send("t", "y", undefined, true)]);
    await send("s", "y");
    expect(testbed.listedStandbys("a")).toEqual(["s"]);
    await send("t", "x");
    expect(
      testbed
        .node("a")
        .directory.standbys()
        .map(({ url }) => url),
    ).toEqual(["http://y:1", "http://x:1"]);
  },
);
