import type { Client } from "@quorate/client";
import type { AnyHandlers, AnyMachine } from "@quorate/machine";
import { MultiMap } from "@quorate/primitives";
import type { NodeId } from "@quorate/replica";
import { type Logger, inlineMachines } from "@quorate/services";
import type { Tag } from "@quorate/services/internal";
import { type Stream, streamOf } from "@quorate/simulator/services";
import type { SimulatedConnection } from "./client-network.ts";
import { ClientProcess } from "./client-process.ts";
import { Driver } from "./driver.ts";
import { IdleTime } from "./idle-time.ts";
import { Networks, type Partitionable, type Target } from "./networks.ts";
import { TestNode } from "./node.ts";
import { wrapClient } from "./observed-client.ts";
import { findPendingWork, isCommitting } from "./pending-work.ts";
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
  /** Whether real time must never influence a run. See `DriverOptions`. */
  readonly isDeterministic: boolean;
}

/** The cluster forms during this time before `startMs`. */
const bootMs = 3_000;
/** No time is skipped while a call waits, so a simulation with a deadlock would otherwise run almost forever. */
const lockWaitMsMax = 3_600_000;

/** The nodes, clients, workers and networks of one cluster, in virtual time. */
export class World {
  readonly time: Timeline;
  readonly stream: Stream;
  readonly driver: Driver;
  readonly nodes: readonly TestNode[];
  readonly workers: WorkerProcess[] = [];
  /** The test's first client. */
  readonly client: Client;
  /** The processes of all clients of the test. */
  readonly clients: Map<Client, ClientProcess> = new Map();
  readonly networks: Networks;
  /** Called for each write, client call and worker start. */
  onActivity = (): void => {};
  intercept: Intercept = (_worker, _context, run) => run();
  /** The number of injected faults that have not ended. Their timers do not count skipped time. */
  faults = 0;
  readonly #options: WorldOptions;
  readonly #idle: IdleTime;
  /** How often each node or worker has crashed. */
  readonly #crashes = new Map<Target, number>();
  /** The reject functions of the pending sleeps. */
  readonly #sleepers = new Set<(error: Error) => void>();
  #calls = 0;
  /** How many of the calls are `waitFor`. */
  #waits = 0;
  #ended: Error | undefined;
  #failure: Error | undefined;

