import { completePhase, next, deliver, pressButtons } from "./instructions.ts";
import type { Lesson } from "./types.ts";
import { completedOperations, hasSentRequests, generalOf, hasEnded, readDisk, countDelivered } from "./views.ts";

const call = "Finish call";

const learner: Lesson = {
  id: "learner",
  title: "Learners and watches",
  preset: "learner",
  steps: [
    {
      words: "Lee signs off, but so far only A0 has received his accept request.",
      instructions: [
        ...pressButtons("Lee", "Start", next),
        ...completePhase("prepare 100", "Lee", "A0", "A1"),
        ...deliver("accept 100 · Lee → A0"),
      ],
      isDone: (view) => countDelivered(view, "accept", "Lee", "A0") > 0,
    },
    {
      words:
        "Ross is a learner, the third Paxos role. He only asks the acceptors what they have accepted. A0 reports Lee's value and A1 reports none. One acceptor is not a majority, so Ross asks again.",
      instructions: [...pressButtons("Ross", "Start", next), ...completePhase("tell", "Ross", "A0", "A1")],
      isDone: (view) => hasSentRequests(view, "Ross", "tell", 2),
    },
    {
      words: "A1 also accepts. The value is now chosen, although no process knows that yet, not even Lee.",
      instructions: deliver("accept 100 · Lee → A1"),
      isDone: (view) => countDelivered(view, "accept", "Lee", "A1") > 0,
    },
    {
      words: "Two of the three acceptors now report the same ballot, so Ross learns the chosen value before Lee does.",
      instructions: completePhase("tell", "Ross", "A0", "A1"),
      isDone: (view) => hasEnded(view, "Ross"),
    },
  ],
  goal: {
    words: "Ross observed Lee's sign-off without interfering with it.",
    isReached: (view) => generalOf(view, "Ross").result === "saw Lee",
  },
  takeaway:
    "A learner needs no promises, so it never conflicts with proposers. “quorate watch” works this way: acceptors report what they accept, and a value is delivered once a majority reports it at the same ballot.",
};

const swaps: Lesson = {
  id: "swaps",
  title: "Two conflicting transactions",
  preset: "swaps",
  steps: [
    {
      words:
        "Registers a, b and c hold an apple, bread and cheese. Ross wants to swap b and c, and Lee wants to swap a and b. Each swap must be atomic. Ross starts by locking b. From here on, one action runs both phases of Paxos.",
      instructions: pressButtons("Ross", call),
      isDone: (view) => completedOperations(view, "Ross").length > 0,
    },
    {
      words:
        "Lee locks a, then finds that Ross has locked b. Waiting while holding a lock could cause a deadlock, so Lee releases a.",
      instructions: pressButtons("Lee", call, call, call),
      isDone: (view) => completedOperations(view, "Lee").length > 2,
    },
    {
      words:
        "Ross locks c. A single write to b then commits the swap: it stores the cheese and a commit record saying that c is owed the bread. If Ross crashed now, another client could finish the swap from that record. (This example omits that recovery.)",
      instructions: pressButtons("Ross", call, call),
      isDone: (view) => completedOperations(view, "Ross").length > 2,
    },
    {
      words: "Ross completes the swap by writing the bread to c.",
      instructions: pressButtons("Ross", call, next),
      isDone: (view) => hasEnded(view, "Ross"),
    },
    {
      words: "Lee retries. Register b is now unlocked, so he locks both registers, commits on a, and then updates b.",
      instructions: pressButtons("Lee", call, call, call, call, next),
      isDone: (view) => hasEnded(view, "Lee"),
    },
  ],
  goal: {
    words: "Register a holds the cheese, b the apple and c the bread, as if the swaps had run one after the other.",
    isReached: (view) =>
      ["cheese", "apple", "bread"].every((thing, place) => {
        const slot = readDisk(view, "A0", "abc"[place] ?? "") as
          | { readonly value?: { readonly thing?: unknown } }
          | undefined;
        return slot?.value?.thing === thing && hasEnded(view, "Lee");
      }),
  },
  takeaway:
    "A transaction locks its registers, commits with a single write to one of them, and then updates the others. It is built on top of Paxos and needs no change to the protocol. quorate uses locks only as a fallback: see “Transactions in one round”.",
};

const fence: Lesson = {
  id: "fence",
  title: "Locks and fencing tokens",
  preset: "fence",
  steps: [
    {
      words:
        "Only the lock holder may paint the wall. Lee acquires the lock and receives the number 1 as his fencing token. Then his process pauses.",
      instructions: pressButtons("Lee", call),
      isDone: (view) => completedOperations(view, "Lee").length > 0,
    },
    {
      words:
        "Lee's lease on the lock expires. Other clients cannot tell whether he has crashed or is only paused. Ross acquires the lock, receives token 2, and paints the wall.",
      instructions: pressButtons("Ross", call, call, next),
      isDone: (view) => hasEnded(view, "Ross"),
    },
    {
      words:
        "Lee resumes. He is unaware of the pause and believes that he still holds the lock. He tries to paint the wall with token 1.",
      instructions: pressButtons("Lee", call, next),
      isDone: (view) => hasEnded(view, "Lee"),
    },
  ],
  goal: {
    words: "The wall has already seen token 2, so it rejects Lee's write and keeps Ross's.",
    isReached: (view) =>
      generalOf(view, "Lee").result === "came too late" && generalOf(view, "Ross").result === "painted",
  },
  takeaway:
    "Timeouts cannot prevent two clients from both believing that they hold a lock. A fencing token makes that harmless: the protected resource rejects any token lower than the highest it has seen. “quorate lock” passes the token to its command in QUORATE_FENCE.",
};

const log: Lesson = {
  id: "log",
  title: "Logs compared with registers",
  preset: "log",
  steps: [
    {
      words:
        "Most consensus systems replicate a log: a sequence of entries that are each written once. Here each entry is a register. Lee writes his order to the first entry.",
      instructions: pressButtons("Lee", call, next),
      isDone: (view) => hasEnded(view, "Lee"),
    },
    {
      words: "Ross tries the first entry and finds Lee's order already there.",
      instructions: pressButtons("Ross", call),
      isDone: (view) => completedOperations(view, "Ross").length > 0,
    },
    {
      words: "Ross moves on and writes his order to the second entry.",
      instructions: pressButtons("Ross", call, next),
      isDone: (view) => hasEnded(view, "Ross"),
    },
  ],
  goal: {
    words: "The two orders occupy two entries on each disk.",
    isReached: (view) =>
      hasEnded(view, "Lee") &&
      readDisk(view, "A0", "order 1") !== undefined &&
      readDisk(view, "A0", "order 2") !== undefined,
  },
  takeaway:
    "A log grows until it is compacted, and a lagging replica must replay the entries that it missed. The register in the earlier lessons stores only the latest state, so it needs neither log compaction nor replay.",
};

/** The lessons about features built on registers: watches, transactions, locks and logs. */
export const serviceLessons: readonly Lesson[] = [learner, swaps, fence, log];
