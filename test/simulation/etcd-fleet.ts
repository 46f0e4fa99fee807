import type { Stream } from "@quorate/simulator/services";
import type { openGateway } from "../../apps/etcd/src/gateway/gateway.ts";
import { logPrefix } from "../../apps/etcd/src/gateway/namespace.ts";
import { LogError, type LogSizes } from "../../apps/etcd/src/log/api.ts";
import { manifestCodec } from "../../apps/etcd/src/log/format.ts";
import { EtcdError } from "../../apps/etcd/src/wire/errors.ts";
import { type Context, classifyFailure } from "./context.ts";
import { slowdownFactor } from "./dimensions.ts";
import { type GatewayProcess, SimulatedGateway } from "./etcd-gateway.ts";

export const namespace = "test";
export const prefix: string = logPrefix(namespace);

interface FleetOptions {
  readonly sizes?: LogSizes | undefined;
  readonly open?: typeof openGateway;
}

/** Three etcd gateways with a tiny log, which are killed, frozen and cut off from each other. */
export class EtcdFleet<Process extends GatewayProcess> {
  /** The current process of each gateway. */
  readonly processes: Process[] = [];
  readonly gateways: SimulatedGateway[] = [];
  readonly sizes: LogSizes;
  readonly #context: Context;
  readonly #stream: Stream;
  readonly #createProcess: (name: string) => Process;
  readonly #open: typeof openGateway | undefined;
  /** The probability that a message between gateways is lost, and that it is late. */
  readonly #unreliability: number;
  readonly #isolatedUntilMs = [0, 0, 0];
  #started = 0;
  #sweptThrough = 0;

  constructor(
    context: Context,
    stream: Stream,
    createProcess: (name: string) => Process,
    { sizes, open }: FleetOptions = {},
  ) {
    this.#open = open;
    this.#context = context;
    this.#stream = stream;
    this.#createProcess = createProcess;
    this.sizes = sizes ?? {
      ringSize: stream.pick([4, 8, 16]),
      chunkBytes: 700,
      segmentBytes: stream.pick([500, 2_000]),
    };
    this.#unreliability = stream.pick([0, 0.02, 0.1]);
  }

  async close(): Promise<void> {
    await Promise.all(this.gateways.map((each) => each.enter((gateway) => gateway.close())));
  }

  start(index: number): void {
    const { plan, report } = this.#context;
    const process = (this.processes[index] = this.#createProcess(`gateway${++this.#started}`));
    this.gateways[index] = new SimulatedGateway(
      this.#context,
      process,
      {
        client: this.#countCalls(process.client, index),
        namespace,
        name: process.name,
        clientUrls: [],
        peerUrl: String(index),
        transport: (url, request) => this.#exchange(index, Number(url), request),
        onError: (task, error) => void (task === "forward" || this.classify(error)),
        onFatal: ({ message }) => report("the log stays readable", "E4", message),
        progressIntervalMs: 700,
        timeoutMs: this.#stream.pick([1_000, 3_000]) * slowdownFactor(plan),
        sizes: this.sizes,
      },
      this.#open,
    );
  }

  /** Counts the log's mechanisms, so that the summary shows whether the seeds reach them. */
  #countCalls(client: GatewayProcess["client"], index: number): GatewayProcess["client"] {
    const { count } = this.#context;
    const get: typeof client.get = async (key, options) => {
      const entry = await client.get(key, options);
      if (key.startsWith(`${prefix}entries/`)) count("etcd large entry read");
      if (entry === undefined || key !== `${prefix}manifest`) return entry;
      const { position, sweptThrough } = manifestCodec.decode(entry.value);
      const own = this.gateways[index]?.gateway?.metrics.position ?? position;
      if (own < position) count(own < sweptThrough ? "etcd lag behind a sweep" : "etcd lag behind a checkpoint");
      if (sweptThrough > this.#sweptThrough) count("etcd sweep");
      this.#sweptThrough = Math.max(this.#sweptThrough, sweptThrough);
      return entry;
    };
    return { ...client, get };
  }

  async #exchange(from: number, to: number, request: Uint8Array): Promise<Uint8Array> {
    const [sender, receiver] = [this.gateways.at(from)!, this.gateways.at(to)!];
    await this.#travel(from, to, undefined);
    try {
      return await receiver.enter((gateway) => gateway.servePeer(request));
    } finally {
      await this.#travel(to, from, sender.process);
    }
  }

  /** Resolves when a message arrives, which may be never. */
  #travel(from: number, to: number, receiver: GatewayProcess | undefined): Promise<void> {
    const [stream, { time }] = [this.#stream, this.#context.simulation];
    const isFaulty = (): boolean => !this.#context.isOver() && stream.chance(this.#unreliability);
    return new Promise((resolve) => {
      if (isFaulty() || [from, to].some((index) => time.nowMs < (this.#isolatedUntilMs[index] ?? 0))) return;
      time.after(stream.between(0, isFaulty() ? 1_500 : 3), resolve, receiver);
    });
  }

  async injectFaults(): Promise<void> {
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
      const { process } = this.gateways.at(index)!;
      const isAnyStarting = this.gateways.some(({ gateway }) => gateway === undefined);
      // Otherwise, no gateway of a slow cluster would live long enough to serve.
      if (process.paused || (fault === "killGateway" && isAnyStarting && stream.chance(0.8))) continue;
      watch.fault(fault, process.name);
      if (fault === "isolateGateway") this.#isolatedUntilMs[index] = time.nowMs + forMs;
      else if (fault === "killGateway") {
        this.gateways.at(index)!.kill();
        this.start(index);
      } else {
        process.paused = true;
        time.after(forMs, () => time.resume(process));
      }
    }
  }

  classify(error: unknown): "not-applied" | "unknown" {
    if (error instanceof EtcdError && error.code === 14)
      return error.cause === undefined ? "unknown" : this.classify(error.cause);
    if (!(error instanceof LogError)) return classifyFailure(this.#context, error);
    if (error.reason !== "timeout") classifyFailure(this.#context, error.cause ?? error);
    return error.outcome;
  }
}
