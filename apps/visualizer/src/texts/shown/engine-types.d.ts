/** The types used by `engine.ts`. */
declare global {
  type Disk = Record<string, Slot>;
  interface Prepare {
    readonly key: string;
    readonly ballot: Ballot;
  }
  interface Accept extends Prepare {
    readonly value: State;
    /** The ballot of the next round. An acceptor that accepts the value also promises this ballot. */
    readonly next: Ballot;
  }
  interface Accepted {
    readonly promised: Ballot;
  }
  interface Round {
    readonly ballot: Ballot;
    readonly value: State | undefined;
  }
  interface Proposer {
    counter: number;
    /** Rounds that can skip the prepare phase, because the previous round obtained their promises. */
    readonly ready: Record<string, Round | undefined>;
  }
}
export {};
