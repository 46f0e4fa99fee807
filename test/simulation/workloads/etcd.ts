import { type Stream, streamOf } from "@quorate/simulator/services";
import { shortRevisionsKey } from "../../../apps/etcd/src/gateway/namespace.ts";
import { CheckedLoad } from "../../etcd/support/checked-load.ts";
import { type ClientProcess, type Context, takeBackup } from "../context.ts";
import { slowdownFactor } from "../dimensions.ts";
import { EtcdFleet, namespace, prefix } from "../etcd-fleet.ts";
import type { EtcdBackup } from "./etcd-restore.ts";
import type { Workload } from "./workload.ts";

/** The million seeds from this one run only the gateways. */
const firstEtcdSeed = 8_000_000;

export function hasOnlyEtcdWorkload(seed: number): boolean {
  return seed >= firstEtcdSeed && seed < firstEtcdSeed + 1_000_000;
}

export function hasEtcdWorkload(seed: number): boolean {
  return streamOf(seed).fork("etcd").chance(0.02) || hasOnlyEtcdWorkload(seed);
}

/** Keys, watches and leases through faulty gateways. */
export class EtcdWorkload implements Workload {
  readonly invariant = "the gateways make progress after the faults";
  readonly processes: readonly ClientProcess[];
  backup: EtcdBackup | undefined;
  readonly #context: Context;
  readonly #stream: Stream;
  readonly #createProcess: (name: string) => ClientProcess;
  readonly #fleet: EtcdFleet<ClientProcess>;
  readonly #load: CheckedLoad;
  #hasRecovered = false;

  constructor(context: Context, createProcess: (name: string) => ClientProcess) {
    this.#context = context;
    this.#createProcess = createProcess;
    const stream = (this.#stream = context.simulation.stream.fork("etcd workload"));
    this.#fleet = new EtcdFleet(context, stream, createProcess);
    this.processes = this.#fleet.processes;
    this.#load = new CheckedLoad({
      ...context,
      stream,
      thinkMs: stream.pick([60, 200]),
      connectionTo: (index) => this.#fleet.gateways.at(index)!,
      classify: (error) => this.#fleet.classify(error),
      count: (event) => context.count(`etcd ${event}`),
    });
  }

  async run(): Promise<void> {
    for (const index of [0, 1, 2]) this.#fleet.start(index);
    await Promise.all([this.#load.run(), this.#fleet.injectFaults(), this.#backUp()]);
    this.#load.history.check();
  }

  async findUnfinishedWork({ client }: ClientProcess): Promise<string | undefined> {
    try {
      if (!this.#hasRecovered) {
        for (const gateway of this.#fleet.gateways) await this.#load.write(gateway);
        const excess = await this.#findExcessRegisters(client);
        if (excess !== undefined) return excess;
        this.#hasRecovered = true;
        this.#fleet.start(3);
      }
      await this.#load.read(this.#fleet.gateways.at(3)!);
      return (await this.#load.findUnfinishedWork()) ?? this.#findDifference() ?? (await this.#findLeaderConflict());
    } catch (error) {
      this.#fleet.classify(error);
      return String(error);
    }
  }

  async stop(): Promise<void> {
    await this.#load.stop();
    await this.#fleet.close();
  }

  /** Takes one backup at a random time, so that some fall into a checkpoint or a sweep. */
  async #backUp(): Promise<void> {
    const { simulation, plan } = this.#context;
    await simulation.time.sleep(this.#stream.between(1_000, 5_000) * slowdownFactor(plan));
    const { history } = this.#load;
    const floor = history.highest;
    // The backup of a namespace that no gateway has opened yet contains nothing to restore.
    if (floor === 1) return;
    const process = this.#createProcess("backup");
    const all = await process.spawn(() => takeBackup(this.#context, process).finally(() => process.client.close()));
    const entries = all?.filter(({ key }) => key.includes(prefix) || key.endsWith(shortRevisionsKey(namespace)));
    this.backup = entries && { entries, floor, history, options: { namespace, sizes: this.#fleet.sizes } };
  }

  /** The sizes cover the history and the leases, which a read does not show. */
  #findDifference(): string | undefined {
    const states = this.#fleet.gateways.map(({ gateway }) => {
      const { revision, compactRevision, sizeBytes } = gateway!.metrics;
      return `revisions ${compactRevision} to ${revision} in ${sizeBytes} bytes`;
    });
    return new Set(states).size === 1 ? undefined : `the gateways differ: ${states.join(", ")}`;
  }

  /** After the faults, every status names the one gateway whose metric says that it leads (E12). */
  async #findLeaderConflict(): Promise<string | undefined> {
    const { gateways } = this.#fleet;
    const statuses = await Promise.all(gateways.map((gateway) => gateway.call("status", {})));
    const claims = statuses.filter((_, index) => gateways[index]?.gateway?.metrics.isLeader);
    const isAgreed = claims.length === 1 && statuses.every(({ leader }) => leader === claims[0]?.header.memberId);
    return isAgreed
      ? undefined
      : `${claims.length} gateways lead, and they name ${statuses.map(({ leader }) => leader).join(", ")}`;
  }

  /** The limit depends on the data, and not on the number of writes or faults. A sweep collects what faults left. */
  async #findExcessRegisters(client: ClientProcess["client"]): Promise<string | undefined> {
    const { ringSize, chunkBytes, segmentBytes } = this.#fleet.sizes;
    const first = this.#fleet.gateways.at(0)!;
    await this.#load.compact(0);
    const keys = await Array.fromAsync(client.listKeys({ prefix }));
    const limit = 3 * ringSize + (2 * (first.gateway!.metrics.sizeBytes + segmentBytes)) / chunkBytes;
    return keys.length <= limit ? undefined : `the log has more than ${Math.floor(limit)} registers: ${keys.join(" ")}`;
  }
}
