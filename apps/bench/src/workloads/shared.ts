import { type Cell, VALUE_BYTES } from "./cell.ts";
import { contenders, keyOwnerByContender } from "./contenders.ts";
import { measureInterleaved } from "./throughput.ts";

/** The concurrency levels to measure. */
export const sharedInFlight: readonly number[] = [64, 256];

export function sharedKeysCellId(inFlight: number): string {
  return `shared/${inFlight}`;
}

/**
 * Puts random keys through all nodes at once, like services that each use their nearest node. The baseline is the same
 * load through one node.
 */
export function sharedKeysCell(inFlight: number): Cell {
  return {
    id: sharedKeysCellId(inFlight),
    title: `put of shared keys through all nodes, ${inFlight} in flight`,
    run: (context) => {
      const { testbed, tools } = context;
      const { etcdH2loadAlone, etcdUnary, quorateSession, quorateSessions, quorateUnary } = contenders;
      const theirs = tools.etcd === undefined ? [] : [etcdUnary];
      const best = tools.etcd === undefined || tools.h2load === undefined ? [] : [etcdH2loadAlone];
      return measureInterleaved(
        context,
        { operation: "put", inFlight, valueBytes: VALUE_BYTES },
        (contender) => testbed.keys(VALUE_BYTES, keyOwnerByContender[contender]),
        [quorateUnary, ...theirs, quorateSessions, ...best, quorateSession],
      );
    },
  };
}
