import type { Configuration, NodeId, ProbeResponse, Target } from "@quorate/membership";
import type { InitialCluster } from "./api/replica.ts";
import type { Identity } from "./encoding/durable-state.ts";

/** Why a bootstrap cannot continue. The message includes the remedy. */
export interface Obstacle {
  readonly kind: "unreachable" | "refused";
  readonly message: string;
}

const correctList = "correct the initial member list and restart this node";
const startOver = "stop all initial members, empty their data directories, and start them again";

/** Returns the member that creates the cluster: the one whose name sorts first. */
export function founderOf(members: readonly Target[]): Target {
  return members.reduce((first, member) => (member.node < first.node ? member : first));
}

/** Describes a listed node that has not responded. */
export function unreachableObstacle({ node, address }: Target): Obstacle {
  return { kind: "unreachable", message: `${node} does not respond at ${address}; start it, or ${correctList}` };
}

/** Checks that the listed node runs at its listed address. */
export function checkIdentity(target: Target, found: ProbeResponse | undefined): Obstacle | undefined {
  if (found === undefined) return unreachableObstacle(target);
  if (found.node === target.node) return undefined;
  const mismatch = `the node at ${target.address} is named ${found.node}, not ${target.node}`;
  return { kind: "refused", message: `${mismatch}; rename it, or ${correctList}` };
}

/** Checks that no two nodes have the same store, as hosts do that are cloned from one image with its data directory. */
export function checkDistinctStores(found: readonly Pick<ProbeResponse, "node" | "store">[]): Obstacle | undefined {
  for (const { node, store } of found) {
    const copies = found.filter((other) => other.store === store && other.node !== node);
    if (copies.length === 0) continue;
    const names = [node, ...copies.map((copy) => copy.node)].join(" and ");
    const cause = `${names} have the same store, ${store}, so their data directories are copies of one`;
    return { kind: "refused", message: `${cause}; ${startOver}` };
  }
  return undefined;
}

/** Checks that a listed node can join the founder's cluster, which does not exist yet if `cluster` is undefined. */
export function checkStore(
  { node, address }: Target,
  found: ProbeResponse,
  cluster: string | undefined,
  configuration: Configuration | undefined,
): Obstacle | undefined {
  if (found.cluster !== undefined && found.cluster !== cluster) {
    // A lost founder may have committed that cluster and acknowledged writes, so only the operator can give it up.
    const message =
      `${node} at ${address} already belongs to cluster ${found.cluster}; if that cluster is in use, add this node ` +
      `to it with an empty data directory, or ${correctList}; if it has never been used, ${startOver}`;
    return { kind: "refused", message };
  }
  const added = configuration?.kind === "joint" ? configuration.new.find((each) => each.node === node) : undefined;
  if (added === undefined || added.store === found.store) return undefined;
  // The change is aborted and retried, unless its commit was already chosen (R10).
  const lost = `${node} lost its data directory while it was being added`;
  return { kind: "refused", message: `${lost}; if the cluster does not form within a few minutes, ${startOver}` };
}

/** Validates an initial member list: no duplicates, and it includes this node. Returns an error message, if any. */
export function validateMemberList(members: readonly Target[], self: Target): string | undefined {
  for (const field of ["node", "address"] as const) {
    const names = members.map((member) => member[field]);
    const duplicate = names.find((name, index) => names.indexOf(name) < index);
    if (duplicate !== undefined) return `the initial member list contains the ${field} ${duplicate} twice`;
  }
  const isListed = members.some(({ node, address }) => node === self.node && address === self.address);
  return isListed ? undefined : `the initial member list must include this node, ${self.node} at ${self.address}`;
}

/** Returns the canonical form of an initial member list, which all nodes compare. */
export function canonicalMemberList(members: readonly Target[]): readonly string[] {
  return members.map(({ node, address }) => `${node}=${address}`).toSorted((a, b) => (a < b ? -1 : 1));
}

/** Parses the canonical form of an initial member list. */
export function parseMemberList({ token, list }: NonNullable<Identity["forming"]>): InitialCluster {
  const members = list.map((entry) => {
    const split = entry.indexOf("=");
    return { node: entry.slice(0, split) as NodeId, address: entry.slice(split + 1) };
  });
  return { members, token };
}
