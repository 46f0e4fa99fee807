import { cpSync, mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { connect } from "@quorate/client";
import { type Cluster, quorate } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { hangMs } from "@quorate/harness/wait";
import { openLevelStore } from "@quorate/store-level";
import { setAsideStore } from "@quorate/store-level/internal";
import { expect, it } from "vitest";
import { withEmptyCluster } from "./support/cluster-fixture.ts";

const names = ["n1", "n2", "n3"] as const;
const waits = /is moved to damaged-DATE and replaced once the other members have a quorum/;

/** Snapshots one volume after each write, and reverts all of them. Returns the flags that restart each node. */
async function revertToStaggeredSnapshots(cluster: Cluster, hasWitness: boolean): Promise<Map<string, string[]>> {
  const flags = new Map<string, string[]>();
  for (const name of names) {
    const role = hasWitness && name === "n3" ? ["--role", "witness"] : [];
    flags.set(name, ["--listen-url", `http://127.0.0.1:${await freePort()}`, ...role]);
  }
  const first = await cluster.start("n1", [...flags.get("n1")!, "--form"]);
  for (const name of names.slice(1)) await cluster.start(name, [...flags.get(name)!, "--join", first.info.grpcUrl]);
  const client = connect({ endpoints: cluster.endpoints("n1"), timeoutMs: hangMs });
  for (const name of names) {
    await client.put(`before the snapshot of ${name}`, "v");
    // A graceful stop makes the others learn the node's last batch, and the node persist theirs.
    const node = cluster.node(name);
    await node.stop();
    cpSync(node.directory, `${node.directory}.snapshot`, { recursive: true });
    await cluster.start(name, flags.get(name)!);
  }
  client.close();
  for (const name of names) {
    const node = cluster.node(name);
    await node.kill();
    rmSync(node.directory, { recursive: true });
    renameSync(`${node.directory}.snapshot`, node.directory);
  }
  return flags;
}

async function rescueAndRestore(cluster: Cluster, directories: readonly string[], run: string): Promise<string> {
  const file = join(cluster.directory, `${run}.backup`);
  const rescued = await quorate(["rescue", ...directories, "--unsafe", "--out", file]);
  expect(rescued).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("is older than the state that its peers saw"),
  });
  const node = await cluster.start(run, ["--form", "--restore", file]);
  const got = await quorate(["get", "before the snapshot of n2", "--endpoints", node.info.grpcUrl]);
  expect(got).toMatchObject({ code: 0 });
  await node.kill();
  return rescued.stdout;
}

it.each([
  ["three voters", false],
  ["two voters and a witness", true],
])(
  "%s that are restored from staggered snapshots keep their stores, and doctor's advice works",
  async (_, hasWitness) => {
    await withEmptyCluster({ flags: [] }, async (cluster) => {
      const flags = await revertToStaggeredSnapshots(cluster, hasWitness);
      const nodes = names.map((name) => cluster.spawn(name, flags.get(name)!));
      for (const node of nodes.slice(0, 2)) await node.waitFor(waits);
      const endpoints = names.map((name) => flags.get(name)![1]).join();
      const doctor = await quorate(["doctor", "--endpoints", endpoints]);
      expect(doctor.code).toBe(5);
      expect(doctor.stdout).toMatch(
        /`quorate rescue DIR... --unsafe --out FILE` on the data directories of n1, n2, n3/,
      );
      expect(doctor.stdout).not.toMatch(/fix: restart/);
      await Promise.all(nodes.map((node) => node.stop()));
      const directories = names.map((name) => join(cluster.directory, name));
      expect(directories.flatMap((each) => readdirSync(each)).filter((name) => name.startsWith("damaged-"))).toEqual(
        [],
      );
      await rescueAndRestore(cluster, directories, "from-place");

      // The others can also lose their quorum after a store was moved aside, and before its replacement is complete.
      for (const directory of directories.slice(0, 2)) await setAsideStore(directory, "damaged-2");
      const blank = openLevelStore({ directory: join(cluster.directory, "n1") });
      await blank.open();
      await blank.close();
      mkdirSync(join(cluster.directory, "n1", "damaged-3"));
      expect(await rescueAndRestore(cluster, directories, "from-aside")).toContain(join("n2", "damaged-2"));
    });
  },
);
