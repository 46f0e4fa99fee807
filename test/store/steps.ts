import { setImmediate as nextTurn } from "node:timers/promises";
import type { Random } from "../chaos/random.ts";
import { failFlushInCompaction, flipBitAndCompact, flipBitWhileClosed } from "./damage-steps.ts";
import type { Driver } from "./driver.ts";
import {
  type Fault,
  createOpenError,
  createUnreadableLog,
  drawCrash,
  drawFullDisk,
  drawReadError,
  drawWriteError,
} from "./faults.ts";
import type { Changes } from "./model.ts";
import { checkGet, checkRandomRead, checkSnapshotPage, readAllPages } from "./reads.ts";
import { Violation } from "./violation.ts";

/** One action of a run. The store is open and no call is pending before and after it. */
export interface Step {
  readonly name: string;
  readonly run: (driver: Driver, random: Random) => Promise<void>;
}

/** The first byte of the LevelDB key of a register, in the stored format. */
const registerPrefix = Buffer.of(0xb3);

/** Starts a task a few turns of the event loop later, so that it meets a write at any stage. */
async function startSoon(random: Random, task: (random: Random) => Promise<unknown>): Promise<void> {
  const own = random.fork();
  for (let turns = own.pick([0, 0, 1, 3, 10]); turns > 0; turns--) await nextTurn();
  await task(own);
}

function startReads(driver: Driver, random: Random, count: number): Promise<void>[] {
  const { snapshots, workload } = driver;
  return Array.from({ length: count }, () =>
    startSoon(random, (own) =>
      snapshots.length > 0 && own.chance(0.4)
        ? checkSnapshotPage(own.pick(snapshots), workload.drawPageRequest(own))
        : checkRandomRead(driver, workload, own),
    ),
  );
}

async function compact(driver: Driver, random: Random): Promise<void> {
  const [from, to] = driver.workload.drawRange(random);
  await driver.binding.compactRange(
    random.chance(0.2) ? Buffer.of(0) : Buffer.concat([registerPrefix, Buffer.from(from)]),
    random.chance(0.2) ? Buffer.of(0xff) : Buffer.concat([registerPrefix, Buffer.from(to)]),
  );
  if (driver.snapshots.length > 0) driver.reached.add("compaction under a snapshot");
}

/** Submits several batches at once, with reads and sometimes a compaction beside them. */
async function write(driver: Driver, random: Random, batches: readonly Changes[], fault?: Fault): Promise<void> {
  const compacts = random.chance(0.1);
  if (compacts) driver.reached.add("compaction beside a write");
  const hasFailed = await driver.runUnder(fault, () => [
    ...startReads(driver, random, fault === undefined ? random.below(3) : 5),
    ...batches.map((changes) => driver.write(changes)),
    ...(compacts ? [startSoon(random, (own) => compact(driver, own))] : []),
    ...(random.chance(0.05) ? [driver.store.probe()] : []),
  ]);
  if (hasFailed) await driver.restart();
}

function writeUnder(drawFault: (random: Random, writes: number, driver: Driver) => Fault): Step["run"] {
  return (driver, random) => {
    const { workload } = driver;
    const batches = random.chance(0.15) ? workload.drawLargeBatches(random, false) : workload.drawSmallBatches(random);
    return write(driver, random, batches, drawFault(random, batches.length, driver));
  };
}

async function erase(driver: Driver, random: Random, fault?: Fault): Promise<void> {
  if (await driver.runUnder(fault, () => [driver.erase(), ...startReads(driver, random, 2)])) await driver.restart();
}

async function compactAndCheck(driver: Driver, random: Random): Promise<void> {
  await compact(driver, random);
  // Reading every large value each time would cost more than the compaction. The next restart checks them all.
  await checkGet(driver, driver.workload.rewrittenKeys);
  const [oldest] = driver.snapshots;
  const page = oldest && (await checkSnapshotPage(oldest, driver.workload.drawPageRequest(random)));
  if (page !== undefined) driver.reached.add("snapshot read after a compaction");
}

/** Usually at most one snapshot is open, so that there are also periods without any. */
async function takeSnapshot(driver: Driver, random: Random): Promise<void> {
  if (driver.snapshots.length === 0 || random.chance(0.1)) driver.takeSnapshot();
}

