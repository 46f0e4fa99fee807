// @isolated: mocks the snapshot file
import { expect, it, vi } from "vitest";
import { TestCluster, bytes, call } from "../gateway/gateways.test-support.ts";
import { settle } from "../log/logs.test-support.ts";
import type { readBlocks } from "../snapshot/file.ts";
import { noAccounts } from "./accounts.ts";
import { restoreSnapshot } from "./restore.ts";

const [keys, blockBytes] = [20, 256 * 1_024];
const file = { path: "", checksum: "abc", revision: 2, accounts: noAccounts, keys, leases: 0, sizeBytes: 0 };

// Fake time would run on while a file is read.
vi.mock("../snapshot/file.ts", async (original) => ({
  ...(await original<object>()),
  async readBlocks(...[, visit]: Parameters<typeof readBlocks>) {
    const fields = { value: new Uint8Array(blockBytes), createRevision: 2, modRevision: 2, version: 1, lease: 0n };
    for (let index = 0; index < keys; index++)
      await visit({ revision: 0, leases: [], kvs: [{ key: bytes(`k${index}`), ...fields }] });
  },
}));

it.each([
  { blockMs: 12_000, gapMs: 1_000, copiesMax: 1 },
  { blockMs: 12_000, gapMs: 0, copiesMax: 3 },
])(
  "members that start $gapMs ms apart finish a restore whose blocks take $blockMs ms each",
  async ({ blockMs, gapMs, copiesMax }) => {
    const cluster = new TestCluster();
    cluster.bytesPerMs = blockBytes / blockMs;
    let copies = 0;
    const report = (message: string): void => {
      if (message.startsWith("restoring") && ++copies > copiesMax) throw new Error("too many takeovers");
    };
    const restores = [];
    for (const name of ["a", "b", "c"]) {
      restores.push(
        restoreSnapshot(file, { client: cluster.createClient(name), namespace: "test", report, warn: report }),
      );
      await vi.advanceTimersByTimeAsync(gapMs);
    }
    const origins = await settle(Promise.all(restores));
    cluster.bytesPerMs = Number.POSITIVE_INFINITY;
    const gateway = await cluster.open("d", { sizes: undefined });
    const { count, header } = await call(gateway, "range", { key: bytes("k"), rangeEnd: bytes("l") });
    expect(count).toBe(keys);
    expect(origins).toEqual(restores.map(() => ({ checksum: "abc", revision: header.revision, isUnchanged: true })));
  },
);

it("does not take over a restore whose rounds take 6 s", async () => {
  const cluster = new TestCluster();
  // A write waits for the round in flight, and commits with the next one.
  cluster.writeDelayMs = () => 12_000 - (performance.now() % 6_000);
  const report = vi.fn<(message: string) => void>();
  const restoreAt = (name: string) =>
    restoreSnapshot(file, { client: cluster.createClient(name), namespace: "test", report, warn: report });
  const first = restoreAt("a");
  while (report.mock.calls.length === 0) await vi.advanceTimersByTimeAsync(1_000);
  await settle(Promise.all([first, restoreAt("b")]));
  expect(report.mock.calls).toEqual([[expect.stringContaining("restoring")]]);
});
