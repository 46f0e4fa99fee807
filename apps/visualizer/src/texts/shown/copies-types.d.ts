/** The types used by `copies.ts`. */
declare global {
  type Disk = Record<string, Copy>;
  interface Copy {
    readonly value: State;
  }
  interface Read {
    readonly key: string;
  }
  type Write = Read & Copy;
  type Proposer = object;
}
export {};
