import { type Role, type Target, membersOf, roleOf } from "@quorate/membership";
import { onTestFinished } from "vitest";
import type { Frame } from "../api/frame.ts";
import { type TestClusterOptions, type TestNode, changeMembersTo, testLimits } from "./cluster.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "./virtual-cluster.test-support.ts";

export { changeMembersTo };

/** The failover timeout of test clusters. */
export const failoverMs: number = testLimits.roundMs;

/** A cluster in virtual time with the voters a and b and the witness w. */
export interface WitnessCluster extends VirtualCluster {
  readonly a: TestNode;
  readonly b: TestNode;
  readonly w: TestNode;
  /** Partitions a node from all others. */
  readonly isolate: (node: TestNode) => void;
  /** Waits until each of `nodes` reports these members and roles, such as "a b:suspended w:witness". */
  readonly untilLayout: (layout: string, ...nodes: readonly TestNode[]) => Promise<void>;
}

/** Starts the cluster, and closes it when the test ends. */
export async function startWitnessCluster(
  seed: number,
  options: Omit<TestClusterOptions, "clock"> = {},
): Promise<WitnessCluster> {
  const cluster = await startVirtualCluster(["a", "b"], seed, options);
  onTestFinished(() => cluster.close());
  const [a, b, w] = [cluster.node("a"), cluster.node("b"), await cluster.add("w")];
  await changeMembersTo(a, [a, b, withRole(w, "witness")]);
  return {
    ...cluster,
    a,
    b,
    w,
    isolate: (node) => {
      for (const other of cluster.nodes) if (other !== node) cluster.network.cut(node.address, other.address);
    },
    untilLayout: (layout, ...nodes) => waitForRoles(cluster, layout, ...nodes),
  };
}

/** Waits until each of `nodes` reports these members and roles, such as "a b:suspended w:witness". */
export function waitForRoles(cluster: VirtualCluster, layout: string, ...nodes: readonly TestNode[]): Promise<void> {
  return cluster.until(layout, () => nodes.every((node) => describeRoles(node) === layout));
}

/** Describes a node's configuration, for example "a b:suspended w:witness", or "joint". */
export function describeRoles({ replica }: TestNode): string {
  const { configuration } = replica.status();
  if (configuration?.kind !== "stable") return configuration?.kind ?? "blank";
  return membersOf(configuration)
    .map((member) => (roleOf(member) === "voter" ? member.node : `${member.node}:${member.role}`))
    .join(" ");
}

export function epochOf({ replica }: TestNode): number {
  return replica.status().configuration?.epoch ?? 0;
}

export function withRole({ node, address }: TestNode, role: Role): Target {
  return { node, address, role };
}

/** Whether a frame contains a request or a reply of this kind. */
export function containsKind({ messages }: Frame, kind: Frame["messages"][number]["body"]["kind"]): boolean {
  return messages.some(({ body }) => body.kind === kind);
}
