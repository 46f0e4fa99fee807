import { type Mutant, byTest } from "../mutant.ts";

const file = "packages/client/src/operations/owner-route.ts";
const routeTest = "packages/client/src/operations/owner-route.io.test.ts";

/** Mutants of how clients follow hints about which node owns their keys. */
export const hints: readonly Mutant[] = [
  {
    name: "hint-followed-unchecked",
    rule: "R12",
    breaks: "a client sends writes to a hinted node without checking that it belongs to the cluster",
    rewrites: [
      {
        file,
        from: '    if ((await this.network.directory.checkLiveness(owner)).kind !== "alive") return;\n',
        to: "    owner.isClusterVerified = true;\n",
      },
    ],
    killer: byTest(routeTest, "never directs a write to a node of another cluster"),
  },
];
