import { checkReady, readyMsMax, type HealthContext } from "./status.ts";

const intervalMs = 1_000;
/** An unhealthy node is checked more often, so that waiting clients see its recovery quickly. */
const unhealthyIntervalMs = 100;

/** Checks once a second whether this node is a member and reaches a quorum, for `grpc.health.v1`. */
export class HealthMonitor {
  readonly #node: HealthContext;
  readonly #setServing: (serving: boolean) => void;
  #cancel: () => void = () => {};
  #stopped = false;
  #hasQuorum = true;
  #isServing = false;

  constructor(node: HealthContext, setServing: (serving: boolean) => void) {
    this.#node = node;
    this.#setServing = setServing;
  }

  /** Whether the node has begun to stop. */
  get stopped(): boolean {
    return this.#stopped;
  }

  /** Whether the latest check succeeded and the node has not begun to stop. */
  get isServing(): boolean {
    return this.#isServing && !this.#stopped;
  }

  start(): void {
    void this.#check();
  }

  /** Reports NOT_SERVING permanently. */
  stop(): void {
    this.#stopped = true;
    this.#cancel();
    this.#setServing(false);
  }

  async #check(): Promise<void> {
    // A node that is not yet a member has no quorum to lose. It may become one while the check runs.
    const isMember = this.#node.replica().status().stage.kind === "member";
    const serving = await this.#isReady();
    if (this.#stopped) return;
    this.#isServing = serving;
    this.#setServing(serving);
    if (serving || (isMember && this.#node.replica().status().stage.kind === "member")) this.#logQuorumChange(serving);
    this.#cancel = this.#node.clock.after(serving ? intervalMs : unhealthyIntervalMs, () => void this.#check());
  }

  /** Logs the loss or recovery of the quorum, once per change. */
  #logQuorumChange(serving: boolean): void {
    const { name, log } = this.#node;
    if (serving === this.#hasQuorum) return;
    this.#hasQuorum = serving;
    if (serving) log.info(`${name} can reach a quorum again`);
    else log.warn(`${name} cannot reach a quorum; requests fail until a majority of the members is available`);
  }

  async #isReady(): Promise<boolean> {
    const { clock, requestTimeoutMs, log } = this.#node;
    try {
      await checkReady(this.#node, clock.now() + Math.min(readyMsMax, requestTimeoutMs));
      return true;
    } catch (error) {
      log.debug({ err: error }, "readiness check failed");
      return false;
    }
  }
}
