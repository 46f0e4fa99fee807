import { type Mutant, byTest } from "../mutant.ts";

const folder = "packages/services/src/store/locks";
const queueTest = `${folder}/lock-queue.test.ts`;

function lockQueueMutant(
  name: string,
  breaks: string,
  [file, from, to]: readonly [string, string, string],
  test: string,
): Mutant {
  return {
    name,
    rule: "R24",
    breaks,
    rewrites: [{ file: `${folder}/${file}`, from, to }],
    killer: byTest(queueTest, test),
  };
}

function leaseTransactionMutant(...[name, breaks, rewrite, test]: Parameters<typeof lockQueueMutant>): Mutant {
  return {
    ...lockQueueMutant(name, breaks, rewrite, test),
    killer: byTest(`${folder}/lease-transaction.test.ts`, test),
  };
}

/** Mutants of the transaction with a lease, the deletion of free locks, and the paging of long wait queues. */
export const locks: readonly Mutant[] = [
  leaseTransactionMutant(
    "transaction-ignores-token-floor",
    "a lock that a transaction creates issues tokens from 1",
    ["queue.ts", "fence: floor ?? 0", "fence: 0"],
    "tokens increase",
  ),
  leaseTransactionMutant(
    "unread-token-floor-assumed",
    "a transaction creates a lock although it has not read the token floor",
    ["lease-transaction.ts", "contents.has(floorRegister) ?", "contents.has(register) ?"],
    "tokens increase",
  ),
  leaseTransactionMutant(
    "lock-with-foreign-lease",
    "a transaction acquires a lock with another user's lease",
    ["lock.ts", "!mayUse(node, granted) || ", ""],
    "another user",
  ),
  leaseTransactionMutant(
    "release-with-foreign-lease",
    "a transaction releases the lock of another user",
    ["lock.ts", "mayUse(node, granted) ? leaveStep : undefined", "leaveStep"],
    "another user",
  ),
  leaseTransactionMutant(
    "lock-beyond-owner-rights",
    "a transaction acquires a lock that the owner of the lease may not write",
    ["lock.ts", " || !mayOwnerWrite(", " || false && !mayOwnerWrite("],
    "owner of the lease",
  ),
  leaseTransactionMutant(
    "lock-permission-unrecorded",
    "a transaction acquires a lock whose permission renewals do not check",
    ["lock.ts", "if (permissionToRecord(node, granted, name) !== undefined) return undefined;", ""],
    "loses the permission",
  ),
  leaseTransactionMutant(
    "lock-renewal-unwritten",
    "a transaction reports a renewal that it has not written",
    ["lease-transaction.ts", "if (isRenewed) writes", "if (false) writes"],
    "renews the lease",
  ),
  leaseTransactionMutant(
    "short-lease-in-transaction",
    "the renewals of a short lease wait for a contended transaction",
    ["lease-transaction.ts", "ttlMs !== undefined &&", "false &&"],
    "short lease",
  ),
  {
    name: "token-floor-not-raised",
    rule: "R72",
    breaks: "a free lock is deleted without raising the token floor",
    rewrites: [{ file: `${folder}/lock-maintenance.ts`, from: "if (fence > this.#floor) {", to: "if (fence < 0) {" }],
    killer: byTest("packages/services/src/store/locks/lock-queue.test.ts", "its fencing tokens keep increasing"),
  },
  lockQueueMutant(
    "stale-token-floor",
    "a new lock accepts a token floor that was read before an earlier lock of its name was deleted",
    ["queue.ts", "floor?.creation !== creation", "floor === undefined"],
    "does not reissue a fencing token to a request that read the lower bound for tokens before the lock was deleted",
  ),
  lockQueueMutant(
    "lock-deleted-above-floor",
    "a lock is deleted although it has issued a token above the floor",
    ["queue.ts", " && stored.fence <= step[1]", ""],
    "has issued another token",
  ),
  lockQueueMutant(
    "paged-waiter-overtaken",
    "a waiter in the lock's register becomes the holder before earlier waiters in a page",
    ["queue-pages.ts", "base < first)", "base < first && places.length === 0)"],
    "is served in order",
  ),
  lockQueueMutant(
    "stale-page-stored",
    "a page is added although one of its waiters has left since it was written",
    ["queue-pages.ts", "places.every(isCurrent)", "places.some(isCurrent)"],
    "does not revive a waiter",
  ),
  lockQueueMutant(
    "deleted-page-stored",
    "a page is added after it was deleted as unused",
    ["queue-pages.ts", "generation !== (lock.generation ?? 0) || ", ""],
    "before a slow node adds it",
  ),
  lockQueueMutant(
    "restored-pages-not-shifted",
    "the paged waiters of a restored lock keep their old fencing tokens",
    ["fencing-tokens.ts", "base: page.base + shift", "base: page.base"],
    "keeps its order in a restored cluster",
  ),
  lockQueueMutant(
    "resumed-wait-takes-any-lock",
    "a resumed wait is granted the lock of the entry whose token it names",
    ["lock.ts", "holder.lease === lease && holder.by === by && ", ""],
    "neither takes the lock of another entry",
  ),
  {
    name: "lock-command-outlasts-lease",
    rule: "R24",
    breaks: "the command of `quorate lock` may run until its lease has expired",
    rewrites: [{ file: "apps/node/src/cli/commands/lock.ts", from: " - killTtlFraction * ttlMs", to: " + ttlMs" }],
    killer: byTest("apps/node/src/cli/commands/lock.test.ts", "before the lease can expire"),
  },
];
