import { mapConcurrently } from "@quorate/primitives";
import type { Change } from "@quorate/replica";
import { type ActorOptions, describeFailure, payloadBytesMax, reconfigure } from "./cluster.ts";
import { waitForQuietCluster } from "./liveness.ts";
import { Bandwidth } from "./world/bandwidth.ts";
import type { SimNode } from "./world/node.ts";

/** The limits of a transfer, as multiples of the data that members lack and of the time that a link needs for it. */
const bytesFactor = 3;
const timeFactor = 4;
/** The time for the steps of a change other than the copy. */
const stepsMs = 10_000;

/** The space that a full disk has left for promises, deletes and configurations. */
const reserveBytes = 256 * 1024;

const smallWrites = { everyMs: 200, timeoutMs: 1_000, keys: 16 } as const;

const pollMs = 100;

/**
 * Moves megabytes of data to a member that lacks them, over links of limited bandwidth and without other faults. The
 * transfer must finish in time, send little more than it needs to, and leave room for small writes (R54, R55).
 */
export class TransferDrill {
  readonly #options: ActorOptions;
  readonly #sizes: readonly number[];
  readonly #dataBytes: number;
  #isOver = false;

  constructor(options: ActorOptions) {
    const { stream } = options;
    const drawSize = stream.pick<(index: number) => number>([
      () => payloadBytesMax,
      () => stream.between(1, payloadBytesMax),
      (index) => (index < 32 ? 20 : payloadBytesMax),
    ]);
    this.#options = options;
    this.#sizes = Array.from({ length: stream.between(80, 112) }, (_, index) => drawSize(index));
    this.#dataBytes = this.#sizes.reduce((sum, size) => sum + size);
  }

  async run(): Promise<void> {
    const { plan, cluster, stream, watch } = this.#options;
    const voters = stream.shuffled(await waitForQuietCluster(this.#options));
    const [source, failing, lagging] = voters as readonly [SimNode, SimNode?, SimNode?];
    if (plan.transfer === "grow" || failing === undefined || lagging === undefined) {
      await this.#load(source);
      await this.#measure(source, 1, () => this.#change(source, voters));
    } else if (plan.transfer === "replace-beside-full") {
      await this.#replaceBesideFull(source, failing, lagging);
    } else {
      this.#stop(lagging);
      await this.#load(source);
      await this.#restart(lagging);
      // With all voters up, repair can prove that the values of a burst are chosen. Otherwise it needs rounds (M13).
      if (plan.transfer === "replace" || stream.fork("third voter").chance(0.5)) this.#stop(failing);
      const coordinator = stream.pick([source, lagging]);
      if (plan.transfer === "replace")
        await this.#measure(source, 2, () => this.#change(coordinator, [source, lagging]));
      else {
        await this.#measure(source, 1, () => this.#waitForRepair(lagging));
        await this.#restart(failing);
      }
    }
    cluster.network.bandwidth = undefined;
    watch.reach("a member caught up over a narrow link");
  }

  async #replaceBesideFull(source: SimNode, failing: SimNode, full: SimNode): Promise<void> {
    const { watch, stream } = this.#options;
    full.disk.room = "low";
    await this.#load(source);
    this.#stop(failing);
    const bytesBefore = storedBytesOf(full);
    const coordinator = stream.pick([source, full]);
    // The coordinator that has the full disk must read the values too.
    await this.#measure(source, coordinator === full ? 2 : 1, () => this.#change(coordinator, [source, full]), remove);
    const grownBytes = storedBytesOf(full) - bytesBefore;
    if (grownBytes > reserveBytes)
      watch.reportViolation(
        "a change leaves a full disk its reserve",
        "R55",
        `${full.name} stored ${grownBytes} bytes`,
      );
    full.disk.room = "ample";
    watch.reach("a voter was replaced beside a full disk");
  }

  /** Writes the data without a limit on the bandwidth. */
  async #load(node: SimNode): Promise<void> {
    const { cluster, plan, stream } = this.#options;
    cluster.network.bandwidth = undefined;
    // The ballots of a burst are all below the ceiling of a stopped store (M13).
    const isBurst = plan.transfer === "repair" && stream.pick([true, true, false]);
    await mapConcurrently(this.#sizes, isBurst ? this.#sizes.length : 1, (size, index) =>
      cluster.call(node, (replica, nowMs) => replica.change(keyAt(index), write(size), nowMs + 10 * plan.roundMs)),
    );
  }

