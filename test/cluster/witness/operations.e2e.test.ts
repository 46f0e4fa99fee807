import { readFile, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { quorate } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { SecureCluster, withinMs } from "./secure-cluster.ts";
import { startWorkload } from "./workload.ts";

const keys = Number(process.env["WITNESS_KEYS"] ?? 1_000);
const voters = { n1: "voter", n2: "voter" };
const layout = { ...voters, w1: "witness" };

let fixture: SecureCluster;

async function getText(via: string, key: string): Promise<string | undefined> {
  const entry = await fixture.client([via]).get(key);
  return entry && Buffer.from(entry.value).toString();
}

/** Runs a membership command, and retries the failures that a backup, a failover or a stalled node can cause. */
async function runMembershipCommand(via: string, ...args: readonly string[]): Promise<void> {
  const end = await eventually(`an attempt of ${args.join(" ")}`, async () => {
    const attempt = await fixture.cli(via, ...args);
    return /EPOCH_MISMATCH|RECONFIG_IN_PROGRESS|RECONFIG_ABORTED/.test(attempt.stderr) ? undefined : attempt;
  });
  expect(end).toMatchObject({ code: 0 });
}

// The tests share one cluster, and run in order.
describe("a cluster with a witness, TLS and authentication", { timeout: 10 * withinMs }, () => {
  beforeAll(async () => {
    fixture = await SecureCluster.create();
    await Promise.all([
      fixture.start("n1", "--form"),
      fixture.start("n2", "--standby"),
      fixture.start("n3", "--standby"),
    ]);
    const client = fixture.client(["n1"]);
    await client.reconfigure(["n1", "n2", "n3"].map((name) => ({ name, peerUrl: fixture.url(name) })));
    await fixture.enableAuthentication("n1");
    const filler = fixture.client(["n1"]);
    await mapConcurrently(Array(keys).keys(), 32, async (index) => void (await filler.put(`key/${index}`, "value")));
  }, 10 * withinMs);
  afterEach(({ task }) => {
    if (task.result?.state === "fail") console.error(fixture.cluster.logs());
  });
  afterAll(() => fixture.close());

  it("converts to two voters and a witness and back, while every service is in use", async () => {
    let names = ["n1", "n2", "n3"];
    await fixture.start("w0", "--standby", "--role", "witness");
    const w0 = ["w0", "--peer-urls", fixture.url("w0")];
    expect((await fixture.cli("n1", "member", "add", ...w0, "--role", "witness")).stderr).toContain(
      "at most two voters",
    );
    expect((await fixture.cli("n1", "member", "replace", "n3", ...w0)).stderr).toContain("was started as a witness");
    const workload = startWorkload(fixture, () => names, true);
    onTestFinished(() => workload.stop());
    await runMembershipCommand("n1", "member", "replace", "n3", ...w0, "--role", "witness");
    names = ["n1", "n2", "w0"];
    await fixture.waitForRoles({ ...voters, w0: "witness" });

    await fixture.start("n4", "--standby");
    await runMembershipCommand(
      "w0",
      "member",
      "replace",
      "w0",
      "n4",
      "--peer-urls",
      fixture.url("n4"),
      "--role",
      "voter",
    );
    names = ["n1", "n2", "n4"];
    await fixture.waitForRoles({ ...voters, n4: "voter" });

    await fixture.start("w1", "--standby", "--role", "witness");
    const members = Object.keys(layout).map((name) => `${name}=${fixture.url(name)}`);
    await runMembershipCommand("n2", "reconfig", "--members", members.join(), "--witness", "w1");
    names = Object.keys(layout);
    await fixture.waitForRoles(layout);

    const services = ["put", "add", "transfer", "lock", "ttl", "alarm", "watch", "snapshot", "backup"];
    await workload.waitUntilApplied(services);
    expect(await workload.check()).toEqual([]);
    expect(await Array.fromAsync(fixture.client(["w1"]).listKeys({ prefix: "key/" }))).toHaveLength(keys);
  });

  it("fails over before a voter shuts down, and serves all requests with one voter", async () => {
    const [n1, w1] = [fixture.client(["n1"]), fixture.client(["w1"])];
    await fixture.client(["n2"]).put("expiring", "value", { ttlMs: 3_000 });
    await fixture.client(["n2"]).machine("reminder", "handover").execute("set", { afterMs: 3_000 });
    expect(await fixture.process("n2").stop()).toMatchObject({ code: 0 });
    // Check without polling, because the failover must complete before the voter exits.
    expect(await n1.status(fixture.url("n1"))).toMatchObject({ degraded: true, failuresTolerated: 0 });
    await w1.put("degraded", "written with one voter");
    await eventually(async () => expect(await w1.get("expiring")).toBeUndefined());
    await eventually(async () =>
      expect(await w1.machine("reminder", "handover").get()).toMatchObject({ state: { rings: 1 } }),
    );
    expect(await n1.health(fixture.url("n1"))).toBe("serving");
    expect((await fixture.cli("n1", "endpoint", "health")).code).not.toBe(0);
    await fixture.waitForRoles({ ...layout, n2: "suspended" }, ["w1"]);
    const { stdout, stderr } = await fixture.cli("w1", "member", "list");
    expect(stdout).toMatch(/^n2, (member|unreachable), .*, suspended, -$/m);
    expect(stderr).toContain("degraded: n2 is suspended");
    expect(await fixture.cli("w1", "backup", "save", join(fixture.cluster.directory, "degraded.backup"))).toMatchObject(
      {
        code: 0,
      },
    );
    // The cluster is already at the newest format level, so the suspended voter need not respond.
    expect(await fixture.cli("w1", "upgrade")).toMatchObject({ code: 0 });
  });

  it("updates the configuration when the only voter, a suspended voter or the witness changes its address", async () => {
    const waitForAddressUpdate = async (name: string): Promise<void> => {
      const client = fixture.client([name]);
      const listPeerUrls = async () => (await client.members()).members.map(({ peerUrl }) => peerUrl);
      await eventually(async () => expect(await listPeerUrls()).toContain(fixture.url(name)));
      await fixture.waitForRoles(layout);
    };
    for (const name of ["n1", "n2", "w1"]) {
      await fixture.process(name).stop();
      await fixture.assignNewAddress(name);
      await Promise.all([fixture.start(name), name === "n1" && fixture.start("n2")]);
      await waitForAddressUpdate(name);
    }
    expect(await getText("n2", "degraded")).toBe("written with one voter");
    await runMembershipCommand("w1", "upgrade");
    await fixture.waitForRoles(layout);
  });

  it.each(["n2", "w1"])("replaces the damaged store of %s, which keeps its role", async (name) => {
    const client = fixture.client([name]);
    const { storeId } = await client.status(fixture.url(name));
    const { directory } = fixture.process(name);
    await fixture.process(name).kill();
    const manifest = (await readdir(directory)).find((file) => file.startsWith("MANIFEST-"))!;
    await writeFile(join(directory, manifest), (await readFile(join(directory, manifest))).fill(7, 8, 40));
    await fixture.start(name);
    await fixture.waitForRoles(layout);
    expect((await client.status(fixture.url(name))).storeId).not.toBe(storeId);
    expect(await getText(name, "degraded")).toBe("written with one voter");
  });

  it("cannot serve without the sole voter, rejects anonymous callers even then, and can be recovered with quorate rescue", async () => {
    await fixture.process("n2").stop();
    await fixture.waitForRoles({ ...layout, n2: "suspended" }, ["n1", "w1"]);
    await fixture.client(["n1"]).put("last", "only on n1");
    await Promise.all(["n1", "w1"].map((name) => fixture.process(name).kill()));
    await Promise.all(["n2", "w1"].map((name) => fixture.startUntilListening(name)));
    await expect(fixture.client(["n2", "w1"], { timeoutMs: 3_000 }).get("key/0")).rejects.toMatchObject({
      outcome: "not-applied",
    });
    const anonymous = fixture.client(["w1"], { token: undefined });
    await expect(anonymous.examine(fixture.url("w1"))).rejects.toMatchObject({
      reason: expect.stringMatching(/UNAUTHENTICATED|NOT_READY|NO_QUORUM/),
    });
    await Promise.all(["n2", "w1"].map((name) => fixture.process(name).kill()));

    const runRescueCommand = (...names: readonly string[]) =>
      quorate([
        "rescue",
        ...names.map((name) => fixture.process(name).directory),
        "--unsafe",
        "--out",
        join(fixture.cluster.directory, names.join("-") + ".backup"),
      ]);
    expect((await runRescueCommand("w1")).stderr).toContain("requires the store of a voter");
    expect((await runRescueCommand("n2", "w1")).stdout).toContain("writes stored only on n1");
    expect((await runRescueCommand("n1")).stdout).toContain("no acknowledged write is missing");
    await fixture.start("r1", "--form", "--restore", join(fixture.cluster.directory, "n1.backup"));
    expect(await getText("r1", "last")).toBe("only on n1");
    await fixture.start("r2", "--form", "--restore", join(fixture.cluster.directory, "degraded.backup"));
    expect(await getText("r2", "degraded")).toBe("written with one voter");
  });
});
