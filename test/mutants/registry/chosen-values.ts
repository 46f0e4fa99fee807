import { type Mutant, scripted } from "../mutant.ts";

/** Decisions that are taken from a value that may never be chosen. */
export const chosenValues: readonly Mutant[] = [
  {
    name: "unchosen-commit-record-applied",
    rule: "R23",
    breaks: "a commit record in the local store is applied without a round on its primary key",
    rewrites: [
      {
        file: "packages/replica/src/transactions/settler.ts",
        from: "await proposer.intervene(home, end(note.transaction), clock.now() + effortMs);",
        to: '{ output: { kind: "decided", note, proposer, clock } };',
      },
    ],
    killer: scripted("packages/replica/src/transactions/unchosen-commit.test.ts", "only a minority accepted"),
  },
];
