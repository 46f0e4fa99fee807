import type { Client } from "@quorate/client";
import type { AnyHandlers, AnyMachine } from "@quorate/machine";
import type { NodeId } from "@quorate/replica";
import { type Logger, inlineMachines } from "@quorate/services";
import { Network, type Stream, noFaults, streamOf } from "@quorate/simulator/services";
import { ClientNetwork, type SimulatedConnection } from "./client-network.ts";
import { ClientProcess } from "./client-process.ts";
import { Driver } from "./driver.ts";
import { IdleTime } from "./idle-time.ts";
import { TestNode } from "./node.ts";
import { observedClient } from "./observed-client.ts";
import { pendingWork } from "./pending-work.ts";
import { Timeline } from "./timeline.ts";
import { type Intercept, type Work, WorkerProcess } from "./worker.ts";

/** The validated options of a cluster. */
export interface WorldOptions {
  readonly machines: readonly AnyMachine[];
  readonly nodes: number;
  readonly seed: number;
  readonly startMs: number;
  readonly log: Logger;
  /** The maximum latency of a message while no fault adds to it. */
  readonly latencyMs: number;
  /** See `DriverOptions`. */
  readonly isDeterministic: boolean;
}

/** The cluster forms during this time before `startMs`. */
const bootMs = 3_000;

/** The nodes, clients, workers and networks of one cluster, in virtual time. */
export class World {
  readonly time: Timeline;
  readonly stream: Stream;
  readonly driver: Driver;
  readonly nodes: readonly TestNode[];
  readonly workers: WorkerProcess[] = [];
  /** The test's client. */
  readonly client: Client;
  readonly latency: { delayMs: number; lateResponses: number };
  /** Called for each write, client call and worker start. */
  onActivity = (): void => {};
  intercept: Intercept = (_worker, _context, run) => run();
  /** The number of injected faults that have not ended. Their timers do not count skipped time. */
  faults = 0;
  readonly #options: WorldOptions;
  readonly #peers: Network;
  readonly #network: ClientNetwork;
  readonly #idle: IdleTime;
  readonly #main: ClientProcess;
  /** The nodes that are cut off, each with an object that identifies its side of the partition. */
  readonly #isolated = new Map<TestNode, object>();
  /** Rejects the pending sleeps. */
  readonly #sleepers = new Set<(error: Error) => void>();
  #calls = 0;
  #ended: Error | undefined;
  #failure: Error | undefined;

