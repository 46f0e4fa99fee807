import type { Stream } from "@quorate/simulator/services";
import type { TestNode } from "./node.ts";
import type { Intercept, WorkerProcess } from "./worker.ts";
import type { World } from "./world.ts";

/**
 * A fault that {@link simulate} can inject.
 *
 * - `node-crash`, `partition`: one node is down or cut off for up to 3 seconds.
 * - `delay`: messages take up to 100 ms for up to 3 seconds.
 * - `worker-crash`: a worker crashes before or after a handler runs, and restarts.
 * - `lost-completion`: a handler's result is lost, so its attempt times out; or its worker is cut off for up to a minute.
 * - `lost-response`: the scenario's client loses its connections during a call, whose outcome is then unknown.
 */
export type Fault = "node-crash" | "partition" | "delay" | "worker-crash" | "lost-completion" | "lost-response";

export const defaultFaults: readonly Fault[] = ["node-crash", "partition", "delay", "worker-crash", "lost-completion"];
export const allFaults: readonly Fault[] = [...defaultFaults, "lost-response"];

/** A fault that was injected. */
export interface InjectedFault {
  readonly kind: Fault;
  /** The virtual time since the start of the scenario. */
  readonly atMs: number;
  readonly description: string;
}

/** Each worker fault costs an effect at most one attempt, so this many cannot exhaust the default of five. */
const workerFaultsMax = 3;
/** After a fault of a node or the network, the cluster has this long to recover before the next. */
const recoveryMs = 1_500;
const outageMsMax = 3_000;
const cutOffMsMax = 60_000;

/**
 * Injects faults when the cluster is active, because a fault in the idle time between two alarms would show nothing. A
 * majority of the nodes stays available unless there are fewer than three.
 */
export class FaultInjector {
  readonly injected: InjectedFault[] = [];
  readonly #world: World;
  readonly #stream: Stream;
  readonly #kinds: readonly Fault[];
  readonly #beganAtMs: number;
  /** The probability that a write or call triggers a fault. */
  readonly #rate: number;
  /**
   * The probability that a handler triggers a fault. A high rate reaches the only effect of a short scenario, and a low
   * rate the last effect of a long one.
   */
  readonly #workerRate: number;
  #workerFaults = 0;
  #isFaultActive = false;
  #isStopped = false;

  constructor(world: World, kinds: readonly Fault[]) {
    this.#world = world;
    this.#stream = world.stream.fork("faults");
    this.#kinds = kinds;
    this.#beganAtMs = world.time.elapsedMs;
    this.#rate = this.#stream.pick([0.01, 0.05, 0.2]);
    this.#workerRate = this.#stream.pick([0.05, 0.3, 0.9, 0.9]);
    world.onActivity = () => this.#onActivity();
    world.intercept = (...args) => this.#injectWorkerFault(...args);
  }

  /** Injects no more faults, and waits until the current ones have ended. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    while (this.#world.faults > 0) await this.#world.sleep(100);
  }

  #onActivity(): void {
    if (this.#isStopped || this.#isFaultActive || !this.#stream.chance(this.#rate)) return;
    const kind = this.#pickEnabledFault(["node-crash", "partition", "delay", "lost-response"]);
    if (kind === undefined) return;
    this.#isFaultActive = true;
    this.#scheduleFaultStep(this.#stream.between(0, 10), () => {
      const forMs = this.#stream.between(1, this.#stream.pick([100, outageMsMax]));
      const end = this.#isStopped ? undefined : this.#startFault(kind, forMs);
      if (end === undefined) this.#isFaultActive = false;
      else
        this.#scheduleFaultStep(forMs, () => {
          end();
          this.#scheduleFaultStep(recoveryMs, () => (this.#isFaultActive = false));
        });
    });
  }

  /** Starts a fault, and returns the function that ends it; undefined if the fault is not possible now. */
  #startFault(kind: Fault, forMs: number): (() => void) | undefined {
    const world = this.#world;
    if (kind === "delay") {
      const { latency } = world.networks;
      const normal = { ...latency };
      Object.assign(latency, { delayMs: this.#stream.pick([20, 100]), lateResponses: 0.1 });
      this.#recordFault(kind, `messages take up to ${latency.delayMs} ms for ${forMs} ms`);
      return () => Object.assign(latency, normal);
    }
    if (kind === "lost-response") {
      if (!world.nodes.some((node) => world.isServingClient(node))) return undefined;
      for (const connection of world.clientConnections()) connection.drop();
      this.#recordFault(kind, "the client loses its connections during a call");
      return () => {};
    }
    const node = this.#pickNode();
    if (node === undefined) return undefined;
    if (kind === "partition") {
      this.#recordFault(kind, `${node.name} is cut off for ${forMs} ms`);
      return world.partition([node]);
    }
    this.#recordFault(kind, `${node.name} crashes, and restarts after ${forMs} ms`);
    return world.crash(node);
  }

  /**
   * Picks a node for a fault. Avoids a node that is serving a call of the scenario, unless the scenario expects unknown
   * outcomes.
   */
  #pickNode(): TestNode | undefined {
    const world = this.#world;
    const expectsUnknown = this.#kinds.includes("lost-response");
    // The scenario may have stopped a node itself. Without a majority, a call on any node could end as unknown.
    if (!world.isFullyAvailable || (world.nodes.length === 2 && !expectsUnknown)) return undefined;
    const nodes = world.nodes.filter((node) => expectsUnknown || !world.isServingClient(node));
    return nodes.length === 0 ? undefined : this.#stream.pick(nodes);
  }

