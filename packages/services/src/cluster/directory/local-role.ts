import { type Member, type Role, roleIn } from "@quorate/membership";
import type { ReplicaStatus } from "@quorate/replica";

/** The role of a node: that of a member, or `standby`. */
export type NodeRole = Role | "standby";

/** The cluster as a member last described it to this node. */
export interface ClusterView {
  readonly cluster: string;
  readonly epoch: number;
  readonly level: number;
  /** During a membership change, the old members. */
  readonly members: readonly Member[];
  /** During a membership change, the new members; otherwise empty. */
  readonly joining: readonly Member[];
}

/** The role of this node, which changes at run time. */
export class LocalRole {
  readonly zone: string | undefined;
  /** Undefined while the node is neither a member nor a standby. A standby stays one until its promotion is committed. */
  current: NodeRole | undefined;
  /**
   * Whether the node proxies client calls to a voter (G2). This is a field rather than a getter, because every request
   * reads it.
   */
  relays = false;
  /** The view that a proxying node last received from a voter. A standby has no configuration of its own. */
  view: ClusterView | undefined;
  /** The voters whose last heartbeat from this proxying node failed. */
  lostVoters: readonly Member[] = [];
  /** The result of the last health check. */
  isServing = false;
  readonly #status: () => ReplicaStatus | undefined;
  readonly #listeners = new Set<() => void>();
  #isStandby = false;

  /** `status` returns undefined until the store is open. */
  constructor(status: () => ReplicaStatus | undefined, zone: string | undefined) {
    this.#status = status;
    this.zone = zone;
  }

  /** Adopts a view of this node's cluster, unless it has a newer one. */
  learn(view: ClusterView): void {
    if (this.view === undefined || (view.cluster === this.view.cluster && view.epoch > this.view.epoch))
      this.view = view;
  }

  /** Makes the node a standby until it becomes a member. */
  becomeStandby(): void {
    this.#isStandby = true;
    this.refresh();
  }

  /** Derives the role from the replica's configuration. The health check calls it, and a host may do so sooner. */
  refresh(): void {
    const status = this.#status();
    if (status === undefined) return;
    const { stage, configuration, store } = status;
    const member = stage.kind === "member" && configuration !== undefined ? roleIn(configuration, store) : undefined;
    if (member !== undefined) this.#isStandby = false;
    const role = member ?? (this.#isStandby ? "standby" : undefined);
    if (role === this.current) return;
    this.current = role;
    this.relays = role !== undefined && role !== "voter";
    for (const listener of this.#listeners) listener();
  }

  /** Calls the listener whenever the node starts or stops proxying. */
  onRelayingChange(listener: () => void): void {
    let wasProxying = this.relays;
    this.onChange(() => {
      if (this.relays !== wasProxying) listener();
      wasProxying = this.relays;
    });
  }

  /** Calls the listener whenever the role changes, until the returned function is called. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }
}
