import { type Stream, streamOf } from "@quorate/simulator/services";
import { logPrefix, shortRevisionsKey } from "../../../apps/etcd/src/gateway/namespace.ts";
import { LogError, type LogSizes } from "../../../apps/etcd/src/log/api.ts";
import { manifestCodec } from "../../../apps/etcd/src/log/format.ts";
import { EtcdError } from "../../../apps/etcd/src/wire/errors.ts";
import { CheckedLoad } from "../../etcd/support/checked-load.ts";
import { type ClientProcess, type Context, classifyFailure, takeBackup } from "../context.ts";
import { slowdownFactor } from "../dimensions.ts";
import { SimulatedGateway } from "../etcd-gateway.ts";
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

const namespace = "test";
const prefix = logPrefix(namespace);

/** Three etcd gateways with a tiny log, which are killed, frozen and cut off from each other. */
export class EtcdWorkload implements Workload {
  readonly invariant = "the gateways make progress after the faults";
  /** The current process of each gateway. */
  readonly processes: ClientProcess[] = [];
  backup: EtcdBackup | undefined;
  readonly #context: Context;
  readonly #stream: Stream;
  readonly #createProcess: (name: string) => ClientProcess;
  readonly #gateways: SimulatedGateway[] = [];
  readonly #load: CheckedLoad;
  readonly #sizes: LogSizes;
  /** The probability that a message between gateways is lost, and that it is late. */
  readonly #unreliability: number;
  readonly #isolatedUntilMs = [0, 0, 0];
  #started = 0;
  #hasRecovered = false;
  #sweptThrough = 0;

