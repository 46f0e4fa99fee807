import { type Configuration, joinEpochOf, membersOf } from "@quorate/membership";
import { sleep } from "@quorate/primitives";
import type { StoreId } from "@quorate/synod";
import { hasCommittedOthers } from "./acceptor/adoption.ts";
import { type OperationError, notAppliedError } from "./api/error.ts";
import type { Frame } from "./api/frame.ts";
import type { PeerConnection } from "./api/ports.ts";
import type { ReplicaOptions, RestoreOrigin } from "./api/replica.ts";
import type { Core } from "./core.ts";
import { type Claim, adoptedConfiguration } from "./encoding/durable-state.ts";
import { configurationKey } from "./encoding/keys.ts";

/** Bounds the callers that are remembered. A cluster has fewer members. */
const callersMax = 64;

export interface FounderCheckOptions
  extends Pick<ReplicaOptions, "node" | "clock" | "limits" | "foundingWaitMs" | "restoresFrom"> {
  readonly core: () => Core;
}

/**
 * Keeps a member that lost its store from serving a second cluster at its old address (R56). An empty store knows
 * nothing, but the other members keep calling the lost one, and they send their configuration to a caller that is behind.
 */
export class FounderCheck {
  readonly #options: FounderCheckOptions;
  /** The callers whose configuration was requested recently. */
  readonly #requested = new Set<StoreId>();
  #listeningSinceMs: number | undefined;
  #claim: Claim | undefined;

  constructor(options: FounderCheckOptions) {
    this.#options = options;
  }

  /** Starts to listen for callers, because this blank store is about to create a cluster. */
  listen(): void {
    this.#listeningSinceMs ??= this.#options.clock.now();
  }

  /** Waits until any running member would have called. Rejects with {@link claimedError} if one has. */
  async requireUnclaimed(): Promise<void> {
    const { node, clock, foundingWaitMs = 0, restoresFrom: origin, core } = this.#options;
    const remainingMs = (this.#listeningSinceMs ?? clock.now()) + foundingWaitMs - clock.now();
    if (remainingMs > 0) await sleep(clock, remainingMs);
    if (this.#claim !== undefined) throw claimedError(node, this.#claim, false);
    if (origin !== undefined) await core().host.updateIdentity((identity) => ({ ...identity, origin }));
  }

  onFrame(frame: Frame, inbound: PeerConnection): void {
    const { self, host } = this.#options.core();
    const { to, cluster, from } = frame;
    if (to === self || to === "" || cluster === "" || cluster === host.state.identity.cluster) return;
    if (mayReplace(this.#options.restoresFrom, cluster)) return;
    if (this.#isFounding) this.#claim ??= { cluster, store: to, others: [] };
    else if (!this.#mayYieldTo(cluster)) return;
    if (!this.#requested.has(from.store) && this.#requested.size < callersMax)
      this.#requestConfiguration(frame, to, inbound);
  }

  get #isFounding(): boolean {
    return this.#listeningSinceMs !== undefined && this.#options.core().host.state.history.length === 0;
  }

  /**
   * A cluster that an operator has added members to is wanted, and so is one that may have replaced the caller's by a restore.
   * A restored cluster whose identity lacks an origin is recognized by its first epoch, which is above 1 (R25).
   */
  #mayYieldTo(cluster: string): boolean {
    const { state } = this.#options.core().host;
    const { store, origin, claim } = state.identity;
    const configuration = adoptedConfiguration(state);
    if (configuration === undefined || claim !== undefined) return false;
    // The history may be truncated, but then the configuration records when its members last changed (T1).
    const hasGrown = hasCommittedOthers(state) || configuration.since !== joinEpochOf(configuration, store);
    if (hasGrown || membersOf(configuration).length > 1) return false;
    if (origin === undefined) return (joinEpochOf(configuration, store) ?? 1) === 1;
    return !mayReplace(origin, cluster);
  }

  #requestConfiguration(frame: Frame, to: StoreId, inbound: PeerConnection): void {
    const { core, clock, limits } = this.#options;
    const { cluster, epoch, from } = frame;
    const header = { cluster, to: from.store, epoch: Math.max(0, epoch - 1), configuration: "" };
    const cancel = core().exchange.sendOver(inbound, header, { kind: "read", key: configurationKey }, (_, body) => {
      const latest = body.kind === "refused" && body.why === "stale" ? body.links.at(-1) : undefined;
      if (latest !== undefined) this.#judge(cluster, to, latest.configuration);
    });
    this.#requested.add(from.store);
    clock.after(limits.roundMs, () => {
      cancel();
      this.#requested.delete(from.store);
    });
  }

  #judge(cluster: string, store: StoreId, configuration: Configuration): void {
    const { node, core } = this.#options;
    const { host, onFatal } = core();
    const members = membersOf(configuration);
    const others = members.filter((member) => member.store !== store).map(({ address }) => address);
    const { node: member, address } = members.find((each) => each.store === store) ?? {};
    const claim = { cluster, store, member, others };
    if (this.#isFounding) this.#claim = claim;
    // Under another name, the address was merely reused. Under another URL, so was an IP address that a stale name leads to.
    const own = adoptedConfiguration(host.state);
    const isInItsPlace =
      member === node && own !== undefined && membersOf(own).some((each) => each.address === address);
    if (!isInItsPlace || !this.#mayYieldTo(cluster)) return;
    host
      .updateIdentity((identity) => ({ ...identity, claim }))
      .then(() => onFatal(claimedError(node, claim, true)), onFatal);
  }
}

/** Whether a restore may be meant to replace a cluster: the one that its data came from, or any if that is unknown. */
function mayReplace(origin: RestoreOrigin | undefined, cluster: string): boolean {
  return origin !== undefined && (origin.cluster ?? cluster) === cluster;
}

/** The error of a node at whose address another cluster expects a member. `hasFormed` if it has a cluster of its own. */
export function claimedError(node: string, claim: Claim, hasFormed: boolean): OperationError {
  const { cluster, store, member = node, others } = claim;
  const found = `cluster ${cluster} expects its member ${member} with store ${store} at this address`;
  const refusal = hasFormed ? "no longer serves the second cluster that it has created" : "does not create a cluster";
  const next = "replace the member, with a blank store; if that cluster is obsolete, stop its members first";
  return notAppliedError("STORE_MISMATCH", `${found}, so ${node} ${refusal}; ${next}`, {
    claimedBy: cluster,
    store,
    member,
    others: others.join(","),
    hasFormed: String(hasFormed),
  });
}

/** Whether an error is a {@link claimedError}. */
export function isClaimedError({ metadata }: OperationError): boolean {
  return "claimedBy" in metadata;
}
