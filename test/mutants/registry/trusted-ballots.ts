import { type Mutant, byTest } from "../mutant.ts";

const rulesTest = "packages/membership/src/trusted-ballots.test.ts";
const readsTest = "packages/replica/src/membership/reads-after-change.test.ts";

/** Mutants that let a quorum hold an unchosen value under a ballot that reads trust. */
export const trustedBallots: readonly Mutant[] = [
  {
    name: "copies-unproven-value",
    rule: "R43",
    breaks: "a membership change copies a value that only a minority of the old voters holds",
    rewrites: [
      { file: "packages/membership/src/coordinator/merge.ts", from: "isProven ? found : undefined", to: "found" },
    ],
    killer: byTest(readsTest, "too few scanned stores hold"),
  },
  {
    name: "repairs-older-ballot",
    rule: "R43",
    breaks: "repair copies an unconfirmed value from before the last membership change",
    rewrites: [
      { file: "packages/replica/src/ranges/copier.ts", from: "mayCopy(configuration, ballot, holders) && ", to: "" },
    ],
    killer: byTest(readsTest, "missed before the change"),
  },
  {
    name: "staying-voters-not-scanned",
    rule: "R43",
    breaks: "a membership change overlooks an unchosen value that a majority of the new voters holds",
    rewrites: [
      { file: "packages/membership/src/trusted-ballots.ts", from: '!supports(joint, "trustedBallots")', to: "true" },
    ],
    killer: byTest(rulesTest, "need a scan of both majorities"),
  },
  {
    name: "trusts-copies-of-older-releases",
    rule: "R43",
    breaks: "reads trust the ballots that were copied before the cluster reached format level 7",
    rewrites: [{ file: "packages/membership/src/configuration.ts", from: " : lineage.since;", to: " : 1;" }],
    killer: byTest(rulesTest, "before the upgrade"),
  },
];
