import { type Mutant, byTest } from "../mutant.ts";

const folder = "packages/services/src/actors/effects";
const [limitTests, handoffTests] = [`${folder}/limits.test.ts`, `${folder}/handoff.test.ts`];
const workerTests = "packages/testing/src/effect-limits.test.ts";

/** Mutants of the limits of effects, and of claims in the write that creates an effect. */
export const effectLimits: readonly Mutant[] = [
  {
    name: "limit-checked-in-local-store",
    rule: "R36",
    breaks: "a limiter grants every permit that a node's own store shows as free",
    rewrites: [{ file: `${folder}/limiter.ts`, from: "freePermits(limiter, request, now) <= 0", to: "false" }],
    killer: byTest(limitTests, "no more than the limit"),
  },
  {
    name: "delayed-poll-frees-permit",
    rule: "R36",
    breaks: "a delayed poll releases the permit of an attempt that a later poll started",
    rewrites: [{ file: `${folder}/permits.ts`, from: "poll >= sequence", to: "false" }],
    killer: byTest(limitTests, "a delayed poll"),
  },
  {
    name: "rate-counted-from-grant",
    rule: "R36",
    breaks: "the period of a rate limit begins before the handler is known to have started",
    rewrites: [{ file: `${folder}/claims.ts`, from: "lease === undefined ? requests", to: "true ? requests" }],
    killer: byTest(limitTests, "confirms the start"),
  },
  {
    name: "dead-worker-keeps-permit",
    rule: "R36",
    breaks: "the permit of a worker whose lease has expired lasts until its timeout",
    rewrites: [{ file: `${folder}/permits.ts`, from: "(await isWorkerAlive(node, worker, deadline))", to: "true" }],
    killer: byTest(workerTests, "permits of a crashed worker"),
  },
  {
    name: "oldest-key-served-first",
    rule: "R36",
    breaks: "the backlog of one key is served before the newer effects of other keys",
    rewrites: [{ file: `${folder}/ready-queues.ts`, from: "subqueue.servedAtMs = now;", to: "" }],
    killer: byTest(workerTests, "does not delay another key"),
  },
  {
    name: "uncommitted-effect-handed-over",
    rule: "R34",
    breaks: "a worker runs an effect of a transition that was not committed",
    rewrites: [
      { file: `${folder}/handoff.ts`, from: "applied && runs.get(applied.output)", to: "[...runs.values()].at(-1)" },
    ],
    killer: byTest(handoffTests, "was not committed"),
  },
  {
    name: "result-trusts-local-store",
    rule: "R34",
    breaks: "a result runs the transition that only the local store names",
    rewrites: [{ file: `${folder}/results.ts`, from: "isCurrent: isHint", to: "isCurrent: hasNoResult" }],
    killer: byTest(handoffTests, "the committed onDone"),
  },
  {
    name: "effect-lost-during-read",
    rule: "R48",
    breaks: "an effect that starts during a read of its subqueue is never offered",
    rewrites: [{ file: `${folder}/subqueue.ts`, from: "earlierOf(this.#missedAfter, last)", to: "last" }],
    killer: byTest(`${folder}/backlog.test.ts`, "started during a read"),
  },
  {
    name: "subqueues-do-not-rotate",
    rule: "R48",
    breaks: "exhausted limiters fill the memory, and other keys wait for them",
    rewrites: [{ file: `${folder}/ready-queues.ts`, from: "this.#awaitsTurn(oldest)", to: "true" }],
    killer: byTest(`${folder}/backlog.test.ts`, "behind exhausted limiters"),
  },
];
