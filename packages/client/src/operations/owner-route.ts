import type { SessionOperation } from "@quorate/protos/contract";
import type { Endpoint } from "../connection/endpoint.ts";
import { parseEndpoint } from "../input/url.ts";
import { avoidMs, connectMs, ownerHintTtlMs, sessionIdleMs } from "../limits.ts";
import type { Network } from "./operation.ts";

/**
 * Sends writes of single keys directly to the member that the preferred endpoint would forward them to.
 *
 * A hint is advice only. The client follows it to an endpoint that is already in the pool, once that endpoint
 * has passed a liveness check in the background, so no write waits for it. Only the preferred endpoint's hints are
 * followed, and only one at a time, so nodes cannot pass a client on from one to the next.
 */
export class OwnerRoute {
  private readonly network: Network;
  private readonly closing: AbortSignal;
  private owner: Endpoint | undefined;
  private followUntil: number = Number.NEGATIVE_INFINITY;
  /** Owner hints are ignored until this time, to limit the connection attempts that they cause. */
  private ignoreUntil: number = Number.NEGATIVE_INFINITY;

  constructor(network: Network, closing: AbortSignal) {
    this.network = network;
    this.closing = closing;
  }

  /** Returns the owner if the operation should go there and can be sent immediately. */
  endpointFor({ kind }: SessionOperation, time: number): Endpoint | undefined {
    // Transitions are excluded: the owner may lack the state machine, and then declines them when they are forwarded.
    return kind === "put" || kind === "delete" || kind === "compareAndSet" ? this.getUsableOwner(time) : undefined;
  }

  /** Handles a response in which an endpoint of this cluster names `url` as the owner of the keys being written. */
  handleHint(from: Endpoint, url: string): void {
    const { pool } = this.network;
    const time = this.network.pool.platform.now();
    if (time < this.ignoreUntil) return;
    // A hint from the owner means that it now forwards most writes, so it no longer owns the keys.
    if (from === this.owner) this.owner = undefined;
    if (from !== pool.getHealthyPreferred(time) || this.getUsableOwner(time) !== undefined) return;
    const owner = pool.find(parseEndpoint(url) ?? "");
    if (owner === undefined || owner === from) return;
    // A drained node is avoided until it serves again, and the hint suggests that it does. A node that failed recently
    // is still avoided.
    if (owner.avoidUntil > time && Number.isFinite(owner.avoidUntil)) return;
    this.ignoreUntil = time + avoidMs;
    void this.followHint(owner);
  }

  private getUsableOwner(time: number): Endpoint | undefined {
    const { owner } = this;
    if (owner === undefined || time >= this.followUntil || owner.avoidUntil > time) return undefined;
    return owner.getReadySession("write", time) === undefined ? undefined : owner;
  }

  /** Connects to the owner and routes writes to it if it passes a liveness check. Never rejects. */
  private async followHint(owner: Endpoint): Promise<void> {
    if ((await owner.waitForConnection(connectMs, this.closing)) !== "ready") return;
    if ((await this.network.directory.checkLiveness(owner)).kind !== "alive") return;
    owner.recordSuccess();
    owner.openSession();
    this.owner = owner;
    this.followUntil = this.network.pool.platform.now() + ownerHintTtlMs;
    // Ignore further hints until the nodes' forwarding statistics reflect the switch to this owner.
    this.ignoreUntil = this.network.pool.platform.now() + sessionIdleMs;
  }
}
