import { getPriority, setPriority } from "node:os";
import { join } from "node:path";
import { machineFiles } from "@quorate/demo";
import { createMemoryProbe, createTempDirectory, type Exit, formatExit, readReadyLine } from "@quorate/harness";
import { Network } from "@quorate/harness/network";
import { freePort } from "@quorate/harness/ports";
import type { Random } from "../random.ts";
import { readCompactions } from "./compactions.ts";
import { type Disk, createSizeLimitedDisk, mountSmallDisk } from "./disk.ts";
import { Slot, type UnexpectedExit } from "./slot.ts";
import { type View, fetchView } from "./view.ts";

export interface FleetOptions {
  readonly slots: number;
  readonly random: Random;
  /** Receives events for the run's fault log. */
  readonly note: (what: string) => void;
  /** State machine files in addition to the demo's. */
  readonly machines?: readonly string[];
}

const NODE_FLAGS = ["--request-timeout", "2s", "--reconfig-timeout", "4s", "--log-level", "info"];
const LOGS_KEPT = 40;
const PRECEDENCE = 10;
/**
 * The minimum with state machines. It gives a node a write buffer of about 4 MiB and a register cache of 6 MiB, so that
 * it compacts often and reads its disk.
 */
const memoryLimitMiB = 320;

/** The node processes of a run, each behind a proxy. A node that is marked `enlisted` is restarted when it exits. */
export class Fleet {
  readonly network: Network;
  readonly slots: Slot[] = [];
  /** Processes that exited unexpectedly. */
  readonly unexpectedExits: UnexpectedExit[] = [];
  /** The compactions that exited processes have logged. */
  readonly compactions: Set<string> = new Set();
  readonly #note: (what: string) => void;
  readonly #directory = createTempDirectory("chaos");
  readonly #priority = getPriority();
  #closed = false;
  #isRestarting = false;

  private constructor(random: Random, note: FleetOptions["note"]) {
    const namesByPid = (): ReadonlyMap<number, string> =>
      new Map(this.slots.flatMap(({ pid, name }) => (pid === undefined ? [] : [[pid, name] as const])));
    this.network = new Network({ random: () => random.nextFloat(), namesByPid });
    this.#note = note;
  }

  /**
   * Allocates a name, address and disk for each node, without starting processes. If mounting is allowed, half of the
   * nodes get their own small file system.
   */
  static async create({ slots: count, random, note, machines = [] }: FleetOptions): Promise<Fleet> {
    const fleet = new Fleet(random, note);
    const { network, slots, unexpectedExits } = fleet;
    const flags = [...NODE_FLAGS, ...[...machineFiles, ...machines].flatMap((file) => ["--machines", file])];
    const { env } = createMemoryProbe(memoryLimitMiB);
    const onEnd = (slot: Slot, exit: Exit): void => {
      for (const line of readCompactions(slot.disk.directory)) fleet.compactions.add(line);
      classifyExit(slot, exit, unexpectedExits, note);
    };
    const by = raisePriority(fleet.#priority);
    for (let index = 0; index < count; index++) {
      const name = `n${index + 1}`;
      const port = await freePort();
      const disk = await createDisk(join(fleet.#directory.path, name), index % 2 === 1);
      const url = await network.openProxy(name, port);
      slots.push(new Slot({ name, port, url, disk, flags, env, by, onEnd }));
    }
    return fleet;
  }

  slot(name: string): Slot {
    const found = this.slots.find((one) => one.name === name);
    if (found === undefined) throw new Error(`there is no slot ${name}`);
    return found;
  }

  /** The nodes whose process is running and not paused. */
  runningSlots(): readonly Slot[] {
    return this.slots.filter(({ condition }) => condition === "running");
  }

  /**
   * Starts a standby node on its existing data, and resolves when it is ready. Until then it is not restarted
   * automatically.
   */
  async startNode(slot: Slot, bootstrapFlags: readonly string[] = ["--standby"]): Promise<void> {
    [slot.enlisted, slot.held] = [true, true];
    try {
      await readReadyLine(slot.start(bootstrapFlags));
    } finally {
      slot.held = false;
    }
  }

  /** Stops a node permanently and wipes its disk. */
  async retireNode(slot: Slot): Promise<void> {
    slot.enlisted = false;
    await slot.kill();
    await slot.disk.free();
    slot.diskIsFull = false;
    await slot.disk.wipe();
  }

  /** Kills every node, runs `task`, and lets {@link restartExitedNodes} start them again. */
  async whileAllStopped(task: () => Promise<void>): Promise<void> {
    for (const slot of this.slots) slot.held = true;
    try {
      await Promise.all(this.slots.map((slot) => slot.kill()));
      await task();
    } finally {
      for (const slot of this.slots) slot.held = false;
    }
  }

  /** Restarts enlisted nodes that have exited, once their restart time is due. */
  async restartExitedNodes(): Promise<void> {
    if (this.#isRestarting) return;
    this.#isRestarting = true;
    try {
      await this.#startDueNodes();
    } finally {
      this.#isRestarting = false;
    }
  }

  async #startDueNodes(): Promise<void> {
    for (const slot of this.slots) {
      if (this.#closed || !slot.enlisted || slot.held || slot.condition !== "off") continue;
      if (performance.now() < slot.restartAt) continue;
      if (slot.diskIsFull) {
        await slot.disk.free();
        slot.diskIsFull = false;
      }
      this.#note(`${slot.name} starts again`);
      slot.start(slot.restartFlags);
    }
  }

  /** The cluster view of each node that responds. */
  async fetchViews(): Promise<ReadonlyMap<string, View>> {
    const requests = this.runningSlots().map(
      async ({ name, directUrl }) => [name, await fetchView(directUrl)] as const,
    );
    const responses = await Promise.all(requests);
    return new Map(responses.flatMap(([name, view]) => (view === undefined ? [] : [[name, view] as const])));
  }

  /** Stops all processes and deletes all data. */
  async close(): Promise<void> {
    this.#closed = true;
    for (const slot of this.slots) slot.enlisted = false;
    await Promise.allSettled(this.slots.map((slot) => slot.kill()));
    await this.network.close();
    for (const { disk } of this.slots) disk.close();
    this.#directory.remove();
    setPriority(this.#priority);
  }
}

/**
 * Raises this process's scheduling priority, if permitted. It proxies all node traffic, and a real network does not
 * stall for seconds under CPU load. Returns the command prefix that starts nodes at normal priority.
 */
function raisePriority(priority: number): readonly string[] {
  try {
    setPriority(priority - PRECEDENCE);
    return ["nice", "-n", String(PRECEDENCE)];
  } catch {
    return [];
  }
}

async function createDisk(path: string, small: boolean): Promise<Disk> {
  return (small ? await mountSmallDisk(path) : undefined) ?? (await createSizeLimitedDisk(path));
}

/** Classifies a process exit: killed by the test, disk full, removed from the cluster, or unexpected. */
function classifyExit(slot: Slot, exit: Exit, unexpectedExits: UnexpectedExit[], note: (what: string) => void): void {
  if (slot.wasKilled || !slot.enlisted) return;
  const end = formatExit(exit);
  note(`${slot.name} ended with ${end}`);
  if (exit.code === 1 && slot.diskIsFull) return;
  slot.enlisted = false;
  const logs = slot.logs().slice(-LOGS_KEPT);
  const wasRemoved = exit.code === 0 || (exit.code === 5 && logs.some((line) => line.includes("NOT_A_MEMBER")));
  if (!wasRemoved) unexpectedExits.push({ node: slot.name, end, logs });
}