  constructor(context: Context, createProcess: (name: string) => ClientProcess) {
    this.#context = context;
    this.#createProcess = createProcess;
    const stream = (this.#stream = context.simulation.stream.fork("etcd workload"));
    this.#sizes = { ringSize: stream.pick([4, 8, 16]), chunkBytes: 700, segmentBytes: stream.pick([500, 2_000]) };
    this.#unreliability = stream.pick([0, 0.02, 0.1]);
    this.#load = new CheckedLoad({
      ...context,
      stream,
      thinkMs: stream.pick([60, 200]),
      connectionTo: (index) => this.#gateways.at(index)!,
      classify: (error) => this.#classify(error),
      count: (event) => context.count(`etcd ${event}`),
    });
  }

  async run(): Promise<void> {
    for (const index of [0, 1, 2]) this.#start(index);
    await Promise.all([this.#load.run(), this.#injectFaults(), this.#backUp()]);
    this.#load.history.check();
  }

  async findUnfinishedWork({ client }: ClientProcess): Promise<string | undefined> {
    try {
      if (!this.#hasRecovered) {
        for (const gateway of this.#gateways) await this.#load.write(gateway);
        const excess = await this.#findExcessRegisters(client);
        if (excess !== undefined) return excess;
        this.#hasRecovered = true;
        this.#start(3);
      }
      await this.#load.read(this.#gateways.at(3)!);
      return (await this.#load.findUnfinishedWork()) ?? this.#findDifference();
    } catch (error) {
      this.#classify(error);
      return String(error);
    }
  }

  async stop(): Promise<void> {
    await this.#load.stop();
    await Promise.all(this.#gateways.map((each) => each.enter((gateway) => gateway.close())));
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
    this.backup = entries && { entries, floor, history, options: { namespace, sizes: this.#sizes } };
  }

  /** The sizes cover the history and the leases, which a read does not show. */
  #findDifference(): string | undefined {
    const states = this.#gateways.map(({ gateway }) => {
      const { revision, compactRevision, sizeBytes } = gateway!.metrics;
      return `revisions ${compactRevision} to ${revision} in ${sizeBytes} bytes`;
    });
    return new Set(states).size === 1 ? undefined : `the gateways differ: ${states.join(", ")}`;
  }

  /** The limit depends on the data, and not on the number of writes or faults. A sweep collects what faults left. */
  async #findExcessRegisters(client: ClientProcess["client"]): Promise<string | undefined> {
    const { ringSize, chunkBytes, segmentBytes } = this.#sizes;
    const first = this.#gateways.at(0)!;
    await this.#load.compact(0);
    const keys: string[] = [];
    for await (const key of client.listKeys({ prefix })) keys.push(key);
    const limit = 3 * ringSize + (2 * (first.gateway!.metrics.sizeBytes + segmentBytes)) / chunkBytes;
    return keys.length <= limit ? undefined : `the log has more than ${Math.floor(limit)} registers: ${keys.join(" ")}`;
  }

  #start(index: number): void {
    const { plan, report } = this.#context;
    const process = (this.processes[index] = this.#createProcess(`gateway${++this.#started}`));
    this.#gateways[index] = new SimulatedGateway(this.#context, process, {
      client: this.#countCalls(process.client, index),
      namespace,
      name: process.name,
      clientUrls: [],
      peerUrl: String(index),
      transport: (url, request) => this.#exchange(index, Number(url), request),
      onError: (task, error) => void (task === "forward" || this.#classify(error)),
      onFatal: ({ message }) => report("the log stays readable", "E4", message),
      progressIntervalMs: 700,
      timeoutMs: this.#stream.pick([1_000, 3_000]) * slowdownFactor(plan),
      sizes: this.#sizes,
    });
  }

  /** Counts the log's mechanisms, so that the summary shows whether the seeds reach them. */
  #countCalls(client: ClientProcess["client"], index: number): ClientProcess["client"] {
    const { count } = this.#context;
    const get: typeof client.get = async (key, options) => {
      const entry = await client.get(key, options);
      if (key.startsWith(`${prefix}entries/`)) count("etcd large entry read");
      if (entry === undefined || key !== `${prefix}manifest`) return entry;
      const { position, sweptThrough } = manifestCodec.decode(entry.value);
      const own = this.#gateways[index]?.gateway?.metrics.position ?? position;
      if (own < position) count(own < sweptThrough ? "etcd lag behind a sweep" : "etcd lag behind a checkpoint");
      if (sweptThrough > this.#sweptThrough) count("etcd sweep");
      this.#sweptThrough = Math.max(this.#sweptThrough, sweptThrough);
      return entry;
    };
    return { ...client, get };
  }

  async #exchange(from: number, to: number, request: Uint8Array): Promise<Uint8Array> {
    const [sender, receiver] = [this.#gateways.at(from)!, this.#gateways.at(to)!];
    await this.#travel(from, to, undefined);
    try {
      return await receiver.enter((gateway) => gateway.servePeer(request));
    } finally {
      await this.#travel(to, from, sender.process);
    }
  }

  /** Resolves when a message arrives, which may be never. */
  #travel(from: number, to: number, receiver: ClientProcess | undefined): Promise<void> {
    const [stream, { time }] = [this.#stream, this.#context.simulation];
    const isFaulty = (): boolean => !this.#context.isOver() && stream.chance(this.#unreliability);
    return new Promise((resolve) => {
      if (isFaulty() || [from, to].some((index) => time.nowMs < (this.#isolatedUntilMs[index] ?? 0))) return;
      time.after(stream.between(0, isFaulty() ? 1_500 : 3), resolve, receiver);
    });
  }

  async #injectFaults(): Promise<void> {
    const {
      simulation: { time, watch },
      plan,
      isOver,
    } = this.#context;
    const stream = this.#stream;
    const meanMs = stream.pick([300, 800]) * slowdownFactor(plan);
    for (;;) {
      await time.sleep(stream.between(1, 2 * meanMs));
      if (isOver()) return;
      const [index, forMs] = [stream.below(3), stream.between(1, 2_000)];
      const fault = stream.pick(["killGateway", "freezeGateway", "isolateGateway"]);
      const { process } = this.#gateways.at(index)!;
      const isAnyStarting = this.#gateways.some(({ gateway }) => gateway === undefined);
      // Otherwise, no gateway of a slow cluster would live long enough to serve.
      if (process.paused || (fault === "killGateway" && isAnyStarting && stream.chance(0.8))) continue;
      watch.fault(fault, process.name);
      if (fault === "isolateGateway") this.#isolatedUntilMs[index] = time.nowMs + forMs;
      else if (fault === "killGateway") {
        this.#gateways.at(index)!.kill();
        this.#start(index);
      } else {
        process.paused = true;
        time.after(forMs, () => time.resume(process));
      }
    }
  }

  #classify(error: unknown): "not-applied" | "unknown" {
    if (error instanceof EtcdError && error.code === 14)
      return error.cause === undefined ? "unknown" : this.#classify(error.cause);
    if (!(error instanceof LogError)) return classifyFailure(this.#context, error);
    if (error.reason !== "timeout") classifyFailure(this.#context, error.cause ?? error);
    return error.outcome;
  }
}
