// AUTOPILOT_KEYS sets the number of keys that every replacement copies.
import { rm } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import type { AutopilotStatus, Client } from "@quorate/client";
import { noImpairment } from "@quorate/harness/network";
import { eventually, hangMs } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { afterAll, beforeAll, expect, it, onTestFailed, onTestFinished } from "vitest";
import { SecureCluster } from "./witness/secure-cluster.ts";
import { startWorkload } from "./witness/workload.ts";

const keys = Number(process.env["AUTOPILOT_KEYS"] ?? 1_000);
const zones = { n1: "a", n2: "b", n3: "c", s1: "a", s2: "b", s3: "c" };
const voters = ["n1", "n2", "n3"] as const;
const standbys = ["s1", "s2", "s3"] as const;

let fixture: SecureCluster;

beforeAll(async () => {
  fixture = await SecureCluster.create({ proxies: true });
  await fixture.start("n1", "--form", "--zone", zones.n1);
  for (const name of ["n2", "n3"] as const)
    await fixture.start(name, "--join", fixture.url("n1"), "--zone", zones[name]);
  await fixture.enableAuthentication("n1");
  await Promise.all(
    standbys.map((name) =>
      fixture.start(name, "--join", fixture.url("n1"), "--role", "standby", "--zone", zones[name]),
    ),
  );
  const filler = fixture.client(voters);
  await mapConcurrently(Array(keys).keys(), 256, async (index) => void (await filler.put(`filled/${index}`, "value")));
});

afterAll(() => fixture.close());

function waitForStatus(
  client: Client,
  what: string,
  holds: (status: AutopilotStatus) => boolean,
): Promise<AutopilotStatus> {
  return eventually(what, async () => {
    const status = await client.autopilot.status({ timeoutMs: 5_000 });
    if (!holds(status)) throw new Error(`${status.state}: ${status.explanation}`);
    return status;
  });
}

const isHealthy = ({ reason }: AutopilotStatus): boolean => reason === "healthy";

it("autopilot does not replace a voter during a rolling reboot, a flapping link or a one-way partition", async () => {
  onTestFailed(() => console.error(fixture.cluster.logs()));
  const admin = fixture.client(standbys);
  const { epoch } = await fixture.client(["n1"]).members();
  // `replaceAfterMs` must exceed the duration of a reboot, which can be long on a busy machine.
  await admin.autopilot.set({ voters: 3, replaceAfterMs: 2 * hangMs });
  for (const name of voters) {
    await waitForStatus(admin, "a healthy cluster", isHealthy);
    await fixture.process(name).kill();
    await waitForStatus(
      admin,
      `the plan to replace ${name}`,
      ({ reason, next }) => reason === "voter-unreachable" && next?.remove === name,
    );
    await fixture.start(name, "--zone", zones[name]);
  }
  await waitForStatus(admin, "a healthy cluster", isHealthy);

  const replaceAfterMs = 10_000;
  const observer = fixture.client(["n3"]);
  await observer.autopilot.set({ replaceAfterMs });
  const drop = { kind: "drop" } as const;
  // Each node may dial the other, so one direction of traffic is part of two links.
  fixture.network.link("n1", "n2").set({ kind: "impair", there: drop, back: noImpairment });
  fixture.network.link("n2", "n1").set({ kind: "impair", there: noImpairment, back: drop });
  await waitForStatus(observer, "the partition to be noticed", ({ reason }) => reason === "degraded");
  await sleep(1.5 * replaceAfterMs);
  for (const endsAt = performance.now() + 1.5 * replaceAfterMs; performance.now() < endsAt;) {
    fixture.heal();
    await sleep(fixture.random.between(100, 1_500));
    fixture.network.link("n1", "n2").set({ kind: "refuse" });
    fixture.network.link("n2", "n1").set({ kind: "refuse" });
    await sleep(fixture.random.between(100, 3_000));
  }
  fixture.heal();
  const { history } = await waitForStatus(observer, "a healthy cluster", isHealthy);
  expect(history).toEqual([]);
  expect((await observer.members()).epoch).toBe(epoch);
});

it("autopilot replaces all three original voters under load, without losing a write or failing a call", async () => {
  onTestFailed(() => console.error(fixture.cluster.logs()));
  expect((await fixture.cli("s1", "autopilot", "set", "--voters", "3", "--replace-after", "6s")).code).toBe(0);
  const live = new Set(Object.keys(zones));
  const workload = startWorkload(fixture, () => [...live], false);
  onTestFinished(() => workload.stop());
  const acknowledged: string[] = [];

  for (const [round, victim] of voters.entries()) {
    const successor = standbys.at(round)!;
    const survivors = [...voters.slice(round + 1), ...standbys.slice(0, round)];
    const admin = fixture.client(survivors);
    await waitForStatus(admin, "a healthy cluster", isHealthy);
    const repaired = new AbortController();
    // Each client knows one voter, so an error there cannot be hidden by a failover.
    const writing = Promise.all(
      survivors.map(async (name) => {
        const client = fixture.client([name]);
        for (; !repaired.signal.aborted; await sleep(10)) {
          const key = `written/${name}/${acknowledged.length}`;
          await client.put(key, name);
          acknowledged.push(key);
          await client.put("contended", name);
          expect(await client.get(key)).toBeDefined();
        }
      }),
    );
    live.delete(victim);
    await fixture.process(victim).kill();
    await rm(fixture.process(victim).directory, { recursive: true });
    const roles = Object.fromEntries([...survivors, successor].map((name) => [name, "voter"]));
    await Promise.all([fixture.waitForRoles(roles).finally(() => repaired.abort()), writing]);
  }

  const client = fixture.client(standbys);
  const { history } = await waitForStatus(client, "a healthy cluster", isHealthy);
  expect(history.filter(({ outcome }) => outcome === "done").map(({ action }) => action)).toEqual(
    voters.map((remove, round) => ({ cause: "dead", remove, add: standbys[round] })),
  );
  await workload.waitUntilApplied(["put", "get", "add", "transfer"]);
  expect(await workload.check()).toEqual([]);
  expect(await Array.fromAsync(client.listKeys({ prefix: "written/" }))).toEqual(acknowledged.toSorted());
  expect(await Array.fromAsync(client.listKeys({ prefix: "filled/" }))).toHaveLength(keys);
});
