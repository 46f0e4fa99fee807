import { findMember } from "@quorate/membership/internal";
import { waitForCallback } from "@quorate/primitives";
import { type Ballot, sameBallot } from "@quorate/synod";
import { forwardTimeoutsFor } from "./timeouts.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";

export type ReplyBarrierOptions = Pick<
  Dependencies,
  "exchange" | "currentConfiguration" | "peers" | "clock" | "roundMs" | "latencyMs"
>;

/** A wait for the results of the round with this ballot. */
interface Waiter {
  readonly ballot: Ballot;
  readonly end: () => void;
}

/**
 * Waits for results that another node has already sent. A node that applies a forwarded operation sends the result
 * before its accepts, but the stores' replies may still arrive first if its connection is slow. The connection is
 * ordered, so the reply to a new request arrives after everything sent earlier.
 */
export class ReplyBarrier {
  readonly #options: ReplyBarrierOptions;
  readonly #waiting = new Set<Waiter>();

  constructor(options: ReplyBarrierOptions) {
    this.#options = options;
  }

  /** Resolves when all earlier messages from the ballot's proposer have arrived, or after a timeout. */
  awaitReplies(key: string, ballot: Ballot): Promise<void> {
    const { exchange, currentConfiguration, peers, clock } = this.#options;
    const store = peers.storeOf(ballot.proposer);
    const { configuration } = currentConfiguration;
    const member = store && configuration && findMember(configuration, store);
    if (member === undefined) return Promise.resolve();
    // Use the longest timeout: there is no alternative to waiting, and an unknown outcome is worse for the client than
    // a delay.
    const { longestMs } = forwardTimeoutsFor(this.#options, member.store);
    return waitForCallback<void>(clock, longestMs, (end) => {
      const waiter: Waiter = { ballot, end };
      this.#waiting.add(waiter);
      // Any reply suffices, even a rejection. The request is a read, so applying it is harmless.
      const body = { kind: "forward", key, birth: ballot, operations: [{ number: 0, command: undefined }] } as const;
      const forget = exchange.forward(member, currentConfiguration.context(), body, () => end());
      return () => {
        this.#waiting.delete(waiter);
        forget();
      };
    });
  }

  /** Called when the results of the round with this ballot arrive. */
  onResults(ballot: Ballot): void {
    if (this.#waiting.size === 0) return;
    for (const waiter of this.#waiting) if (sameBallot(waiter.ballot, ballot)) waiter.end();
  }

  stop(): void {
    for (const { end } of this.#waiting) end();
  }
}