  constructor(options: WorldOptions) {
    const { log, latencyMs, isDeterministic } = options;
    const [time, stream] = [new Timeline(options.startMs - bootMs), streamOf(options.seed)];
    const onFailure = (error: unknown): void => this.#fail(error);
    this.#options = options;
    this.time = time;
    this.stream = stream;
    this.driver = new Driver(time, { isDeterministic, onFailure, isNeeded: () => this.#hasPendingCalls() });
    this.networks = new Networks(time, stream, latencyMs, () => this.nodes);
    const { peers } = this.networks;
    const machines = inlineMachines(options.machines);
    const host = { time, stream, peers, machines, log, onFailure, onWrite: () => this.#recordActivity() };
    this.nodes = Array.from({ length: options.nodes }, (_, index) => new TestNode(`n${index + 1}`, host));
    this.#idle = new IdleTime({
      time,
      latencyMs,
      nodes: this.nodes,
      maySkip: () =>
        this.driver.isFast &&
        this.#calls - this.#waits + this.faults === 0 &&
        this.workers.every(({ running }) => running.size === 0),
      renewedLeases: () => this.#renewedLeases(),
    });
    this.client = this.connect();
  }

  /** Starts a process with a client for the test. */
  connect(): Client {
    this.checkOpen();
    const process = this.#spawnClient(this.clients.size === 0 ? "client" : `client ${this.clients.size + 1}`);
    const client = this.#wrapClient(process.client);
    this.clients.set(client, process);
    return client;
  }

  /** Kills the process of a client, which releases nothing. */
  crashClient(process: ClientProcess): void {
    this.#idle.recordActivity();
    this.#killClient(process);
  }

  /** Forms the cluster. Resolves at the start time, when every node serves. */
  async boot(): Promise<void> {
    for (const node of this.nodes) node.start();
    await this.sleep(1);
    const members = this.nodes.map(({ name, url }) => ({ node: name as NodeId, address: url }));
    const forming = this.nodes[0]?.running?.services.replica().formWith({ members, token: "test" });
    await Promise.all([forming && this.driver.fastForwardUntil(forming), this.sleep(bootMs - 1)]);
    if (!this.isFullyAvailable) {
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
    return (drives ? this.driver.fastForwardUntil(sleeping) : sleeping).finally(endWait);
  }

  /** Waits for due alarms, messages and effects. Resolves with a description of work that is pending after `limitMs`. */
  async finishWork(limitMs: number, includesRetries: boolean): Promise<string | undefined> {
    const endWait = this.driver.realIo.beginWait();
    return await this.driver.fastForwardUntil(this.#finishWork(limitMs, includesRetries)).finally(endWait);
  }

  /** Crashes a node or worker. The returned function restarts it, unless it has been crashed again since. */
  crash(target: Target): () => void {
    this.#idle.recordActivity();
    const count = (this.#crashes.get(target) ?? 0) + 1;
    this.#crashes.set(target, count);
    target.crash();
    this.networks.dropConnections(({ server }) => !server.process.alive);
    return () => {
      this.#idle.recordActivity();
      if (this.#crashes.get(target) === count) target.start();
    };
  }

  /** Cuts nodes, clients and workers off from all others. See {@link Networks.partition}. */
  partition(targets: readonly Partitionable[]): () => void {
    this.#idle.recordActivity();
    const end = this.networks.partition(targets);
    return () => {
      this.#idle.recordActivity();
      end();
    };
  }

  /** Ends all partitions. */
  heal(): void {
    this.#idle.recordActivity();
    this.networks.heal();
  }

  /** Whether every node is running, reachable and serving. */
  get isFullyAvailable(): boolean {
    return this.nodes.every((node) => this.#isReachable(node));
  }

  /** Whether a call of one of the test's clients may be in flight on this node. */
  isServingClient(node: TestNode): boolean {
    return this.#calls > 0 && this.clientConnections().some(({ server }) => server === node.running);
  }

  clientConnections(): readonly SimulatedConnection[] {
    const processes = new Set<unknown>(this.clients.values());
    return [...this.networks.clients.connections].filter(({ client }) => processes.has(client));
  }

  /** Throws if the cluster was closed or has failed. */
  checkOpen(): void {
    if (this.#ended !== undefined) throw this.#ended;
  }

  /** Stops everything. Rejects if a node has failed. */
  async close(): Promise<void> {
    this.#shutDown(new Error("the test cluster is closed; is an await missing?"));
    await this.driver.stop();
    if (this.#failure !== undefined) throw this.#failure;
  }

  async #finishWork(limitMs: number, includesRetries: boolean): Promise<string | undefined> {
    const { time, workers } = this;
    const beganAtMs = time.elapsedMs;
    // A transaction is invisible in the stores for a few round trips.
    const quietMs = 1 + 8 * this.#options.latencyMs;
    const recurring = new RecurringWork(time);
    for (let last = "it is still being written to"; ;) {
      this.checkOpen();
      const checkedAtMs = time.elapsedMs;
      const pending = await findPendingWork(time, this.nodes, {
        dueAtMs: time.wallMs,
        includesRetries,
        select: (register, tag) => recurring.select(register, tag),
        isHandled: (machine, type) => workers.some((worker) => worker.handlesEffect(machine, type)),
        isRunning: (id) =>
          !this.driver.realIo.isPending && workers.some(({ running }) => [...running.values()].includes(id)),
      });
      // Work that moved from one instance to another during the check may have been missed.
      const isQuiet = this.#idle.quietMs >= quietMs + time.elapsedMs - checkedAtMs && !this.nodes.some(isCommitting);
      if (pending === undefined && isQuiet) return undefined;
      if (recurring.recordCheck(pending === undefined)) return undefined;
      last = pending ?? last;
      const waitedMs = time.elapsedMs - beganAtMs;
      if (waitedMs >= limitMs + (pending === undefined ? quietMs + 1 : 0)) return last;
      const pollMs = Math.max(Math.min(1_000, Math.ceil(10 + waitedMs / 10)), this.#idle.remainingMs);
      await this.sleep(pending === undefined ? quietMs : Math.min(limitMs - waitedMs, pollMs));
    }
  }

  #wrapClient(client: Client): Client {
    const workers: WorkerProcess[] = [];
    const work = (machine: Work["machine"], handlers: Work["handlers"], options: Work["options"]): unknown => {
      // The real client validates the arguments. With an aborted signal, its worker never polls.
      client.work(machine, handlers as AnyHandlers, { ...options, signal: AbortSignal.abort() });
      const worker = new WorkerProcess(
        `worker ${this.workers.length + 1}`,
        { machine, handlers, options },
        {
          log: this.#options.log,
          realIo: this.driver.realIo,
          spawn: (name) => this.#spawnClient(name),
          isCutOff: (each) => this.networks.isPartitioned(each),
          kill: (process) => this.#killClient(process),
          drive: (closing) => this.#trackCall(closing, true),
          intercept: (...args) => this.intercept(...args),
        },
      );
      this.workers.push(worker);
      workers.push(worker);
      this.#recordActivity();
      return worker.handle;
    };
    const close = (): void => {
      for (const worker of workers) worker.crash();
      client.close();
    };
    const extended = Object.create(client, {
      work: { value: work, configurable: true },
      close: { value: close, configurable: true },
    }) as Client;
    return wrapClient(extended, (...args) => this.#trackCall(...args), this.driver.realIo);
  }

  #trackCall<Result>(call: Promise<Result>, isBounded: boolean, isWait = false): Promise<Result> {
    const endWait = this.driver.realIo.beginWait();
    this.#calls++;
    if (isWait) this.#waits++;
    this.#recordActivity();
    const onDeadlock = (): void =>
      this.#fail(new Error(`a call of ${isWait ? "waitFor" : "lock or campaign"} has waited for 1h of virtual time`));
    const hasLimit = (isWait || !isBounded) && this.#options.isDeterministic;
    const cancelLimit = hasLimit ? this.time.after(lockWaitMsMax, onDeadlock) : undefined;
    return (isBounded ? this.driver.fastForwardUntil(call) : call).finally(() => {
      cancelLimit?.();
      this.#calls--;
      if (isWait) this.#waits--;
      endWait();
    });
  }

  #recordActivity(): void {
    this.#idle.recordActivity();
    this.onActivity();
  }

  #renewedLeases(): readonly string[] | undefined {
    const holders = [...this.clients.values()].filter(({ alive, renewedLeases }) => alive && renewedLeases.size > 0);
    const isServing = this.nodes.some((node) => this.#isReachable(node));
    if (holders.some((holder) => !isServing || this.networks.isPartitioned(holder))) return undefined;
    return holders.flatMap(({ renewedLeases }) => [...renewedLeases]);
  }

  #isReachable(node: TestNode): boolean {
    return !this.networks.isPartitioned(node) && node.running?.services.health.isServing === true;
  }

  #hasPendingCalls(): boolean {
    return (
      this.#calls + this.#sleepers.size > 0 || this.networks.clients.connections.values().some(({ isBusy }) => isBusy)
    );
  }

  #spawnClient(name: string): ClientProcess {
    const urls = this.stream.fork(`endpoints ${name}`).shuffled(this.nodes.map(({ url }) => url));
    const transportOf = (process: ClientProcess) => this.networks.clients.transportOf(process);
    return new ClientProcess(name, { time: this.time, stream: this.stream, urls, transportOf });
  }

  #killClient(process: ClientProcess): void {
    process.alive = false;
    process.client.close();
    this.networks.dropConnections(({ client }) => client === process);
  }

  #fail(cause: unknown): void {
    this.#failure ??= new Error(`the test cluster has failed: ${String(cause)}`, { cause });
    this.#shutDown(this.#failure);
  }

  #shutDown(error: Error): void {
    if (this.#ended !== undefined) return;
    this.#ended = error;
    for (const worker of this.workers) worker.crash();
    for (const process of this.clients.values()) this.#killClient(process);
    for (const node of this.nodes) node.crash();
    for (const reject of this.#sleepers) reject(error);
  }
}

/** An instance that is still busy after this long, and after this many runs, is kept busy by its recurring alarms. */
const busyMsMax = 60_000;
const busyRunsMax = 10;
/** This many consecutive checks without pending work stand in for a period without writes. */
const emptyChecksMin = 5;

/** Lets one wait for pending work end, although recurring alarms keep writing and creating work. */
class RecurringWork {
  readonly #time: Timeline;
  readonly #beganAtMs: number;
  /** The due times seen during this wait, by register and alarm name. */
  readonly #dueTimes = new MultiMap<string, number>();
  #hasRun = false;
  #emptyChecks = 0;

  constructor(time: Timeline) {
    this.#time = time;
    this.#beganAtMs = time.wallMs;
  }

  /** Returns the part of an instance's work to wait for. It excludes runs that became due after the wait began. */
  select(register: string, tag: Tag): Tag {
    const alarms = Object.entries(tag.alarms ?? {});
    for (const [name, { at }] of alarms.filter(([, { schedule }]) => schedule !== undefined)) {
      const key = JSON.stringify([register, name]);
      this.#dueTimes.add(key, at);
      const runs = this.#dueTimes.get(key).size - 1;
      this.#hasRun ||= runs > 0;
      if (runs >= busyRunsMax && this.#time.wallMs >= this.#beganAtMs + busyMsMax) return {};
    }
    const awaited = alarms.filter(([, { at, schedule }]) => schedule === undefined || at <= this.#beganAtMs);
    return { ...tag, alarms: Object.fromEntries(awaited) };
  }

  /** Records whether a check found no work. Returns whether the wait may end even if the cluster is being written to. */
  recordCheck(isEmpty: boolean): boolean {
    this.#emptyChecks = isEmpty ? this.#emptyChecks + 1 : 0;
    return this.#hasRun && this.#emptyChecks >= emptyChecksMin;
  }
}
