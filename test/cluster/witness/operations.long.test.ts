import { readFile, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { collect } from "../../chaos/load/collect.ts";
import { eventually, inParallel } from "../support/bed.ts";
import { quorate } from "../support/cli.ts";
import { WitnessBed, withinMs } from "./bed.ts";
import { startWorkload } from "./workload.ts";

const keys = Number(process.env["WITNESS_KEYS"] ?? 1_000);
const voters = { n1: "voter", n2: "voter" };
const layout = { ...voters, w1: "witness" };

let bed: WitnessBed;

async function textOf(via: string, key: string): Promise<string | undefined> {
  const entry = await bed.client([via]).get(key);
  return entry && Buffer.from(entry.value).toString();
}

/** Runs a membership command, and retries the failures that a backup, a failover or a stalled node can cause. */
async function change(via: string, ...words: readonly string[]): Promise<void> {
  const end = await eventually(`an attempt of ${words.join(" ")}`, withinMs, async () => {
    const attempt = await bed.cli(via, ...words);
    return /EPOCH_MISMATCH|RECONFIG_IN_PROGRESS|RECONFIG_ABORTED/.test(attempt.stderr) ? undefined : attempt;
  });
  expect(end).toMatchObject({ code: 0 });
}

// The tests share one cluster, and run in order.
describe("a cluster with a witness, TLS and authentication", { timeout: 4 * withinMs }, () => {
  beforeAll(async () => {
    bed = await WitnessBed.create();
    await Promise.all([bed.start("n1", "--form"), bed.start("n2", "--standby"), bed.start("n3", "--standby")]);
    const client = bed.client(["n1"]);
    await client.reconfigure(["n1", "n2", "n3"].map((name) => ({ name, peerUrl: bed.url(name) })));
    await bed.enableAuthentication("n1");
    const filler = bed.client(["n1"]);
    await inParallel(Array(keys).keys(), 512, async (index) => void (await filler.put(`key/${index}`, "value")));
  }, 4 * withinMs);
  afterEach(({ task }) => {
    if (task.result?.state === "fail") console.error(bed.cluster.logs());
  });
  afterAll(() => bed.close());

  it("converts to two voters and a witness and back, while every service is in use", async () => {
    let names = ["n1", "n2", "n3"];
    await bed.start("w0", "--standby", "--role", "witness");
    const w0 = ["w0", "--peer-urls", bed.url("w0")];
    expect((await bed.cli("n1", "member", "add", ...w0, "--role", "witness")).stderr).toContain("at most two voters");
    expect((await bed.cli("n1", "member", "replace", "n3", ...w0)).stderr).toContain("was started as a witness");
    const workload = startWorkload(bed, () => names, true);
    onTestFinished(() => workload.stop());
    await change("n1", "member", "replace", "n3", ...w0, "--role", "witness");
    names = ["n1", "n2", "w0"];
    await bed.untilRoles({ ...voters, w0: "witness" });

    await bed.start("n4", "--standby");
    await change("w0", "member", "replace", "w0", "n4", "--peer-urls", bed.url("n4"), "--role", "voter");
    names = ["n1", "n2", "n4"];
    await bed.untilRoles({ ...voters, n4: "voter" });

    await bed.start("w1", "--standby", "--role", "witness");
    const members = Object.keys(layout).map((name) => `${name}=${bed.url(name)}`);
    await change("n2", "reconfig", "--members", members.join(), "--witness", "w1");
    names = Object.keys(layout);
    await bed.untilRoles(layout);

    const services = ["put", "increment", "transfer", "lock", "ttl", "alarm", "watch", "snapshot", "backup"];
    await workload.untilApplied(services);
    expect(await workload.check()).toEqual([]);
    expect(await collect(bed.client(["w1"]).listKeys({ prefix: "key/" }))).toHaveLength(keys);
  });

  it("fails over before a voter shuts down, and serves all requests with one voter", async () => {
    const [n1, w1] = [bed.client(["n1"]), bed.client(["w1"])];
    await bed.client(["n2"]).put("expiring", "value", { ttlMs: 3_000 });
    await bed.client(["n2"]).machine("reminder", "handover").execute("set", { afterMs: 3_000 });
    expect(await bed.process("n2").stop()).toMatchObject({ code: 0 });
    // Not polled: the failover must precede the exit.
    expect(await n1.status(bed.url("n1"))).toMatchObject({ degraded: true, failuresTolerated: 0 });
    await w1.put("degraded", "written with one voter");
    await expect.poll(() => w1.get("expiring"), { timeout: withinMs }).toBeUndefined();
    await expect
      .poll(() => w1.machine("reminder", "handover").get(), { timeout: withinMs })
      .toMatchObject({ state: { rings: 1 } });
    expect(await n1.health(bed.url("n1"))).toBe("serving");
    expect((await bed.cli("n1", "endpoint", "health")).code).not.toBe(0);
    await bed.untilRoles({ ...layout, n2: "suspended" }, ["w1"]);
    const { stdout, stderr } = await bed.cli("w1", "member", "list");
    expect(stdout).toMatch(/^n2, (member|unreachable), .*, suspended, -$/m);
    expect(stderr).toContain("degraded: n2 is suspended");
    expect(await bed.cli("w1", "backup", "save", join(bed.cluster.directory, "degraded.backup"))).toMatchObject({
      code: 0,
    });
    // The cluster is already at the newest level, so the suspended voter need not respond.
    expect(await bed.cli("w1", "upgrade")).toMatchObject({ code: 0 });
  });

  it("updates the configuration when the only voter, a suspended voter or the witness changes its address", async () => {
    const untilFollowed = async (name: string): Promise<void> => {
      const client = bed.client([name]);
      const urls = async () => (await client.members()).members.map(({ peerUrl }) => peerUrl);
      await expect.poll(urls, { timeout: withinMs }).toContain(bed.url(name));
      await bed.untilRoles(layout);
    };
    for (const name of ["n1", "n2", "w1"]) {
      await bed.process(name).stop();
      await bed.move(name);
      await Promise.all([bed.start(name), name === "n1" && bed.start("n2")]);
      await untilFollowed(name);
    }
    expect(await textOf("n2", "degraded")).toBe("written with one voter");
    await change("w1", "upgrade");
    await bed.untilRoles(layout);
  });

  it.each(["n2", "w1"])("replaces the damaged store of %s, which keeps its role", async (name) => {
    const client = bed.client([name]);
    const { storeId } = await client.status(bed.url(name));
    const { directory } = bed.process(name);
    await bed.process(name).kill();
    const manifest = (await readdir(directory)).find((file) => file.startsWith("MANIFEST-"))!;
    await writeFile(join(directory, manifest), (await readFile(join(directory, manifest))).fill(7, 8, 40));
    await bed.start(name);
    await bed.untilRoles(layout);
    expect((await client.status(bed.url(name))).storeId).not.toBe(storeId);
    expect(await textOf(name, "degraded")).toBe("written with one voter");
  });

  it("cannot serve without the only voter, rejects anonymous callers even then, and can be rescued", async () => {
    await bed.process("n2").stop();
    await bed.untilRoles({ ...layout, n2: "suspended" }, ["n1", "w1"]);
    await bed.client(["n1"]).put("last", "only on n1");
    await Promise.all(["n1", "w1"].map((name) => bed.process(name).kill()));
    await Promise.all(["n2", "w1"].map((name) => bed.listen(name)));
    await expect(bed.client(["n2", "w1"], { timeoutMs: 3_000 }).get("key/0")).rejects.toMatchObject({
      outcome: "not-applied",
    });
    const anonymous = bed.client(["w1"], { token: undefined });
    await expect(anonymous.examine(bed.url("w1"))).rejects.toMatchObject({
      reason: expect.stringMatching(/UNAUTHENTICATED|NOT_READY|NO_QUORUM/),
    });
    await Promise.all(["n2", "w1"].map((name) => bed.process(name).kill()));

    const rescue = (...names: readonly string[]) =>
      quorate([
        "rescue",
        ...names.map((name) => bed.process(name).directory),
        "--unsafe",
        "--out",
        join(bed.cluster.directory, names.join("-") + ".backup"),
      ]);
    expect((await rescue("w1")).stderr).toContain("requires the store of a voter");
    expect((await rescue("n2", "w1")).stdout).toContain("writes stored only on n1");
    expect((await rescue("n1")).stdout).toContain("no acknowledged write is missing");
    await bed.start("r1", "--form", "--restore", join(bed.cluster.directory, "n1.backup"));
    expect(await textOf("r1", "last")).toBe("only on n1");
    await bed.start("r2", "--form", "--restore", join(bed.cluster.directory, "degraded.backup"));
    expect(await textOf("r2", "degraded")).toBe("written with one voter");
  });
});
