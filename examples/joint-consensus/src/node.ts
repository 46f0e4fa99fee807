import type { NodeId } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import { Acceptor } from "./acceptor.ts";
import type { Network } from "./network.ts";
import { Proposer } from "./proposer.ts";

/** Starts a node with an empty store. For simplicity, `name` is also its address and the id of its store. */
export function startNode(network: Network, name: string): Proposer {
  const acceptor = new Acceptor({ node: name as NodeId, store: name as StoreId, address: name });
  network.connect(acceptor);
  return new Proposer(acceptor, network);
}

/** Runs rounds until one is chosen, and returns its value. `change` must be safe to apply twice. */
export function update<Value>(node: Proposer, key: string, change: (value: Value | undefined) => Value): Value {
  for (let round = 0; round < 1_000; round++) {
    const chosen = node.runRound(key, change);
    if (chosen !== undefined) return chosen.value;
  }
  throw new Error(`${node.local.member.node} cannot reach a quorum`);
}
