import {
  completePhase,
  next,
  deliver,
  drop,
  pressPageButton,
  pressButtons,
  deliverRejections,
} from "./instructions.ts";
import type { Lesson, LessonView } from "./types.ts";
import { completedOperations, hasSentRequests, countOutcomes, hasEnded, countDelivered } from "./views.ts";

const isViolated = ({ verdict }: LessonView): boolean => verdict.kind === "violation";

const quorumOfOne: Lesson = {
  id: "quorum-of-one",
  title: "A quorum of one (broken)",
  preset: "quorum-of-one",
  steps: [
    {
      words:
        "So far, a quorum has been a majority. This faulty engine treats any single acceptor as a quorum. Lee completes both phases with A0 alone.",
      instructions: [
        ...pressButtons("Lee", "Start", next),
        ...completePhase("prepare 100", "Lee", "A0"),
        ...completePhase("accept 100", "Lee", "A0"),
      ],
      isDone: (view) => hasEnded(view, "Lee"),
    },
    {
      words:
        "Ross uses only A1, which has never seen Lee's value. The page checks that the results are linearizable: that they could have come from running the operations one at a time, in an order consistent with real time.",
      instructions: [
        ...pressButtons("Ross", "Start", next),
        ...completePhase("prepare 101", "Ross", "A1"),
        ...completePhase("accept 101", "Ross", "A1"),
      ],
      isDone: (view) => hasEnded(view, "Ross"),
    },
  ],
  goal: { words: "Linearizability is violated: an acknowledged sign-off is lost.", isReached: isViolated },
  takeaway:
    "Any two quorums must share at least one acceptor. Otherwise a proposer can miss a value that another proposer has written.",
};

const noComparison: Lesson = {
  id: "no-comparison",
  title: "A missing comparison (broken)",
  preset: "no-comparison",
  steps: [
    {
      words:
        "An engine published in 2016 had one comparison in its code that the printed listing omitted. Without it, acceptors promise any ballot, even one lower than their last promise. The omission looks harmless. Search for a run in which it loses data.",
      instructions: pressPageButton("Find a violation"),
      isDone: ({ isFound }) => isFound,
    },
    {
      words:
        "The search found a counterexample. Replay it with the controls below the diagram, and watch for a promised ballot that decreases. Then go to the end of the run.",
      instructions: pressPageButton("To the end"),
      isDone: isViolated,
    },
  ],
  goal: { words: "Linearizability is violated: an acknowledged sign-off is lost.", isReached: isViolated },
  takeaway:
    "A late prepare lowered an acceptor's promise, so it accepted a ballot that it had promised to refuse. To fix the engine, press Show code and copy the comparison from accept into promise, with <= instead of <. A new search, under All controls, then finds no violation.",
};

const ballotReused: Lesson = {
  id: "ballot-reused",
  title: "A reused ballot (broken)",
  preset: "ballot-reused",
  steps: [
    {
      words: "Lee's first order is chosen normally, and the acceptors promise ballot 200 for his second order.",
      instructions: [
        ...pressButtons("Lee", "Start", next),
        ...completePhase("prepare 100", "Lee", "A0", "A1"),
        ...completePhase("accept 100", "Lee", "A0", "A1"),
      ],
      isDone: (view) => completedOperations(view, "Lee").length > 0 && hasSentRequests(view, "Lee", "accept", 2),
    },
    {
      words:
        "The second order, “march”, reaches only A0, and Lee times out. A correct engine would now discard ballot 200. This engine keeps it, as a published implementation did.",
      instructions: [
        ...deliver("accept 200 · Lee → A0"),
        ...drop("accept 200 · Lee → A1", "accept 200 · Lee → A2"),
        ...pressButtons("Lee", "Time out", next),
      ],
      isDone: (view) => countDelivered(view, "accept", "Lee", "A0") > 1 && hasSentRequests(view, "Lee", "accept", 3),
    },
    {
      words:
        "The third order, “attack”, is sent with ballot 200 again. A1 and A2 accept it, so the write is acknowledged to Lee.",
      instructions: completePhase("accept 200", "Lee", "A1", "A2"),
      isDone: (view) => hasEnded(view, "Lee"),
    },
    {
      words:
        "Two different lists now have the same ballot. A0 and A1 refuse Ross's first prepare, so he retries with a higher ballot.",
      instructions: [
        ...pressButtons("Ross", "Start", next),
        ...deliverRejections("prepare 101", "Ross", "A0", "A1"),
        ...pressButtons("Ross", next),
      ],
      isDone: (view) =>
        countOutcomes(view, "Ross", "promise", "refused") > 0 && hasSentRequests(view, "Ross", "promise", 2),
    },
    {
      words:
        "Both acceptors report a value accepted at ballot 200, but the lists differ. The highest accepted ballot no longer identifies one value. Ross takes the first, and the order “attack” is lost.",
      instructions: [
        ...completePhase("prepare 501", "Ross", "A0", "A1"),
        ...completePhase("accept 501", "Ross", "A0", "A1"),
      ],
      isDone: (view) => hasEnded(view, "Ross"),
    },
  ],
  goal: { words: "Linearizability is violated: an acknowledged order is lost.", isReached: isViolated },
  takeaway:
    "A ballot must never be used for two different values. After a failed attempt, the proposer must take a new ballot.",
};

/** The lessons whose engine contains a deliberate bug. */
export const brokenLessons: readonly Lesson[] = [quorumOfOne, noComparison, ballotReused];
