import { type Member, membersOf } from "@quorate/membership";
import type { ReplicaStatus } from "@quorate/replica";
import type { TransportEvent } from "@quorate/transport-grpc";
import type { Logger } from "../base/log.ts";

/** How long a stream must stay up or down before that is logged, so that quick reconnects are not. */
const debounceMs = 1_000;

/** Tracks the peer streams for the log and the metrics. */
export class PeerWatch {
  readonly #status: () => ReplicaStatus | undefined;
  readonly #log: Logger;
  /** Addresses with an open outgoing stream. */
  readonly #up = new Set<string>();
  /** Addresses of members that were logged as unreachable. */
  readonly #lost = new Set<string>();
  readonly #looks = new Map<string, ReturnType<typeof setTimeout>>();

  constructor(status: () => ReplicaStatus | undefined, log: Logger) {
    this.#status = status;
    this.#log = log;
  }

  observe(event: TransportEvent): void {
    const { kind, ...facts } = event;
    switch (kind) {
      case "peer-up":
        this.#log.debug(facts, "peer connected");
        break;
      case "peer-down":
        this.#log.debug(facts, "peer disconnected");
        break;
      case "refused":
        this.#log.warn(facts, "a peer connection was rejected");
        return;
      case "malformed":
        this.#log.warn(facts, "dropped a malformed frame from a peer");
        return;
      case "dropped":
        this.#log.debug(facts, "dropped queued frames for a peer");
        return;
    }
    if (event.direction === "incoming") return;
    const { address } = event;
    if (kind === "peer-up") this.#up.add(address);
    else this.#up.delete(address);
    const reason = kind === "peer-down" ? event.reason : undefined;
    clearTimeout(this.#looks.get(address));
    this.#looks.set(address, setTimeout(() => this.#logChange(address, reason), debounceMs).unref());
  }

  /** Whether the stream to each other member is up, by address. */
  among(status: ReplicaStatus | undefined): readonly (readonly [address: string, up: boolean])[] {
    return othersIn(status).map(({ address }) => [address, this.#up.has(address)]);
  }

  #logChange(address: string, reason: string | undefined): void {
    this.#looks.delete(address);
    const member = othersIn(this.#status()).find((other) => other.address === address);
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

function othersIn({ configuration, store: self }: Partial<ReplicaStatus> = {}): readonly Member[] {
  const members = configuration === undefined ? [] : membersOf(configuration);
  return members.filter(({ store }) => store !== self);
}