  #stop(node: SimNode): void {
    node.staysDown = true;
    this.#options.cluster.crash(node, "it is stopped for the transfer");
  }

  /** Resolves when the node votes again. */
  async #restart(node: SimNode): Promise<void> {
    const { cluster, time } = this.#options;
    node.staysDown = false;
    cluster.start(node);
    while (node.replica === undefined) await time.sleep(pollMs);
    await cluster.call(node, (replica, nowMs) => replica.change("small-0", write(5), nowMs + stepsMs));
  }

  /** Adds a node to these voters. Resolves with the description of a failure, if any. */
  async #change(coordinator: SimNode, staying: readonly SimNode[]): Promise<string | undefined> {
    const { cluster, watch } = this.#options;
    const target = [...staying, cluster.add()].map((node) => node.target);
    return await reconfigure(cluster, coordinator, { target }).then(({ configuration }) => {
      watch.reconfigured(configuration);
      return undefined;
    }, describeFailure);
  }

  async #waitForRepair({ disk }: SimNode): Promise<undefined> {
    const isMissing = (_: number, index: number) => disk.image.registers.get(keyAt(index))?.value === undefined;
    while (this.#sizes.some(isMissing)) await this.#options.time.sleep(pollMs);
    return undefined;
  }

  /** Runs a transfer of `copies` times the data, beside small changes through `node`. */
  async #measure(
    node: SimNode,
    copies: number,
    transfer: () => Promise<string | undefined>,
    change: Change<undefined> = write(5),
  ): Promise<void> {
    const { cluster, plan, time, watch } = this.#options;
    const bandwidth = new Bandwidth(plan.bytesPerMs);
    cluster.network.bandwidth = bandwidth;
    const report = (problem: string) => watch.reportViolation("a transfer finishes", "R54, liveness", problem);
    const limitMs = Math.ceil(stepsMs + (timeFactor * this.#dataBytes) / plan.bytesPerMs);
    const cancelTimeout = time.after(limitMs, () => report(`${this.#dataBytes} bytes took over ${limitMs} ms`));
    const writing = this.#keepWriting(node, change);
    const failure = await transfer();
    cancelTimeout();
    this.#isOver = true;
    if (failure !== undefined) report(failure);
    if (bandwidth.sentBytes > bytesFactor * copies * this.#dataBytes) {
      const detail = `${bandwidth.sentBytes} bytes were sent, and ${copies * this.#dataBytes} were missing`;
      watch.reportViolation("a transfer sends at most three times what is missing", "R54", detail);
    }
    await writing;
  }

  async #keepWriting(node: SimNode, change: Change<undefined>): Promise<void> {
    const { cluster, time, watch } = this.#options;
    for (let count = 0; !this.#isOver; count++) {
      const key = `small-${count % smallWrites.keys}`;
      await cluster
        .call(node, (replica, nowMs) => replica.change(key, change, nowMs + smallWrites.timeoutMs))
        .catch((error: unknown) =>
          watch.reportViolation("a transfer fails no small write", "R54", `${key}: ${describeFailure(error)}`),
        );
      await time.sleep(smallWrites.everyMs);
    }
  }
}

function keyAt(index: number): string {
  return `bulk-${String(index).padStart(3, "0")}`;
}

function write(bytes: number): Change<undefined> {
  return () => ({ kind: "write", payload: new Uint8Array(bytes), output: undefined });
}

/** Without a majority that has space, only deletes succeed. */
const remove: Change<undefined> = () => ({ kind: "delete", output: undefined });

function storedBytesOf({ disk }: SimNode): number {
  return [...disk.image.registers.values()].reduce((sum, { value }) => sum + (value?.length ?? 0), 0);
}
