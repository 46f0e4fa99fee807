import type { Clock } from "../api/ports.ts";
import { Transactions, type TransactionsOptions } from "./transactions.ts";

/** Returns transactions that take locks, through a proposer whose steps the test supplies. */
export function createLockingTransactions(
  clock: Clock,
  proposer: Pick<TransactionsOptions["proposer"], "runStep" | "cancel">,
  overrides: Partial<TransactionsOptions> = {},
): Transactions {
  const options = {
    proposer: { ...proposer, checkOverload: () => undefined, isContended: () => false },
    currentConfiguration: { configuration: undefined },
    host: { records: { unfinishedKeyCount: 0 }, loadRegister: () => Promise.resolve(undefined) },
    index: { subscribe: () => () => {}, openWindow: () => ({ close: () => {} }), count: () => 0 },
    cachedRegisterOf: () => undefined,
    registerOf: () => Promise.resolve(undefined),
    read: () => Promise.resolve(undefined),
    isMember: () => true,
    phaseMs: () => 1,
    latencyMs: () => 0,
    failpoint: () => Promise.resolve(),
    ignoreOperationError: () => undefined,
    clock,
    random: { uint32: () => 0 },
    process: "p",
    bounds: { payloadBytesMax: 100, hasSpace: () => true },
    limits: { alwaysLocks: true },
    levelGate: { isClosed: false },
    roundMs: 100,
    frameBytesMax: 1_000_000,
    ...overrides,
  };
  return new Transactions(options as TransactionsOptions);
}
