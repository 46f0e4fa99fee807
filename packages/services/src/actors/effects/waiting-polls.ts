import { MultiMap } from "@quorate/primitives";
import { ServiceError } from "../../store/base/error.ts";

/** A poll in progress. */
export interface WaitingPoll {
  /** The register of the instance of each claim that the poll checks, by claim. */
  readonly running: Map<string, string>;
  readonly wake: () => void;
  /** Set when the node can no longer serve the poll. */
  failure?: ServiceError;
}

const pollsMax = 10_000;

/** The polls in progress on a node, indexed by the instances whose effects their workers are running. */
export class WaitingPolls {
  readonly #all = new Set<WaitingPoll>();
  readonly #byRegister = new MultiMap<string, WaitingPoll>();
  #stopped: ServiceError | undefined;

  /** Registers a poll until the returned function is called. Throws DRAINING or OVERLOADED. */
  join(poll: WaitingPoll): () => void {
    if (this.#stopped !== undefined) throw this.#stopped;
    if (this.#all.size >= pollsMax) {
      throw new ServiceError("OVERLOADED", `at most ${pollsMax} workers may poll one node concurrently`);
    }
    const registers = new Set(poll.running.values());
    this.#all.add(poll);
    for (const each of registers) this.#byRegister.add(each, poll);
    return () => {
      this.#all.delete(poll);
      for (const each of registers) this.#byRegister.delete(each, poll);
    };
  }

  /** Wakes the polls that check a claim on this instance. */
  changed(register: string): void {
    for (const poll of this.#byRegister.get(register)) poll.wake();
  }

  /** Wakes all polls after a reload, because a worker that states no version has that of the node. */
  wakeAll(): void {
    for (const poll of this.#all) poll.wake();
  }

  /** Stops checking a claim whose result has arrived, which saves the read that would confirm its end. */
  finished(register: string, claim: string): void {
    for (const poll of this.#byRegister.get(register)) poll.running.delete(claim);
  }

  /** Ends the current polls, so that their workers move to another node. */
  failOver(): void {
    this.#endAll(new ServiceError("NO_QUORUM", "this node has lost its quorum or changed its role; poll again"));
  }

  /** Ends the current polls and rejects later ones. */
  stop(): void {
    this.#stopped = new ServiceError("DRAINING", "the node is shutting down; poll another node");
    this.#endAll(this.#stopped);
  }

  #endAll(failure: ServiceError): void {
    for (const poll of this.#all) {
      poll.failure = failure;
      poll.wake();
    }
  }
}
