import { type Mutant, byTest } from "../mutant.ts";

const roles = "packages/services/src/cluster/roles.test.ts";

/** Mutants of how the services treat witnesses and suspended voters. */
export const roleServices: readonly Mutant[] = [
  {
    name: "witness-ranked-for-expiry",
    rule: "R24",
    breaks: "voters wait for a witness or a suspended voter to expire a lease or fire an alarm",
    rewrites: [
      {
        file: "packages/replica/src/placement/placement.ts",
        from: 'votersOf(configuration).filter(({ store }) => roleIn(configuration, store) === "voter")',
        to: 'configuration.kind === "stable" ? configuration.members : configuration.old',
      },
    ],
    killer: byTest(roles, "assigns lease expiry and alarms only to voters"),
  },
  {
    name: "healthy-while-degraded",
    rule: "R31",
    breaks: "a rolling restart proceeds to the only voter while the other is suspended",
    rewrites: [
      {
        file: "packages/services/src/cluster/health/model.ts",
        from: "if (suspended !== undefined) {",
        to: "if (false) {",
      },
    ],
    killer: byTest(roles, "is ready but not healthy"),
  },
  {
    name: "sole-voter-set-aside",
    rule: "R29",
    breaks: "a damaged sole voter sets the only current copy aside, although no member can replace it",
    rewrites: [
      {
        file: "apps/node/src/start/recovery/recovery.ts",
        from: "isReplaceable(configuration, store)",
        to: "others.length >= 2",
      },
    ],
    killer: byTest("apps/node/src/start/recovery/roles.io.test.ts", "leaves the damaged store of the only voter"),
  },
  {
    name: "witness-role-in-old-rpc",
    rule: "R26",
    breaks: "the client requests a witness with an RPC that accepts only voters",
    rewrites: [
      {
        file: "packages/client/src/cluster.ts",
        from: 'if (request.members.some(({ role }) => role === "witness")) {',
        to: "if (false) {",
      },
    ],
    killer: byTest("packages/client/src/cluster.io.test.ts", "requests a witness with MemberChange"),
  },
];
