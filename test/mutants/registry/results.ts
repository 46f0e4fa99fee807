import { type Mutant, byTest } from "../mutant.ts";

const transitions = "packages/services/src/actors/transitions";
const test = "packages/services/src/actors/instances/final-result.test.ts";

/** Mutants of the final result of a deleted instance. */
export const results: readonly Mutant[] = [
  {
    name: "result-expires-with-outbox",
    rule: "R37",
    breaks: "the expiry of a final result deletes undelivered messages",
    rewrites: [{ file: `${transitions}/final-result.ts`, from: " || outbox.length > 0", to: "" }],
    killer: byTest(test, "starts to expire only after"),
  },
  {
    name: "result-dropped-by-delivery",
    rule: "R37",
    breaks: "delivering a message of a deleted instance removes its final result",
    rewrites: [{ file: `${transitions}/tag.ts`, from: "deletionWrite(tag, tag.result)", to: "deletionWrite(tag)" }],
    killer: byTest(test, "starts to expire only after"),
  },
  {
    name: "result-replaced-by-transition",
    rule: "R37",
    breaks: "a repeated start replaces a final result and runs the workflow again",
    rewrites: [{ file: `${transitions}/commit.ts`, from: "&& conflictsWithResult(result)", to: "&& false" }],
    killer: byTest(test, "is replaced by no transition"),
  },
];
