import type { Invariant } from "./invariant.ts";

/**
 * R12 and the bootstrap rules: all stores that belong to a cluster have the same cluster id, and no frame carries a
 * different one.
 */
export function oneClusterInvariant(): Invariant {
  let cluster: string | undefined;
  const checkClusterId = (name: string | undefined, who: string): string | undefined => {
    if (name === undefined || name === "") return undefined;
    cluster ??= name;
    return name === cluster ? undefined : `${who} belongs to cluster ${name}, but the other nodes belong to ${cluster}`;
  };
  return {
    name: "one cluster",
    rule: "R12, Birth",
    onDurable: ({ store }) => checkClusterId(store.cluster, store.node),
    onSent: (frame) => checkClusterId(frame.cluster, frame.from.node),
  };
}
