import { type Member, membersOf } from "@quorate/membership";
import { BoundedMap } from "@quorate/primitives";
import type { ReplicaStatus } from "@quorate/replica";
import type { Hello, TransportEvent } from "@quorate/transport-grpc";
import { outdatedPeerAdvice, restoredRejection } from "@quorate/transport-grpc/internal";
import type { Logger } from "../base/log.ts";
import { ForeignCallers } from "./foreign-callers.ts";

/** How long a stream must stay up or down before that is logged, so that quick reconnects are not. */
const debounceMs = 1_000;

/** The number of reasons for rejecting a caller that are remembered, and so not logged again. */
const rejectionsMax = 64;

/** How the handshake of an outgoing stream ended. */
type Handshake = Pick<Hello, "cluster" | "restoredFrom"> | "rejected-by-restored";

/** Tracks the peer streams for the log and the metrics. */
export class PeerMonitor {
  readonly foreignCallers: ForeignCallers;
  readonly #status: () => ReplicaStatus | undefined;
  readonly #log: Logger;
  /** Addresses with an open outgoing stream. */
  readonly #up = new Set<string>();
  /** Addresses of members that were logged as unreachable. */
  readonly #lost = new Set<string>();
  /** Addresses of members that were logged as belonging to another cluster. */
  readonly #foreign = new Set<string>();
  /**
   * Handshakes that ended before the store opened. The replica opens its first streams before its status is available,
   * and a rejection is reported only once.
   */
  readonly #earlyHandshakes = new Map<string, Handshake>();
  /** The reason for each address whose last handshake failed because of a protocol version. */
  readonly #incompatible = new Map<string, string>();
  /** A rejected caller keeps trying, several times per second. */
  readonly #loggedRejections = new BoundedMap<string, true>(rejectionsMax);
  readonly #debounceTimers = new Map<string, ReturnType<typeof setTimeout>>();

  constructor(status: () => ReplicaStatus | undefined, log: Logger) {
    this.#status = status;
    this.#log = log;
    this.foreignCallers = new ForeignCallers(status, log);
  }

  observe(event: TransportEvent): void {
    this.foreignCallers.observe(event);
    const { kind, ...facts } = event;
    switch (kind) {
      case "peer-up":
        this.#log.debug(facts, "peer connected");
        if (event.direction === "outgoing") this.#checkHandshake(event.address, event.hello);
        break;
      case "peer-down":
        this.#log.debug(facts, "peer disconnected");
        break;
      case "refused":
        if (event.hello !== undefined) return;
        return this.#onRefused(event);
      case "malformed":
        this.#log.warn(facts, "dropped a malformed frame from a peer");
        return;
      case "dropped":
        this.#log.debug(facts, "dropped queued frames for a peer");
        return;
    }
    if (event.direction === "incoming") return;
    const { address } = event;
    this.#incompatible.delete(address);
    if (kind === "peer-up") this.#up.add(address);
    else this.#up.delete(address);
    const reason = kind === "peer-down" ? event.reason : undefined;
    clearTimeout(this.#debounceTimers.get(address));
    this.#debounceTimers.set(address, setTimeout(() => this.#logChange(address, reason), debounceMs).unref());
  }

  /** Whether the stream to each other member is up, by address. */
  peerStates(status: ReplicaStatus | undefined): readonly (readonly [address: string, up: boolean])[] {
    return otherMembersOf(status).map(({ address }) => [address, this.#up.has(address)]);
  }

  /** Why this node and the one at an address have no protocol version in common, if that is so. */
  incompatibilityAt(address: string): string | undefined {
    return this.#incompatible.get(address);
  }

  /** Checks the handshakes that preceded the opening of the store. */
  onStoreOpened(): void {
    for (const [address, outcome] of this.#earlyHandshakes) this.#checkHandshake(address, outcome);
    this.#earlyHandshakes.clear();
  }

  #onRefused({ direction, address, reason }: Extract<TransportEvent, { readonly kind: "refused" }>): void {
    if (direction === "incoming" && this.#loggedRejections.has(reason)) return;
    this.#log.warn({ direction, address, reason }, "a peer connection was rejected");
    if (direction === "incoming") this.#loggedRejections.set(reason, true);
    else if (reason.endsWith(restoredRejection)) this.#checkHandshake(address, "rejected-by-restored");
    else if (reason.endsWith(outdatedPeerAdvice)) this.#incompatible.set(address, reason);
  }

  /**
   * Warns if a member's address belongs to another cluster. Only a restore of this cluster makes this node's data
   * obsolete (R25). Otherwise it may be the last copy.
   */
  #checkHandshake(address: string, outcome: Handshake): void {
    const status = this.#status();
    if (status === undefined) return void this.#earlyHandshakes.set(address, outcome);
    const member = otherMembersOf(status).find((other) => other.address === address);
    const { cluster, restoredFrom } =
      outcome === "rejected-by-restored" ? { cluster: undefined, restoredFrom: status.cluster } : outcome;
    const isRestored = restoredFrom === status.cluster;
    const isForeign = isRestored || (Boolean(cluster) && cluster !== status.cluster);
    if (member === undefined || !isForeign) return void this.#foreign.delete(address);
    if (this.#foreign.has(address)) return;
    this.#foreign.add(address);
    const role = status.role === "witness" ? " --role witness" : "";
    const problem = isRestored
      ? "has restored this cluster's data into a new cluster, and this node still belongs to the old one. " +
        `To move this node there, restart it with an empty --data-dir and --join ${address}${role}`
      : `belongs to cluster ${cluster}, not ${status.cluster}, so ${member.node} does not vote; ` +
        "if it has lost its data directory, replace that member";
    this.#log.warn({ address }, `the node at the address of member ${member.node} ${problem}`);
  }

  #logChange(address: string, reason: string | undefined): void {
    this.#debounceTimers.delete(address);
    const member = otherMembersOf(this.#status()).find((other) => other.address === address);
    const isLost = member !== undefined && !this.#up.has(address);
    if (isLost === this.#lost.has(address)) return;
    if (isLost) {
      this.#lost.add(address);
      this.#log.info({ address, reason }, `member ${member.node} is unreachable`);
    } else {
      this.#lost.delete(address);
      if (member !== undefined) this.#log.info({ address }, `member ${member.node} is reachable again`);
    }
  }
}

function otherMembersOf({ configuration, store: self }: Partial<ReplicaStatus> = {}): readonly Member[] {
  const members = configuration === undefined ? [] : membersOf(configuration);
  return members.filter(({ store }) => store !== self);
}
