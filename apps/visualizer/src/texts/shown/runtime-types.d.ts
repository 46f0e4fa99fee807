/** The types and globals available to every example program. */
declare global {
  /** A ballot is a number: 100 times a counter, plus the id of the proposer. */
  type Ballot = number;
  /** A pure transition of the state machine. The state is undefined until the key is first written. */
  type Action = (state: State | undefined, message: string) => State;
  /** The result of `execute`: the new state, or "unknown" if the outcome of the write is unknown. */
  type Told = State | "unknown";
  /** What an acceptor keeps for a key. */
  interface Slot {
    readonly promised: Ballot;
    readonly accepted: Ballot;
    readonly value: State | undefined;
  }
  /** A negative response, with the promised ballot that caused it. */
  interface Refusal {
    readonly refused: Ballot;
  }
  /** The result of `ask`. `refused` is the highest ballot among the refusals, or 0 if there are none. */
  interface Asked<Answer> {
    readonly won: boolean;
    readonly answers: (Answer & { readonly from: string })[];
    readonly refused: Ballot;
    readonly refusals: (Refusal & { readonly from: string })[];
  }
  /** The memory of the running proposer. `id` changes on every restart. */
  const self: Proposer & { readonly id: number };
  /** The names of all acceptors. */
  const acceptors: string[];
  /**
   * Sends `request` to each of `names`. Waits until the acceptors that agreed form a quorum, a quorum becomes
   * impossible, or the request times out. Responses are returned in the order of `names`.
   */
  function ask<Request, Answer extends object>(
    names: readonly string[],
    handler: (disk: Disk, request: Request) => Answer | Refusal,
    request: Request,
    isQuorum: (names: string[]) => boolean,
  ): Promise<Asked<Answer>>;
}
export {};
