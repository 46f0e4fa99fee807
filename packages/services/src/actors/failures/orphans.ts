import { Timer } from "@quorate/primitives";
import type { Contents, Current, Resolution } from "@quorate/replica";
import { phaseLatencyMs, requestDeadline } from "../../store/base/context.ts";
import { IndexSweep } from "../../store/base/index-sweep.ts";
import { Scheduler } from "../../store/base/scheduler.ts";
import type { MachineContext } from "../transitions/context.ts";
import { parseTag, unlessStateless } from "../transitions/tag.ts";
import { type StoredFailure, decodeFailure, failureBytesMax, parseFailureRegister } from "./content.ts";
import { ownedFailureQueues } from "./failure-index.ts";

// Deletes the failed alarms and effects of deleted instances (R35).

/** Whether a failure belongs to a deleted instance. `instance` is the current content of that instance's register. */
export function isOrphaned({ work, owner, outlivesInstance }: StoredFailure, instance: Current | undefined): boolean {
  if (work.kind === "message" || outlivesInstance === true) return false;
  return unlessStateless(instance) === undefined || (owner !== undefined && owner !== parseTag(instance?.tag).owner);
}

/** Deletes the failure in `register` if its instance was deleted. */
async function deleteIfOrphaned(
  node: MachineContext,
  instance: string,
  register: string,
  deadline: number,
): Promise<void> {
  const transform = (contents: Contents): Resolution<undefined> => {
    const stored = contents.get(register);
    const isDeleted = stored !== undefined && isOrphaned(decodeFailure(stored.payload), contents.get(instance));
    const writes = new Map(isDeleted ? [[register, undefined]] : []);
    return { writes, primaryBytesMax: failureBytesMax, freesSpace: true, output: undefined };
  };
  await node.replica().transact([instance, register], transform, deadline);
}

/** Deletes those failures of a deleted instance that the local store has. */
export async function deleteOrphansOf(node: MachineContext, instance: string, deadline: number): Promise<void> {
  for await (const register of node.failureIndex.ownedBy(instance))
    await deleteIfOrphaned(node, instance, register, deadline);
}

/** How often a voter looks for the failures of instances whose deletion it has not seen. */
const sweepMs = 10 * 60_000;
const firstSweepMs = 5_000;
const concurrency = 8;

/** Deletes the failed alarms and effects of deleted instances in the background (R35). */
export class OrphanCollector {
  readonly #node: MachineContext;
  readonly #deleted: Scheduler;
  readonly #sweep: IndexSweep;
  readonly #timer: Timer;

  /** `rankOf` is undefined while this node is not a voter. */
  constructor(node: MachineContext, rankOf: (register: string) => number | undefined) {
    this.#node = node;
    this.#deleted = new Scheduler(node.clock);
    this.#deleted.start({
      rankOf,
      concurrency,
      phaseMs: () => phaseLatencyMs(node),
      act: async (instance) => {
        for await (const register of node.failureIndex.ownedBy(instance)) await this.#check(register);
        this.#deleted.clear(instance);
      },
    });
    this.#sweep = new IndexSweep(node, {
      queues: ownedFailureQueues,
      isReady: () => rankOf("") !== undefined,
      visit: (register) => this.#check(register),
    });
    this.#timer = new Timer(node.clock, () => {
      if (node.failureIndex.hasOwned) this.#sweep.request(0);
      this.#timer.start(sweepMs);
    });
  }

  start(): void {
    this.#timer.start(sweepMs);
    this.#sweep.request(firstSweepMs);
  }

  /** Called when the local store has written the deletion of an instance. */
  onDeleted(instance: string): void {
    if (this.#node.failureIndex.hasOwned) this.#deleted.set(instance, 0, 0);
  }

  stop(): void {
    for (const each of [this.#deleted, this.#sweep, this.#timer]) each.stop();
  }

  #check(register: string): Promise<void> {
    return this.#node.taskErrors.observe("delete the failures of an instance", this.#collect(register), { register });
  }

  async #collect(register: string): Promise<void> {
    const [node, instance] = [this.#node, parseFailureRegister(register)?.instance ?? ""];
    const { gate } = node;
    // The local store only saves the transaction, which decides.
    const [stored, current] = await Promise.all([register, instance].map((each) => gate.sizes.load(each)));
    if (stored === undefined || !isOrphaned(decodeFailure(stored.payload), current)) return;
    await gate.run("machines", [instance, register], undefined, () =>
      deleteIfOrphaned(node, instance, register, requestDeadline(node)),
    );
  }
}
