import type { Indexer } from "@quorate/replica";
import type { LayerIndexer } from "../store/base/layer.ts";

/** Returns the indexer of a node (R46), without the clock for its countdowns. */
export function joinIndexers(
  store: LayerIndexer,
  cluster: LayerIndexer,
  actors: LayerIndexer,
): Omit<Indexer, "countdowns"> {
  return {
    // Raise it whenever the entries of an existing register change, so that every node rebuilds its index.
    version: "1",
    startupQueues: [store, cluster, actors].flatMap(({ startupQueues = [] }) => startupQueues),
    selects: (key, isTagged) =>
      store.selects(key, isTagged) || cluster.selects(key, isTagged) || actors.selects(key, isTagged),
    itemsOf: (key, current) =>
      actors.itemsOf(key, current) ?? cluster.itemsOf(key, current) ?? store.itemsOf(key, current) ?? [],
  };
}
