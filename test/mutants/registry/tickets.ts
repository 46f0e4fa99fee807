import { type Mutant, bySimulator, byTest } from "../mutant.ts";

const holder = "packages/replica/src/peers/tickets.ts";
const tests = "packages/replica/src/peers/tickets.test.ts";

/** Mutants that let one operation delay another indefinitely (R39, R29). */
export const tickets: readonly Mutant[] = [
  {
    name: "no-tickets",
    rule: "R39",
    breaks: "losing a ballot earns no priority",
    rewrites: [
      {
        file: holder,
        from: "if (this.#isClosed) return;",
        to: "return;",
      },
    ],
    killer: bySimulator(),
  },
  {
    name: "youngest-ticket-first",
    rule: "R39",
    breaks: "a new ticket overtakes the waiting ones",
    rewrites: [{ file: "packages/synod/src/ticket.ts", from: "oldest) < 0", to: "oldest) > 0" }],
    killer: byTest(tests, "three nodes take turns"),
  },
  {
    name: "reservation-never-expires",
    rule: "R39",
    breaks: "a failed holder blocks its keys forever",
    rewrites: [
      { file: "packages/replica/src/acceptor/ticket-table.ts", from: "Math.min(ttlMs, ticketMsMax)", to: "1e9" },
    ],
    killer: byTest(tests, "delays the others briefly"),
  },
  {
    name: "reservation-kept-without-quorum",
    rule: "R39",
    breaks: "a holder that gets no responses keeps renewing its reservation",
    rewrites: [
      {
        file: holder,
        from: "this.#ticketsFor(body)) ticket.release();",
        to: "this.#ticketsFor(body)) ticket.renew();",
      },
    ],
    killer: byTest(tests, "delays the others briefly"),
  },
  {
    name: "reservation-never-grows",
    rule: "R39",
    breaks: "a reservation always expires before a slow function returns",
    rewrites: [{ file: holder, from: "slowFactor * this.#stepMs", to: "0" }],
    killer: byTest(tests, "commits with tickets"),
  },
  {
    name: "overtaken-change-takes-no-ticket",
    rule: "R39",
    breaks: "a slow change starts again whenever another node has written its key",
    rewrites: [
      {
        file: "packages/replica/src/proposer/round-work.ts",
        from: '? "restart" : "conflict"',
        to: '? "restart" : "restart"',
      },
    ],
    killer: byTest(tests, "a slow change finishes"),
  },
  {
    name: "puts-ignore-intents",
    rule: "R39",
    breaks: "plain puts invalidate every run of a slow transaction function",
    rewrites: [
      {
        file: "packages/services/src/api/operations/after-intents.ts",
        from: "context.delayedWrites.isIdle",
        to: "context.delayedWrites !== undefined",
      },
    ],
    killer: byTest("test/simulation/contention.test.ts", "plain puts at all nodes"),
  },
  {
    name: "delayed-write-overtaken",
    rule: "R39",
    breaks: "the writes that wait for an intent start out of order",
    rewrites: [
      {
        file: "packages/primitives/src/hold-queue.ts",
        from: "if (ahead?.isPassing === false) passing.add(ahead);",
        to: "line.unshift(...line.splice(line.indexOf(waiter), 1));",
      },
    ],
    killer: byTest("packages/services/src/store/writes/delayed-writes.test.ts", "in order"),
  },
  {
    name: "recovery-waits-for-younger-ticket",
    rule: "R39, M6",
    breaks: "two nodes wait for each other until a reservation expires",
    rewrites: [{ file: holder, from: "oldest?.reserve(keys);", to: "oldest?.reserve([]);" }],
    killer: byTest(tests, "overlapping keys"),
  },
  {
    name: "blocked-queue-keeps-forwarded-writes",
    rule: "R39",
    breaks: "a ticket's holder waits for a write that it has forwarded to a node that waits for the ticket",
    rewrites: [
      {
        file: "packages/replica/src/proposer/key-loop.ts",
        from: "!tickets.isBlocked(queue.key, origin)",
        to: "origin === undefined",
      },
    ],
    killer: byTest("packages/replica/src/forwarding/forward-receiver.test.ts", "are declined at once"),
  },
  {
    name: "blocked-recovery-keeps-priority",
    rule: "R39, M6",
    breaks: "a node that cannot recover a transaction keeps the others from doing so",
    rewrites: [
      {
        file: "packages/replica/src/proposer/multi-key-rounds.ts",
        from: "ticket?.requeue();",
        to: "ticket?.release();",
      },
    ],
    killer: byTest(tests, "lets another do it"),
  },
  {
    name: "repair-lends-its-quorum",
    rule: "R29",
    breaks: "a write that shares a round with repair waits for all members",
    rewrites: [
      { file: "packages/replica/src/proposer/key-promises.ts", from: "!operations.every(", to: "!operations.some(" },
    ],
    killer: byTest("packages/replica/src/proposer/all-members.test.ts", "if a write shares it"),
  },
];
