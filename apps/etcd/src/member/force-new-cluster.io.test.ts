// @isolated: mocks node:fs/promises and @quorate/node
import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import type * as Fs from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { inspectDataDirectory } from "./data-directory.ts";
import { forceNewCluster } from "./force-new-cluster.ts";

const disk = vi.hoisted(() => ({ changesLeft: Number.POSITIVE_INFINITY }));

vi.mock("node:fs/promises", async (original) => {
  const fs = await original<typeof Fs>();
  const failing = (["mkdir", "rename", "rm", "writeFile"] as const).map(
    (name) =>
      [
        name,
        (...args: unknown[]): unknown =>
          disk.changesLeft-- > 0 ? Reflect.apply(fs[name], fs, args) : Promise.reject(new Error("crash")),
      ] as const,
  );
  return { ...fs, ...Object.fromEntries(failing) };
});

// The file CURRENT shows how often a store was rescued.
vi.mock("@quorate/node", () => ({
  async rescue({ from: [from], dir }: { from: [string]; dir: string }) {
    mkdirSync(dir);
    writeFileSync(join(dir, "CURRENT"), `rescued ${readFileSync(join(from, "CURRENT"), "utf8")}`);
    return { clusterId: crypto.randomUUID(), mayMiss: [], repairs: [] };
  },
}));

function createMember(storeFolder = "node") {
  const dataDir = mkdtempSync(join(tmpdir(), "quorate-force-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const fill = (): void => {
    mkdirSync(join(dataDir, storeFolder), { recursive: true });
    writeFileSync(join(dataDir, storeFolder, "CURRENT"), "data");
    writeFileSync(join(dataDir, storeFolder, "quorate-member.json"), '{"others":["m2"]}');
  };
  const start = (isRequested: boolean, hasQuorum = false) =>
    forceNewCluster({ dataDir, name: "m1", url: "m1", isRequested, hasQuorum: async () => hasQuorum, warn: () => {} });
  const read = () => readFileSync(join(inspectDataDirectory(dataDir).directory, "CURRENT"), "utf8");
  return { dataDir, fill, start, read };
}

it.each(["node", "."])("replaces the store in %s exactly once, wherever it crashes", async (folder) => {
  for (let [changes, hasCrashed] = [0, true]; hasCrashed; changes++) {
    for (const keepsFlag of [true, false]) {
      const { dataDir, fill, start, read } = createMember(folder);
      fill();
      writeFileSync(join(dataDir, "new-cluster-peer.key"), "");
      disk.changesLeft = changes;
      await start(true).catch(() => undefined);
      hasCrashed = disk.changesLeft < 0;
      disk.changesLeft = Number.POSITIVE_INFINITY;
      expect(inspectDataDirectory(dataDir).hasCluster).toBe(true);
      await start(keepsFlag);
      await start(keepsFlag);
      expect(inspectDataDirectory(dataDir).hasCluster).toBe(true);
      expect(read()).toMatch(keepsFlag ? /^rescued data$/ : /^(rescued )?data$/);
      expect(readdirSync(dataDir)).toContain("new-cluster-peer.key");
    }
  }
});

it("ignores the flag on a member that joined with it, until a start without it", async () => {
  const { fill, start } = createMember();
  await start(true);
  fill();
  expect([await start(true), await start(false), await start(true)]).toEqual([false, false, true]);
});

it("refuses if another member has a quorum, and until a start without the flag", async () => {
  const { fill, start, read } = createMember();
  fill();
  await expect(start(true, true)).rejects.toThrow("the member at m2 had a quorum");
  await expect(start(true)).rejects.toThrow("the member at m2 had a quorum");
  await start(false);
  expect(read()).toBe("data");
  expect(await start(true)).toBe(true);
});

it("refuses on a learner, which has no data", async () => {
  const { dataDir, start } = createMember();
  writeFileSync(join(dataDir, "quorate-standby.json"), "{}");
  await expect(start(true)).rejects.toThrow("m1 is a learner and stores no data");
});

it("keeps the store while a restored snapshot is not loaded yet", async () => {
  const { dataDir, fill, start } = createMember();
  fill();
  mkdirSync(join(dataDir, "restore"));
  expect(await start(true)).toBe(false);
});
