import { type Cell, VALUE_BYTES } from "./cell.ts";
import { measureInterleaved, createKeyPreloader } from "./throughput.ts";

/** A workload of transfers, each in one transaction. */
export interface Transfers {
  readonly id: string;
  /** The number of accounts in one transfer. */
  readonly accounts: number;
  /** The number of accounts to choose from. */
  readonly accountsTotal: number;
}

/** Two transaction sizes under low contention, and one under high contention. */
export const transfers: readonly Transfers[] = [
  { id: "txn/2", accounts: 2, accountsTotal: 10_000 },
  { id: "txn/5", accounts: 5, accountsTotal: 10_000 },
  { id: "txn/hot", accounts: 2, accountsTotal: 10 },
];

const IN_FLIGHT = 64;

/** Clients read accounts and move money between them; etcd compares the revisions that were read. */
export function transferCell({ id, accounts, accountsTotal }: Transfers): Cell {
  return {
    id,
    title: `transfers between ${accounts} of ${accountsTotal} accounts, ${IN_FLIGHT} in flight`,
    run: (context) =>
      measureInterleaved(
        context,
        { operation: "transfer", inFlight: IN_FLIGHT, valueBytes: VALUE_BYTES, accounts },
        createKeyPreloader(context, id, accountsTotal),
      ),
  };
}