/** Reads many pages of one snapshot at once and out of order, and sometimes all pages in order beside them. */
async function readSnapshot(driver: Driver, random: Random): Promise<void> {
  if (driver.snapshots.length === 0) return;
  const snapshot = random.pick(driver.snapshots);
  const requests = Array.from({ length: random.pick([1, 3, 10]) }, () => driver.workload.drawPageRequest(random));
  const readAll = async (): Promise<void> => {
    const isComplete = await readAllPages(random.pick([3, 25]), (request) => checkSnapshotPage(snapshot, request));
    if (isComplete) driver.reached.add("snapshot read to its end");
  };
  await driver.runUnder(undefined, () => [
    ...requests.map((request) => checkSnapshotPage(snapshot, request)),
    ...(random.chance(0.5) ? [readAll()] : []),
  ]);
}

/** Closes a snapshot while one of its pages is being read. */
async function closeSnapshot(driver: Driver, random: Random): Promise<void> {
  const [modeled] = driver.snapshots.splice(random.below(driver.snapshots.length), 1);
  if (modeled === undefined) return;
  const request = driver.workload.drawPageRequest(random);
  modeled.mayBeLost = true;
  await driver.runUnder(undefined, () => [
    checkSnapshotPage(modeled, request),
    startSoon(random, () => modeled.snapshot.close()),
  ]);
  if ((await modeled.snapshot.list(...request)) !== undefined)
    throw new Violation("wrong page", "a closed snapshot returned a page");
}

/** The first step of every run. */
export const loadStep: Step = {
  name: "write large values to any keys",
  run: (driver, random) => write(driver, random, driver.workload.drawLargeBatches(random, true)),
};

/** The frequent steps, each with its relative weight. */
export const ordinarySteps: readonly (readonly [weight: number, step: Step])[] = [
  [1, loadStep],
  [
    7,
    {
      name: "overwrite large values",
      run: (driver, random) => write(driver, random, driver.workload.drawLargeBatches(random, false)),
    },
  ],
  [20, { name: "write", run: (driver, random) => write(driver, random, driver.workload.drawSmallBatches(random)) }],
  [22, { name: "compact", run: compactAndCheck }],
  [18, { name: "take a snapshot", run: takeSnapshot }],
  [3, { name: "read a snapshot", run: readSnapshot }],
  [12, { name: "close a snapshot", run: closeSnapshot }],
];

export const bitFlipStep: Step = { name: "flip a bit and compact", run: flipBitAndCompact };
export const failedManifestStep: Step = { name: "fail a write to the manifest", run: failFlushInCompaction };

/** An erase marks the store, deletes the records, and formats the store. */
const writesPerErase = 3;

/** The steps that fail, restart or erase the store. They cost much more than the others. */
export const disruptions: readonly Step[] = [
  {
    name: "restart",
    async run(driver) {
      await driver.restart();
      driver.reached.add("clean reopen");
    },
  },
  { name: "fail a write", run: writeUnder((random, writes) => drawWriteError(random, writes, false)) },
  { name: "run out of descriptors", run: writeUnder((random) => drawReadError(random, 3, false)) },
  { name: "erase", run: erase },
  {
    name: "crash during a write",
    run: writeUnder((random, writes, driver) => drawCrash(random, writes, () => driver.crash())),
  },
  { name: "fill the disk briefly", run: writeUnder((random, writes) => drawFullDisk(random, writes, false)) },
  { name: "fail an open", run: (driver) => driver.restart(createOpenError) },
  {
    name: "fail a write after it took effect",
    run: writeUnder((random, writes) => drawWriteError(random, writes, true)),
  },
  {
    name: "crash while idle",
    async run(driver) {
      driver.crash();
      await driver.restart();
      driver.reached.add("crash while idle");
    },
  },
  { name: "fail a read", run: writeUnder((random) => drawReadError(random, 3, true)) },
  { name: "restart with an unreadable log", run: (driver) => driver.restart(createUnreadableLog) },
  {
    name: "interrupt an erase",
    run(driver, random) {
      const fault = random.chance(0.5)
        ? drawWriteError(random, writesPerErase, random.chance(0.5))
        : drawCrash(random, writesPerErase, () => driver.crash());
      return erase(driver, random, fault);
    },
  },
  { name: "fill the disk", run: writeUnder((random, writes) => drawFullDisk(random, writes, true)) },
  { name: "fail a read during an open", run: (driver, random) => driver.restart(() => drawReadError(random, 5, true)) },
  bitFlipStep,
  failedManifestStep,
  { name: "flip a bit while closed", run: flipBitWhileClosed },
];
