/** The types used by `plain.ts`. */
declare global {
  type Disk = Record<string, Slot>;
  interface Prepare {
    readonly key: string;
    readonly ballot: Ballot;
  }
  interface Accept extends Prepare {
    readonly value: State;
  }
  interface Accepted {
    readonly accepted: Ballot;
  }
  interface Proposer {
    counter: number;
  }
}
export {};
