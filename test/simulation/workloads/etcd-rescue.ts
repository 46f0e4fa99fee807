import type { Stream } from "@quorate/simulator/services";
import type { Gateway, GatewayOptions } from "../../../apps/etcd/src/gateway/api.ts";
import { openGateway } from "../../../apps/etcd/src/gateway/gateway.ts";
import { RecoveryRefusal } from "../../../apps/etcd/src/gateway/recovery.ts";
import type { KeyValue } from "../../../apps/etcd/src/wire/messages.ts";
import { CheckedLoad, allKeys } from "../../etcd/support/checked-load.ts";
import { type Start, toEntries } from "../../etcd/support/revision-history.ts";
import type { Context } from "../context.ts";
import { EtcdFleet } from "../etcd-fleet.ts";
import type { GatewayProcess } from "../etcd-gateway.ts";
import type { Workload } from "./workload.ts";

/** The gateways of the cluster that is lost. */
export class EtcdBeforeRescue<Process extends GatewayProcess> {
  readonly processes: readonly Process[];
  readonly fleet: EtcdFleet<Process>;
  readonly load: CheckedLoad;

  constructor(context: Context, createProcess: (name: string) => Process) {
    const stream = context.simulation.stream.fork("before the rescue");
    this.fleet = new EtcdFleet(context, stream, createProcess);
    this.processes = this.fleet.processes;
    this.load = createLoad(context, stream, this.fleet);
  }

  async run(): Promise<void> {
    for (const index of [0, 1, 2]) this.fleet.start(index);
    await Promise.all([this.load.run(), this.fleet.injectFaults()]);
  }
}

/** Gateways that race and crash while they repair a rescued log, and then continue the load. */
export class EtcdAfterRescue<Process extends GatewayProcess> implements Workload {
  readonly invariant = "background work completes after a rescue";
  readonly processes: readonly Process[];
  readonly #context: Context;
  readonly #stream: Stream;
  readonly #before: EtcdBeforeRescue<Process>;
  readonly #fleet: EtcdFleet<Process>;
  readonly #hasNamespace: boolean;
  #load: CheckedLoad | undefined;
  #outcome: "intact" | "truncated" | "partial" = "intact";
  #firstPosition = 0;

  /** `keys` are those of the rescued registers. */
  constructor(
    context: Context,
    createProcess: (name: string) => Process,
    before: EtcdBeforeRescue<Process>,
    keys: readonly string[],
  ) {
    this.#context = context;
    this.#stream = context.simulation.stream.fork("after the rescue");
    this.#before = before;
    this.#hasNamespace = keys.some((key) => key.includes("etcd/"));
    this.#fleet = new EtcdFleet(context, this.#stream, createProcess, {
      sizes: before.fleet.sizes,
      open: (options) => this.#open(options),
    });
    this.processes = this.#fleet.processes;
  }

  async run(): Promise<void> {
    const [fleet, stream, { time }] = [this.#fleet, this.#stream, this.#context.simulation];
    for (const index of [0, 1, 2]) fleet.start(index);
    for (let crashes = stream.below(4); crashes > 0; crashes--) {
      await time.sleep(stream.between(1, 120));
      for (const index of stream.pick([[0], [1, 2], [0, 1, 2]])) {
        fleet.gateways.at(index)!.kill();
        fleet.start(index);
      }
    }
    while (fleet.gateways.every(({ gateway }) => gateway === undefined)) await time.sleep(5);
    const first = fleet.gateways.find(({ gateway }) => gateway !== undefined)!;
    const { position, compactRevision } = first.gateway!.metrics;
    // Rescued leases may have expired since the first revision.
    const revision = Math.max(1, compactRevision);
    const { kvs } = await first.call("range", { ...allKeys, revision, serializable: true });
    this.#checkRescued(revision, kvs);
    this.#firstPosition = position;
    this.#load = createLoad(this.#context, stream, fleet, { revision, entries: toEntries(kvs) });
    await Promise.all([this.#load.run(), fleet.injectFaults()]);
    this.#load.history.check();
  }

  async findUnfinishedWork(): Promise<string | undefined> {
    const [fleet, load] = [this.#fleet, this.#load!];
    const first = fleet.gateways.at(0)!;
    try {
      const { checkpointPosition, compactRevision } = await first.enter(({ metrics }) => metrics);
      if (
        checkpointPosition <= this.#firstPosition + fleet.sizes.ringSize ||
        compactRevision <= load.history.start.revision
      ) {
        for (const gateway of fleet.gateways) await load.write(gateway);
        await load.compact(0);
        return `the checkpoint is at position ${checkpointPosition}, and the compaction at revision ${compactRevision}`;
      }
      // A new gateway shows what the checkpoints hold.
      if (fleet.gateways.length === 3) fleet.start(3);
      await load.read(fleet.gateways.at(3)!);
      const { kvs } = await first.call("range", allKeys);
      return kvs.some(({ lease }) => lease !== 0n) ? "a leased key has not expired" : await load.findUnfinishedWork();
    } catch (error) {
      fleet.classify(error);
      return String(error);
    }
  }

  async stop(): Promise<void> {
    await this.#load?.stop();
    await this.#fleet.close();
  }

  /** Follows the advice of a refusal, as an operator without a snapshot would. */
  #open(options: GatewayOptions): Promise<Gateway> {
    const onRecovery = (message: string): void => {
      if (message.includes("dropping")) this.#outcome = "truncated";
    };
    return openGateway({ ...options, onRecovery }).catch((error: unknown) => {
      if (!(error instanceof RecoveryRefusal)) throw error;
      this.#outcome = "partial";
      return openGateway({ ...options, acceptedLosses: error.losses });
    });
  }

  #checkRescued(revision: number, kvs: readonly KeyValue[]): void {
    const [{ report, count }, { history }] = [this.#context, this.#before.load];
    count(`rescue of the gateway ${this.#hasNamespace ? this.#outcome : "without a namespace"}`);
    if (this.#hasNamespace && history.highest > 1 && revision <= history.highest)
      report("a rescue reuses no revision", "E6", `it starts at ${revision}, and ${history.highest} was issued`);
    const key = this.#outcome === "partial" ? undefined : history.findInconsistentKey(kvs);
    if (key !== undefined)
      report("a rescue yields an earlier state", "E10", `${key} in ${JSON.stringify(toEntries(kvs))}`);
  }
}

function createLoad(context: Context, stream: Stream, fleet: EtcdFleet<GatewayProcess>, start?: Start): CheckedLoad {
  return new CheckedLoad({
    ...context,
    stream,
    start,
    thinkMs: stream.pick([100, 300]),
    connectionTo: (index) => fleet.gateways.at(index)!,
    classify: (error) => fleet.classify(error),
    count: (event) => context.count(`etcd ${event}`),
  });
}
