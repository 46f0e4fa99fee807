import { type Mutant, byTest } from "../mutant.ts";

const source = "apps/etcd/src/gateway";
const leadershipTests = `${source}/leadership.test.ts`;
const quorumTests = `${source}/quorum-loss.test.ts`;

/** Mutants of the etcd gateway's leader, member list and maintenance calls. */
export const etcdStatus: readonly Mutant[] = [
  {
    name: "etcd-dead-leader-kept",
    rule: "E12",
    breaks: "an idle namespace keeps a dead leader",
    rewrites: [{ file: `${source}/leadership.ts`, from: " || this.#isWriterGone", to: "" }],
    killer: byTest(leadershipTests, "replaces the dead leader"),
  },
  {
    name: "etcd-leader-without-quorum",
    rule: "E12",
    breaks: "a gateway leads without a quorum",
    rewrites: [{ file: `${source}/leadership.ts`, from: " || !health.hasLeader", to: "" }],
    killer: byTest(leadershipTests, "no leader without a quorum"),
  },
  {
    name: "etcd-isolated-leader-kept",
    rule: "E12",
    breaks: "the majority keeps a leader that reaches no quorum",
    rewrites: [{ file: `${source}/gateway.ts`, from: "if (!this.hasLeader)", to: "if (false)" }],
    killer: byTest(leadershipTests, "answers the other gateways"),
  },
  {
    name: "etcd-leaders-alternate",
    rule: "E12",
    breaks: "gateways that cannot reach each other take over forever",
    rewrites: [{ file: `${source}/leadership.ts`, from: "isOutOfReach ?", to: "false ?" }],
    killer: byTest(leadershipTests, "settles when"),
  },
  {
    name: "etcd-member-list-cached",
    rule: "E12",
    breaks: "a linearizable member list comes from the cache",
    rewrites: [{ file: `${source}/cluster.ts`, from: "linearizable ?", to: "false ?" }],
    killer: byTest(quorumTests, "linearizable member list"),
  },
  {
    name: "etcd-snapshot-lags",
    rule: "E12",
    breaks: "a snapshot omits acknowledged writes although a quorum responds",
    rewrites: [{ file: `${source}/health.ts`, from: "if (this.isStalled) for", to: "for" }],
    killer: byTest(quorumTests, "every acknowledged write"),
  },
  {
    name: "etcd-local-snapshot-not-authorized",
    rule: "E12",
    breaks: "anyone gets a snapshot without a quorum",
    rewrites: [
      {
        file: `${source}/maintenance.ts`,
        from: "access.permissions(context).requireRoot();\n  return {",
        to: "if (isCurrent) access.permissions(context).requireRoot();\n  return {",
      },
    ],
    killer: byTest(quorumTests, "requires the root role"),
  },
  {
    name: "etcd-local-snapshot-partial",
    rule: "E12",
    breaks: "a snapshot without a quorum has a part of a migration",
    rewrites: [{ file: `${source}/health.ts`, from: "this.#replica.requireComplete();", to: "" }],
    killer: byTest(quorumTests, "unfinished migration"),
  },
];
