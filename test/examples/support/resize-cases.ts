import { readdirSync } from "node:fs";
import { join } from "node:path";
import type { Client } from "@quorate/client";
import type { Cluster, ManagedProcess } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withEmptyCluster } from "../../cluster/support/cluster-fixture.ts";
import { Fleet } from "./fleet.ts";
import { Operator } from "./operator.ts";
import { environmentOf, type Language, lastNumber, type StartExample, watchedStates } from "./programs.ts";

/** A failpoint in each phase of a change. */
const stepOfPhase = {
  PROBING: "reconfig-probe",
  JOINT: "reconfig-adopt-joint",
  CATCH_UP: "reconfig-copy",
  COMMITTING: "reconfig-decide-stable",
  ADOPTING: "reconfig-adopt-stable",
  DONE: "reconfig-done",
};

const seededKeys = Array.from({ length: 200 }, (_, index) => `seed/${1_000 + index}`);

/** Tests the controller and the client together, with mutual TLS and authentication. */
export function testResizing(language: Language): void {
  it("one controller resizes, repairs and moves a cluster under a client, and takes a backup that restores", async (context) => {
    await withApplication(await language(context), undefined, async (fleet, operator, holder, cluster) => {
      await resize(fleet, operator, holder);
      for (const name of fleet.desired) {
        await operator.change({ moved: [name] }, async () => {
          await fleet.move(name);
          fleet.desire(fleet.desired);
        });
        await waitForWrite(holder);
      }
      await checkBackup(cluster, fleet, holder);
    });
  });

  it("the controller reports an aborted change, and tries again under a new id", async (context) => {
    await withApplication(await language(context), stepOfPhase.CATCH_UP, async (_, operator) => {
      const results = await operator.addFailingNode("n4");
      expect(results).toEqual(["ABORTED added=n4 removed= moved=", "DONE added=n4 removed= moved="]);
    });
  });
}

/** Like {@link testResizing}, with crashes. Select a phase with `-t`. */
export function testCrashes(language: Language): void {
  it.for(Object.entries(stepOfPhase))(
    "resizing, repairing and moving converge if the controller and the coordinator are killed in phase %s",
    async ([, step], context) => await withApplication(await language(context), step, resize),
  );
}

async function resize(fleet: Fleet, operator: Operator, holder: ManagedProcess): Promise<void> {
  const replace = async (removed: readonly string[], added: readonly string[], damage?: () => Promise<unknown>) => {
    await operator.change({ added, removed }, async () => {
      await (damage?.() ?? fleet.start(...added));
      fleet.desire([...fleet.desired.filter((name) => !removed.includes(name)), ...added].toSorted());
    });
    // The controller has reported DONE, so the removed nodes may be turned off.
    for (const name of removed) if (!added.includes(name)) await fleet.node(name).kill();
    await waitForWrite(holder);
  };
  await replace([], ["n4", "n5"]);
  await replace(["n1", "n2"], []);
  await replace(["n3"], ["n6"], () => Promise.all([fleet.node("n3").kill(), fleet.start("n6")]));
  await replace(["n4"], ["n4"], () => fleet.wipe("n4"));
  await replace(["n4", "n5", "n6"], ["n7", "n8", "n9"]);
}

/** Runs `body` while one client counts under a lock, one waits for it and one watches. They know only the first members. */
async function withApplication(
  start: StartExample,
  step: string | undefined,
  body: (fleet: Fleet, operator: Operator, holder: ManagedProcess, cluster: Cluster) => Promise<void>,
): Promise<void> {
  await withEmptyCluster({ flags: [], tls: true }, async (cluster) => {
    const fleet = new Fleet(cluster, step);
    await fleet.form(["n1", "n2", "n3"]);
    await fleet.withClient((client) => Promise.all(seededKeys.map((key) => client.put(key, key))));
    const env = { ...environmentOf(cluster), QUORATE_TOKEN_FILE: fleet.tokenFiles.app };
    const count = ["--ttl", `${hangMs / 1_000}`, "count", "app/count"];
    const [holder, watcher] = [start("client", count, env), start("client", ["watch", "app/"], env)];
    await waitForWrite(holder);
    const rival = start("client", count, env);

    await body(fleet, new Operator(start, fleet, env), holder, cluster);

    expect([rival.running(), rival.output()]).toEqual([true, ""]);
    // Each write expects the version of the one before, so the holder would have failed after a lost or doubled write.
    expect((await holder.stop()).code, holder.stderr()).toBe(0);
    await waitForWrite(rival);
    await rival.stop();
    expect(lastNumber(rival, "locked with fence")).toBeGreaterThan(lastNumber(holder, "locked with fence"));
    const stored = await fleet.withClient(readCount);
    // The last write may have been applied without being printed.
    expect(stored - lastNumber(rival, "counted")).toBeOneOf([0, 1]);
    expect(Number(/^counted (\d+)/m.exec(rival.stdout())?.[1])).toBeGreaterThan(lastNumber(holder, "counted"));
    await eventually(() => expect(Number(watchedStates(watcher).at(-1)?.["app/count"])).toBeGreaterThanOrEqual(stored));
    const watched = watchedStates(watcher).map((state) => Number(state["app/count"] ?? 0));
    expect(watched).toEqual(watched.toSorted((a, b) => a - b));
  });
}

async function waitForWrite(holder: ManagedProcess): Promise<void> {
  const before = lastNumber(holder, "counted");
  await eventually(`${holder.name} to write`, () => lastNumber(holder, "counted") > before || !holder.running());
  expect(holder.stderr()).toBe("");
}

/** Returns the counter, and checks that the seeded keys are there too. */
async function readCount(client: Client): Promise<number> {
  const values = await Promise.all(["app/count", ...seededKeys].map((key) => client.get(key)));
  const [count, ...seeded] = values.map((entry) => Buffer.from(entry?.value ?? []).toString());
  expect(seeded).toEqual(seededKeys);
  return Number(count);
}

async function checkBackup(cluster: Cluster, fleet: Fleet, holder: ManagedProcess): Promise<void> {
  const list = () => readdirSync(fleet.backups).filter((name) => name.endsWith(".backup"));
  const [counted, { length }] = [lastNumber(holder, "counted"), list()];
  // The next backup may have begun already.
  const name = await eventually("a new backup", () => list().toSorted()[length + 1]);
  const flags = ["--form", "--restore", join(fleet.backups, name)];
  const { info } = await cluster.start("restored", flags);
  expect(await fleet.withClient(readCount, [info.grpcUrl])).toBeGreaterThanOrEqual(counted);
}
