import { copyFileSync } from "node:fs";
import { join } from "node:path";
import type { Client } from "@quorate/client";
import { quorate } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import parcel from "./support/parcel.ts";
import { install, openClient } from "./support/fixture.ts";
import { timeoutFlags } from "./support/release.ts";

const names = ["n1", "n2", "n3"];
const scansEach = 20;

it("state machines run on nodes of release 0.2.0 and current nodes together, and send messages after the upgrade", async () => {
  const { project, script } = await install("0.2.0");
  const [file, oldFile] = [join(import.meta.dirname, "support/parcel.ts"), join(project, "parcel.ts")];
  copyFileSync(file, oldFile);
  await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
    await cluster.form(...names.map((name) => ({ name, script, flags: ["--machines", oldFile] })));
    const upgradeNode = async (name: string): Promise<void> => {
      const { grpcUrl } = cluster.node(name).info;
      await cluster.node(name).stop();
      await cluster.start(name, ["--listen-url", grpcUrl, "--machines", file]);
    };
    await upgradeNode("n3");
    const clients = names.map((name) => openClient({ endpoints: cluster.endpoints(name), discovery: false }));
    const [old, , current] = clients as [Client, Client, Client];
    const waitForState = (id: string, expected: object) =>
      eventually(async () => {
        expect(await current.machine(parcel, id).get()).toMatchObject({ state: expected });
      });

    // Contention makes the nodes forward transitions and deletions to each other.
    const runContendedCalls = async (client: Client): Promise<void> => {
      for (let scan = 0; scan < scansEach; scan++) {
        await client.machine(parcel, "shared").execute("scan");
        await client.machine(parcel, "deleted").execute("scan");
        await client.machine(parcel, "deleted").delete();
      }
    };
    await Promise.all(clients.map(runContendedCalls));
    await waitForState("shared", { scans: names.length * scansEach });
    expect(await old.machine(parcel, "deleted").get()).toMatchObject({ version: 0 });
    for (const [index, client] of clients.entries()) await client.machine(parcel, `p${index}`).execute("plan");
    for (const index of clients.keys()) await waitForState(`p${index}`, { reminders: 1 });

    const outdated = { reason: "MEMBER_OUTDATED", outcome: "not-applied" };
    for (const transition of ["ship", "close"] as const) {
      await expect(current.machine(parcel, "shared").execute(transition)).rejects.toMatchObject(outdated);
    }

    for (const name of ["n1", "n2"]) await upgradeNode(name);
    await current.upgrade();
    await eventually("the first message", () => current.machine(parcel, "shared").execute("ship"));
    await waitForState("depot", { scans: 1 });
  });
});

it("`quorate state` and `doctor` work with a node of release 0.4.0, and the later commands say that it is too old", async () => {
  const { project, script } = await install("0.4.0");
  const file = join(project, "parcel.ts");
  copyFileSync(join(import.meta.dirname, "support/parcel.ts"), file);
  await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
    await cluster.form({ name: "n1", script, flags: ["--machines", file] });
    const env = { QUORATE_ENDPOINTS: cluster.endpoints().join(), QUORATE_TIMEOUT: `${hangMs}ms` };
    await quorate(["execute", "parcel", "p", "scan"], { env });
    const state = ["state", "parcel", "p", "-w", "json"];
    const { stdout } = await quorate(state, { env, script });
    expect(stdout).toContain('"scans":1');
    expect(await quorate(state, { env })).toMatchObject({ code: 0, stdout });
    expect(await quorate(["doctor"], { env })).toMatchObject({
      stdout: expect.not.stringContaining("instance"),
      stderr: "",
    });
    for (const command of [["history"], ["instances", "pause"]]) {
      const { stderr } = await quorate([...command, "parcel", "p"], { env });
      expect(stderr).toMatch(/older release.*UNIMPLEMENTED, outcome: not-applied/);
    }
  });
});
