import type { Accepted, Answer, Ballot, BallotSource, Conflict, Promised, ProposerId } from "@quorate/synod";
import type { Quorum, StoreId } from "@quorate/synod";
import { acceptVerdict, drawBallot, observeCounter, prepareVerdict, storesOf } from "@quorate/synod";
import { type Configuration, dataQuorum, registerQuorum } from "@quorate/membership";
import { type Acceptor, type WrongEpoch, configurationKey } from "./acceptor.ts";
import { decode, encode } from "./json.ts";
import type { Network } from "./network.ts";

/** The result of a round that a quorum accepted. */
export interface Chosen<Value> {
  readonly value: Value;
  readonly ballot: Ballot;
  /** The stores that confirmed the value. */
  readonly holders: readonly StoreId[];
}

/** Runs Paxos rounds in the configuration that its local acceptor has adopted. */
export class Proposer {
  readonly local: Acceptor;
  readonly #network: Network;
  #ballots: BallotSource;

  constructor(local: Acceptor, network: Network) {
    this.local = local;
    this.#network = network;
    // A proposer that can restart needs a new random id at each start, because it forgets its counter.
    this.#ballots = { proposer: local.member.address as ProposerId, counter: 0 };
  }

  /**
   * Runs one round, which replaces a key's value with `change(value)`. Returns undefined if the round fails. Its value
   * may still be chosen later, so retry only a change that is safe to apply twice.
   */
  runRound<Value>(key: string, change: (value: Value | undefined) => Value): Chosen<Value> | undefined {
    const { configuration } = this.local;
    if (configuration === undefined) return undefined;
    const quorum = quorumFor(key, configuration);
    const ballot = this.drawBallot(configuration.epoch);

    const promises = this.#broadcast(quorum, (acceptor) => acceptor.prepare(key, ballot));
    const prepared = prepareVerdict(quorum, promises);
    if (prepared.kind !== "won") return undefined;

    // `found` is the value with the highest accepted ballot among the promises.
    const value = change(decode(prepared.found.value) as Value | undefined);

    const votes = this.#broadcast(quorum, (acceptor) => acceptor.accept(key, ballot, encode(value)));
    if (acceptVerdict(quorum, votes).kind !== "won") return undefined;
    return { value, ballot, holders: votes.filter(({ reply }) => reply.kind === "accepted").map(({ from }) => from) };
  }

  /** Returns a ballot that has never been used. */
  drawBallot(epoch: number): Ballot {
    const [ballots, ballot] = drawBallot(this.#ballots, epoch);
    this.#ballots = ballots;
    return ballot;
  }

  /** Sends a request to one store. Returns undefined if no reply arrives. */
  request<Reply>(to: StoreId, handle: (acceptor: Acceptor) => Reply): Reply | undefined {
    return this.#network.request(this.local.member.store, to, handle);
  }

  #broadcast<Reply extends Promised | Accepted | Conflict | WrongEpoch>(
    quorum: Quorum,
    handle: (acceptor: Acceptor) => Reply,
  ): readonly Answer<Reply>[] {
    return storesOf(quorum).flatMap((from) => {
      const reply = this.request(from, handle);
      if (reply === undefined) return [];
      // Both kinds of rejection tell the proposer what its next round needs.
      if (reply.kind === "conflict") this.#ballots = observeCounter(this.#ballots, reply.highest.counter);
      if (reply.kind === "refused") this.local.adopt(reply.history);
      return [{ from, reply }];
    });
  }
}

/** In a joint configuration, data needs majorities of the old and the new members, and the configuration only of the old. */
function quorumFor(key: string, configuration: Configuration): Quorum {
  return key === configurationKey ? registerQuorum(configuration) : dataQuorum(configuration);
}