  constructor(options: WorldOptions) {
    const { log, latencyMs, isDeterministic } = options;
    const [time, stream] = [new Timeline(options.startMs - bootMs), streamOf(options.seed)];
    const onFailure = (error: unknown): void => this.#fail(error);
    this.#options = options;
    this.time = time;
    this.stream = stream;
    this.latency = { delayMs: latencyMs, lateResponses: 0 };
    this.driver = new Driver(time, { isDeterministic, onFailure, isNeeded: () => this.#isNeeded() });
    this.#peers = peerNetwork(time, stream.fork("peers"), this.latency);
    this.#network = new ClientNetwork({ time, stream }, this.latency, (url) => {
      const node = this.nodes.find((each) => each.url === url);
      return node === undefined || this.#isolated.has(node) ? undefined : node.running;
    });
    const machines = inlineMachines(options.machines);
    const host = { time, stream, peers: this.#peers, machines, log, onFailure, onWrite: () => this.#touch() };
    this.nodes = Array.from({ length: options.nodes }, (_, index) => new TestNode(`n${index + 1}`, host));
    this.#idle = new IdleTime({
      time,
      latencyMs,
      nodes: this.nodes,
      maySkip: () =>
        this.driver.isFast &&
        this.#calls + this.faults === 0 &&
        this.workers.every(({ running }) => running.size === 0),
      renewedLeases: () => this.#renewedLeases(),
    });
    this.#main = this.#spawn("client");
    this.client = this.#observed(this.#main.client);
  }

  /** Forms the cluster. Resolves at the start time, when every node serves. */
  async boot(): Promise<void> {
    for (const node of this.nodes) node.start();
    await this.sleep(1);
    const members = this.nodes.map(({ name, url }) => ({ node: name as NodeId, address: url }));
    const forming = this.nodes[0]?.running?.services.replica().formWith({ members, token: "test" });
    await Promise.all([forming && this.driver.drive(forming), this.sleep(bootMs - 1)]);
    if (!this.isWhole) {
      throw new Error(`internal error: the test cluster did not form within ${bootMs} ms of virtual time`);
    }
  }

  /** Resolves after `ms` of virtual time. Only with `drives` does the wait make time run at full speed. */
  sleep(ms: number, drives = true): Promise<void> {
    if (this.#ended !== undefined) return Promise.reject(this.#ended);
    const endWait = this.driver.realIo.beginWait();
    const sleeping = new Promise<void>((resolve, reject) => {
      this.#sleepers.add(reject);
      this.time.afterElapsed(ms, () => {
        this.#sleepers.delete(reject);
        resolve();
      });
    });
    return (drives ? this.driver.drive(sleeping) : sleeping).finally(endWait);
  }

  /** Waits for due alarms, messages and effects. Resolves with a description of work that is pending after `limitMs`. */
  async finishWork(limitMs: number, includesRetries: boolean): Promise<string | undefined> {
    const endWait = this.driver.realIo.beginWait();
    return await this.driver.drive(this.#finishWork(limitMs, includesRetries)).finally(endWait);
  }

  crash(target: TestNode | WorkerProcess): void {
    this.#idle.touch();
    if (target instanceof WorkerProcess) return target.crash();
    target.kill();
    this.#drop(({ server }) => !server.process.alive);
  }

  start(target: TestNode | WorkerProcess): void {
    this.#idle.touch();
    target.start();
  }

  /** Cuts the targets off from all other nodes, from the client and from the workers. */
  partition(targets: readonly (TestNode | WorkerProcess)[]): void {
    this.#idle.touch();
    for (const target of targets) {
      if (target instanceof WorkerProcess) {
        if (target.process !== undefined) target.process.isIsolated = true;
        this.#drop(({ client }) => client === target.process);
        continue;
      }
      this.#isolated.set(target, targets);
      this.#drop(({ server }) => server === target.running);
    }
    this.#cutPeers();
  }

  /** Ends the partition of one node or worker. */
  rejoin(target: TestNode | WorkerProcess): void {
    this.#idle.touch();
    if (target instanceof WorkerProcess) {
      if (target.process !== undefined) target.process.isIsolated = false;
      return;
    }
    this.#isolated.delete(target);
    this.#cutPeers();
  }

  /** Whether every node is running, reachable and serving. */
  get isWhole(): boolean {
    return this.nodes.every((node) => this.#isReachable(node));
  }

  /** Whether a call of the test's client may be in flight on this node. */
  isServingClient(node: TestNode): boolean {
    return this.#calls > 0 && this.clientConnections().some(({ server }) => server === node.running);
  }

  clientConnections(): readonly SimulatedConnection[] {
    return [...this.#network.connections].filter(({ client }) => client === this.#main);
  }

  /** Throws if the cluster was closed or has failed. */
  checkOpen(): void {
    if (this.#ended !== undefined) throw this.#ended;
  }

  /** Stops everything. Rejects if a node has failed. */
  async close(): Promise<void> {
    this.#end(new Error("the test cluster is closed; is an await missing?"));
    await this.driver.stop();
    if (this.#failure !== undefined) throw this.#failure;
  }

  async #finishWork(limitMs: number, includesRetries: boolean): Promise<string | undefined> {
    const { time, workers } = this;
    const beganAtMs = time.elapsedMs;
    // A transaction is invisible in the stores for a few round trips.
    const quietMs = 1 + 8 * this.#options.latencyMs;
    for (let last = "it is still being written to"; ; ) {
      this.checkOpen();
      const checkedAtMs = time.elapsedMs;
      const pending = await pendingWork(time, this.nodes, {
        dueAtMs: time.wallMs,
        includesRetries,
        isHandled: (machine, type) => workers.some((worker) => worker.handles(machine, type)),
        isRunning: (id) =>
          !this.driver.realIo.isPending && workers.some(({ running }) => [...running.values()].includes(id)),
      });
      // Work that moved from one instance to another during the check may have been missed.
      if (pending === undefined && this.#idle.quietMs >= quietMs + time.elapsedMs - checkedAtMs) return undefined;
      last = pending ?? last;
      const waitedMs = time.elapsedMs - beganAtMs;
      if (waitedMs >= limitMs + (pending === undefined ? quietMs + 1 : 0)) return last;
      const pollMs = Math.max(Math.min(1_000, Math.ceil(10 + waitedMs / 10)), this.#idle.remainingMs);
      await this.sleep(pending === undefined ? quietMs : Math.min(limitMs - waitedMs, pollMs));
    }
  }

  #observed(client: Client): Client {
    const work = (machine: Work["machine"], handlers: Work["handlers"], options: Work["options"]): unknown => {
      // The real client validates the arguments. With an aborted signal, its worker never polls.
      client.work(machine, handlers as AnyHandlers, { ...options, signal: AbortSignal.abort() });
      const worker = new WorkerProcess(
        `worker ${this.workers.length + 1}`,
        { machine, handlers, options },
        {
          log: this.#options.log,
          realIo: this.driver.realIo,
          spawn: (name) => this.#spawn(name),
          kill: (process) => this.#kill(process),
          drive: (closing) => this.#observe(closing, true),
          intercept: (...args) => this.intercept(...args),
        },
      );
      this.workers.push(worker);
      this.#touch();
      return worker.handle;
    };
    const close = (): void => {
      for (const worker of this.workers) worker.crash();
      client.close();
    };
    const extended = Object.create(client, {
      work: { value: work, configurable: true },
      close: { value: close, configurable: true },
    }) as Client;
    return observedClient(extended, (call, isBounded) => this.#observe(call, isBounded));
  }

  #observe<Result>(call: Promise<Result>, isBounded: boolean): Promise<Result> {
    const endWait = this.driver.realIo.beginWait();
    this.#calls++;
    this.#touch();
    return (isBounded ? this.driver.drive(call) : call).finally(() => {
      this.#calls--;
      endWait();
    });
  }

  #touch(): void {
    this.#idle.touch();
    this.onActivity();
  }

  #renewedLeases(): readonly string[] | undefined {
    const ids = [...this.#main.renewedLeases];
    return ids.length === 0 || this.nodes.some((node) => this.#isReachable(node)) ? ids : undefined;
  }

  #isReachable(node: TestNode): boolean {
    return !this.#isolated.has(node) && node.running?.services.health.isServing === true;
  }

  #cutPeers(): void {
    this.#peers.heal();
    for (const from of this.nodes) {
      for (const to of this.nodes) {
        if (this.#isolated.get(from) !== this.#isolated.get(to)) this.#peers.cut(from.url, to.url);
      }
    }
  }

  #isNeeded(): boolean {
    return this.#calls + this.#sleepers.size > 0 || [...this.#network.connections].some(({ isBusy }) => isBusy);
  }

  #spawn(name: string): ClientProcess {
    const urls = this.stream.fork(`endpoints ${name}`).shuffled(this.nodes.map(({ url }) => url));
    const transportOf = (process: ClientProcess) => {
      const transport = this.#network.transportOf(process);
      return { ...transport, connect: (url: string) => transport.connect(process.isIsolated ? "" : url) };
    };
    return new ClientProcess(name, { time: this.time, stream: this.stream, urls, transportOf });
  }

  #kill(process: ClientProcess): void {
    process.alive = false;
    process.client.close();
    this.#drop(({ client }) => client === process);
  }

  #drop(selects: (connection: SimulatedConnection) => boolean): void {
    for (const connection of this.#network.connections) if (selects(connection)) connection.drop();
  }

  #fail(cause: unknown): void {
    this.#failure ??= new Error(`the test cluster has failed: ${String(cause)}`, { cause });
    this.#end(this.#failure);
  }

  #end(error: Error): void {
    if (this.#ended !== undefined) return;
    this.#ended = error;
    for (const worker of this.workers) worker.crash();
    this.#kill(this.#main);
    for (const node of this.nodes) node.kill();
    for (const reject of this.#sleepers) reject(error);
  }
}

/** The network between the nodes. It loses frames only in a partition. */
function peerNetwork(time: Timeline, stream: Stream, latency: { readonly delayMs: number }): Network {
  const ignore = (): void => {};
  return new Network({
    time,
    stream,
    delayMs: 0,
    faults: () => noFaults,
    carry: ({ arrive, to }) => void time.after(stream.between(0, latency.delayMs), arrive, to.owner),
    onArrival: () => true,
    onFault: ignore,
    onSent: ignore,
    die: ignore,
  });
}