  async #injectWorkerFault(...[worker, { effectId, attempt, signal }, run]: Parameters<Intercept>): Promise<unknown> {
    const stream = this.#stream;
    const isSpared = this.#isStopped || this.#workerFaults >= workerFaultsMax || !stream.chance(this.#workerRate);
    const kind = isSpared ? undefined : this.#pickEnabledFault(["worker-crash", "lost-completion"]);
    const effect = `attempt ${attempt} of effect ${effectId}`;
    if (kind !== undefined) this.#workerFaults++;
    const isEarly = kind === "worker-crash" && stream.chance(0.25);
    if (isEarly) this.#crashWorker(worker, `before ${effect}`);
    // Time stands still during real I/O, so handlers that started together end in an order that the seed decides.
    const turn = this.#world.time.sleep(stream.between(1, 10));
    const [result] = await Promise.allSettled([run(), turn]);
    if (kind === "worker-crash" && !isEarly) this.#crashWorker(worker, `after ${effect}, before it reports the result`);
    if (kind === "lost-completion" && stream.chance(0.5) && !signal.aborted) await this.#loseResult(effect, signal);
    if (kind === "lost-completion")
      this.#scheduleFaultStep(stream.between(0, 4), () => this.#isolateWorker(worker, `after ${effect}`));
    if (result.status === "rejected") throw result.reason;
    return result.value;
  }

  /** Rejects when the attempt times out. A worker that is only cut off would deliver the result later. */
  async #loseResult(effect: string, signal: AbortSignal): Promise<never> {
    this.#recordFault("lost-completion", `the result of ${effect} is lost`);
    await new Promise<void>((resolve) => {
      signal.addEventListener("abort", () => resolve());
      this.#world.time.after(cutOffMsMax, resolve);
    });
    throw new DOMException("the result was lost", "TimeoutError");
  }

  #crashWorker(worker: WorkerProcess, when: string): void {
    if (worker.process === undefined || worker.isRecovering || this.#isStopped) return;
    this.#recordFault("worker-crash", `${worker.name} crashes ${when}`);
    const restart = this.#world.crash(worker);
    this.#scheduleRecovery(worker, this.#stream.between(1, outageMsMax), restart);
  }

  #isolateWorker(worker: WorkerProcess, when: string): void {
    if (!worker.isConnected || this.#isStopped) return;
    const forMs = this.#stream.between(1, this.#stream.pick([outageMsMax, cutOffMsMax]));
    this.#recordFault("lost-completion", `${worker.name} is cut off for ${forMs} ms ${when}`);
    this.#scheduleRecovery(worker, forMs, this.#world.partition([worker]));
  }

  #scheduleRecovery(worker: WorkerProcess, afterMs: number, recover: () => void): void {
    worker.isRecovering = true;
    this.#scheduleFaultStep(afterMs, () => {
      worker.isRecovering = false;
      recover();
    });
  }

  #scheduleFaultStep(delayMs: number, task: () => void): void {
    this.#world.faults++;
    this.#world.time.after(delayMs, () => {
      this.#world.faults--;
      task();
    });
  }

  #pickEnabledFault(candidates: readonly Fault[]): Fault | undefined {
    const enabled = candidates.filter((kind) => this.#kinds.includes(kind));
    return enabled.length === 0 ? undefined : this.#stream.pick(enabled);
  }

  #recordFault(kind: Fault, description: string): void {
    this.injected.push({ kind, atMs: this.#world.time.elapsedMs - this.#beganAtMs, description });
  }
}
