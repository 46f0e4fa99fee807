import { memberWith } from "@quorate/membership";
import { type Ballot, sameBallot } from "@quorate/synod";
import type { Exchange } from "../rounds/exchange.ts";
import type { ConfigurationInForce } from "../membership/configuration-in-force.ts";
import type { Peers } from "../rounds/peers.ts";
import type { Clock } from "../api/ports.ts";
import { forwardTimeoutsOf } from "./preference.ts";

export interface ReplyBarrierOptions {
  readonly exchange: Exchange;
  readonly inForce: ConfigurationInForce;
  readonly peers: Peers;
  readonly clock: Clock;
}

/** A wait for the answers of the round of this ballot. */
interface Waiter {
  readonly ballot: Ballot;
  readonly end: () => void;
}

/**
 * Waits for answers that other nodes have sent already. A node that applies an operation tells its origin before any
 * store hears of the round; yet the stores' answers may be read first if that node, or the link from it, is slow. Its
 * reply to a later question comes after everything it sent before.
 */
export class ReplyBarrier {
  readonly #options: ReplyBarrierOptions;
  readonly #waiting = new Set<Waiter>();

  constructor(options: ReplyBarrierOptions) {
    this.#options = options;
  }

  /**
   * Resolves when everything that the process of this ballot told before now has arrived, or when it is silent for
   * long.
   */
  awaitReplies(key: string, ballot: Ballot): Promise<void> {
    const { exchange, inForce, peers, clock } = this.#options;
    const store = peers.storeOf(ballot.proposer);
    const { configuration } = inForce;
    const member = store && configuration && memberWith(configuration, store);
    if (member === undefined) return Promise.resolve();
    const { leastMs, typicalMs } = peers.forwardingTo(member.store);
    // The longest patience: nothing else is left to wait for, and an unknown outcome costs the client more than a
    // moment.
    const { longestMs } = forwardTimeoutsOf(typicalMs, leastMs ?? 2 * (peers.distanceOf(member.store) ?? 0));
    return new Promise((resolve) => {
      const waiter: Waiter = {
        ballot,
        end: () => {
          this.#waiting.delete(waiter);
          cancel();
          forget();
          resolve();
        },
      };
      this.#waiting.add(waiter);
      const cancel = clock.after(longestMs, waiter.end);
      // Any reply will do, even a refusal: a read changes nothing if it is applied.
      const body = { kind: "forward", key, birth: ballot, operations: [{ number: 0, command: undefined }] } as const;
      const forget = exchange.forward(member, inForce.context(), body, waiter.end);
    });
  }

  /** The answers of the round of this ballot have arrived. */
  told(ballot: Ballot): void {
    if (this.#waiting.size === 0) return;
    for (const waiter of this.#waiting) if (sameBallot(waiter.ballot, ballot)) waiter.end();
  }

  stop(): void {
    for (const { end } of this.#waiting) end();
  }
}
