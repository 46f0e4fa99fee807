import { mkdtemp, readFile, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "@quorate/harness/wait";
import { refuseLeftovers } from "@quorate/store-level/internal";
import { pino } from "pino";
import { expect, it, onTestFinished } from "vitest";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { deleteKey } from "@quorate/services/store/kv/kv";
import { persistLeaseAges } from "../start/lease-age-file.ts";
import { LeaseAges } from "@quorate/services/store/leases/ages";
import { LeaseExpiry } from "@quorate/services/store/leases/expiry";
import { endLease, grantLease, renewLease, readLeaseStatus } from "@quorate/services/store/leases/lease";
import { ManualClock } from "@quorate/services/store/base/manual-clock.test-support";
import { putWithLease } from "@quorate/services/store/leases/put";

const noDeadline = Number.POSITIVE_INFINITY;

/** Simulates a process whose clock starts at 0 and whose lease age log is `disk.text`. */
function startProcess(disk: { text: string; isFull?: boolean }) {
  const clock = new ManualClock();
  const ages = new LeaseAges(clock);
  const write = async (text: string) => {
    if (disk.isFull === true) throw new Error("ENOSPC");
    disk.text = text;
  };
  ages.resume(disk.text, {
    append: (lines) => write(disk.text + [...lines].join("")),
    replace: (lines) => write([...lines].join("")),
  });
  return {
    clock,
    ages,
    ageOf: (register: string, renewal = "r1") => clock.now() - ages.see(register, renewal, 20_000).atMs,
  };
}

it("R24: the time since a lease's last renewal accumulates across restarts, and is reset by a renewal", async () => {
  const disk = { text: "" };
  for (let run = 0; run < 5; run++) {
    const { clock, ageOf } = startProcess(disk);
    expect([ageOf("a"), ageOf("b", `r${run}`)]).toEqual([run * 3_000, 0]);
    await clock.advance(3_400);
  }
});

it("the age of a deleted lease is not restored after a restart", async () => {
  const disk = { text: "" };
  const { clock, ages, ageOf } = startProcess(disk);
  ageOf("a");
  await clock.advance(500);
  expect(startProcess({ ...disk }).ages.size).toBe(1);
  ages.forget("a");
  await clock.advance(500);
  expect(startProcess(disk).ages.size).toBe(0);
});

it("a truncated or corrupt lease age log never makes a lease older", async () => {
  const disk = { text: "" };
  const { clock, ageOf } = startProcess(disk);
  await clock.advance(1_000);
  ageOf("a");
  await clock.advance(2_000);
  const { text } = disk;
  expect(startProcess({ text }).ageOf("a")).toBe(2_000);
  for (let at = 0; at < text.length; at++) {
    const [head, tail] = [text.slice(0, at), text.slice(at + 1)];
    for (const damaged of [head, `${head}9${tail}`, `${head}0${tail}`]) {
      expect(startProcess({ text: damaged }).ageOf("a")).toBeLessThanOrEqual(2_000);
    }
  }
});

it("the lease age log stays bounded, and is complete again after a failed write", async () => {
  const disk = { text: "", isFull: false };
  const { clock, ageOf } = startProcess(disk);
  for (let round = 0; round < 100; round++) {
    for (let index = 0; index < 1_200; index++) ageOf(`l${index}`, `r${round}`);
    disk.isFull = round === 99;
    await clock.advance(500);
    expect(disk.text.length).toBeLessThan(10_000 * 25);
  }
  disk.isFull = false;
  await clock.advance(500);
  expect(startProcess(disk).ageOf("l1199", "r99")).toBe(1_000);
});

it("lease ages are stored in the data directory, and do not prevent the replacement of a damaged store", async () => {
  const directory = await mkdtemp(join(tmpdir(), "ages-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const clock = new ManualClock();
  const [first, second] = [new LeaseAges(clock), new LeaseAges(new ManualClock())];
  await persistLeaseAges(directory, first, pino({ level: "silent" }));
  first.see("a", "r1", 20_000);
  await clock.advance(500);
  await eventually(() => readFile(join(directory, "quorate-leases.json")));
  await persistLeaseAges(directory, second, pino({ level: "silent" }));
  expect(second.see("a", "r1", 20_000).atMs).toBe(-500);
  const names = (await readdir(directory)).flatMap((name) => [name, `${name}.new`]);
  expect(() => refuseLeftovers(directory, names)).not.toThrow();
});

it("R24: only a keep-alive renews a lease", async () => {
  const [clock, replica] = [new ManualClock(), new MemoryReplica()];
  const leaseExpiry = new LeaseExpiry(clock);
  const node = memoryNode(replica, { clock, leaseExpiry });
  replica.attention = { prefix: "time/", stored: (key, current) => leaseExpiry.stored(key, current) };
  const put = (key: string) => putWithLease(node, { key, value: new Uint8Array(), lease: "l" }, noDeadline);
  const remainingMs = async () => (await readLeaseStatus(node, "l", noDeadline)).remainingMs;
  await grantLease(node, { id: "l", ttlMs: 20_000 }, noDeadline);
  await clock.advance(5_000);
  await Promise.all(Array.from({ length: 1_000 }, (_, index) => put(`k${index}`)));
  await grantLease(node, { id: "l", ttlMs: 20_000 }, noDeadline);
  await deleteKey(node, "k0", undefined, noDeadline);
  await put("in place of k0");
  expect(await remainingMs()).toBe(15_000);
  await renewLease(node, "l", noDeadline);
  const renewal = replica.registers.get("time/lease/l")?.revision;
  await clock.advance(1_000);
  await deleteKey(node, "k1", undefined, noDeadline);
  await put("in place of k1");
  expect(await remainingMs()).toBe(19_000);
  expect(await endLease(node, "time/lease/l", renewal, noDeadline)).toEqual({ kind: "ended" });
  expect(
    (await replica.list({ from: "", end: undefined, entriesMax: 10, bytesMax: 1_000 }, noDeadline)).entries,
  ).toEqual([]);
});
