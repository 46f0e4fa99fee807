import { completePhase, next, deliver, deliverRoundTrip, pressButtons, deliverRejections } from "./instructions.ts";
import type { Lesson } from "./types.ts";
import {
  completedOperations,
  hasSentRequests,
  countOutcomes,
  generalOf,
  hasEnded,
  readDisk,
  countDelivered,
} from "./views.ts";

const flatBallots: Lesson = {
  id: "flat-ballots",
  title: "Ballots without epochs (broken)",
  preset: "flat-ballots",
  steps: [
    {
      words: "Lee signs off. A0, A1 and A2 all accept his value.",
      instructions: [
        ...pressButtons("Lee", "Start", next),
        ...completePhase("prepare 100", "Lee", "A0", "A1"),
        ...deliverRoundTrip("accept 100", "Lee", "A0", "A1"),
        ...deliver("accept 100 · Lee → A2"),
        ...pressButtons("Lee", next),
      ],
      isDone: (view) => hasEnded(view, "Lee") && countDelivered(view, "accept", "Lee", "A2") > 0,
    },
    {
      words:
        "Grant signs off with the higher ballot 102. His accept request reaches only A2, and then he crashes. His write is never acknowledged.",
      instructions: [
        ...pressButtons("Grant", "Start", next),
        ...completePhase("prepare 102", "Grant", "A0", "A2"),
        ...deliver("accept 102 · Grant → A2"),
        ...pressButtons("Grant", "Crash"),
      ],
      isDone: (view) =>
        countDelivered(view, "accept", "Grant", "A2") > 0 && generalOf(view, "Grant").phase === "crashed",
    },
    {
      words:
        "Ross replaces A0 with A3. This starts epoch 2, which requires a majority of both sets. A0 and A1 adopt it for the old set, and A1 and A3 for the new set.",
      instructions: [
        ...pressButtons("Ross", "Start", next),
        ...deliverRoundTrip("adopt epoch 2", "Ross", "A0", "A1", "A3"),
      ],
      isDone: (view) => countOutcomes(view, "Ross", "adopt", "quorum") > 0,
    },
    {
      words:
        "Ross copies the latest value that he has seen to a majority of the new set. From epoch 3, the new set decides alone. A2 also adopts epoch 3.",
      instructions: [
        ...pressButtons("Ross", next),
        ...completePhase("install", "Ross", "A1", "A3"),
        ...completePhase("adopt epoch 3", "Ross", "A1", "A3"),
        ...deliver("adopt epoch 3 · Ross → A2"),
      ],
      isDone: (view) => hasSentRequests(view, "Ross", "promise") && countDelivered(view, "adopt", "Ross", "A2") > 0,
    },
    {
      words: "Now Ross signs off. A1 and A3 never promised Grant's ballot, so they accept ballot 101.",
      instructions: [
        ...completePhase("prepare 101", "Ross", "A1", "A3"),
        ...completePhase("accept 101", "Ross", "A1", "A3"),
      ],
      isDone: (view) => completedOperations(view, "Ross").length > 0 && hasEnded(view, "Ross"),
    },
    {
      words:
        "Ross's sign-off has been acknowledged. Lee now repeats his own. The old members refer him to the new set, where A2 still holds Grant's value. Its ballot, 102, is the highest, so Lee takes it.",
      instructions: [
        ...pressButtons("Lee", "Start", next),
        ...deliverRejections("prepare 200", "Lee", "A0", "A1"),
        ...pressButtons("Lee", next),
        ...completePhase("prepare 300", "Lee", "A2", "A3"),
        ...completePhase("accept 300", "Lee", "A2", "A3"),
      ],
      isDone: (view) => completedOperations(view, "Lee").length > 1,
    },
  ],
  goal: {
    words: "Linearizability is violated: an acknowledged sign-off is lost.",
    isReached: ({ verdict }) => verdict.kind === "violation",
  },
  takeaway:
    "A value that was never chosen outranked a chosen one, because these ballots do not include the epoch. Ballots must be ordered by epoch first, so that every write in a newer epoch outranks all older writes.",
};

const joint: Lesson = {
  id: "joint",
  title: "From three acceptors to five",
  preset: "joint",
  generals: 3,
  steps: [
    {
      words:
        "Lee signs off while the cluster has three acceptors. A0 and A1 accept his value. The first digit of his ballot, 10100, is the epoch: the version of the membership.",
      instructions: [
        ...pressButtons("Lee", "Start", next),
        ...completePhase("prepare 10100", "Lee", "A0", "A1"),
        ...completePhase("accept 10100", "Lee", "A0", "A1"),
      ],
      isDone: (view) => hasEnded(view, "Lee"),
    },
    {
      words:
        "Ross adds A3 and A4. Epoch 2 is a joint configuration: a write needs a majority of the old set and a majority of the new set. An acceptor that adopts the new epoch refuses requests from the old one.",
      instructions: [
        ...pressButtons("Ross", "Start", next),
        ...deliverRoundTrip("adopt epoch 2", "Ross", "A0", "A1", "A3"),
      ],
      isDone: (view) => countOutcomes(view, "Ross", "adopt", "quorum") > 0,
    },
    {
      words:
        "Clients keep writing during the change. Grant tries to sign off in epoch 1. A0 and A1 refuse, and tell him the joint configuration.",
      instructions: [
        ...pressButtons("Grant", "Start", next),
        ...deliverRejections("prepare 10102", "Grant", "A0", "A1"),
        ...pressButtons("Grant", next),
      ],
      isDone: (view) => hasSentRequests(view, "Grant", "promise", 2),
    },
    {
      words:
        "Grant retries in epoch 2. A0 and A1 are a majority of the old set, but he also needs A3 for a majority of the new set.",
      instructions: [
        ...completePhase("prepare 20202", "Grant", "A0", "A1", "A3"),
        ...completePhase("accept 20202", "Grant", "A0", "A1", "A3"),
      ],
      isDone: (view) => hasEnded(view, "Grant") && completedOperations(view, "Grant").length > 0,
    },
    {
      words:
        "Ross copies the value that the old set reported to a majority of the new set: three of five. A3 keeps Grant's value, which has a higher ballot.",
      instructions: [...pressButtons("Ross", next), ...deliverRoundTrip("install", "Ross", "A2", "A3", "A4")],
      isDone: (view) => countOutcomes(view, "Ross", "install", "quorum") > 0,
    },
    {
      words: "Now the new set can safely decide alone. A majority of it adopts this configuration as epoch 3.",
      instructions: [...pressButtons("Ross", next), ...completePhase("adopt epoch 3", "Ross", "A2", "A3", "A4")],
      isDone: (view) => countOutcomes(view, "Ross", "adopt", "quorum") > 1 && hasSentRequests(view, "Ross", "promise"),
    },
    {
      words:
        "Ross asks three acceptors that took no part in Lee's write. He takes the value with the highest accepted ballot, from A3, and finds that Lee and Grant have already launched.",
      instructions: [
        ...completePhase("prepare 30101", "Ross", "A2", "A3", "A4"),
        ...completePhase("accept 30101", "Ross", "A2", "A3", "A4"),
      ],
      isDone: (view) => hasEnded(view, "Ross"),
    },
  ],
  goal: {
    words: "The cluster has five acceptors, and no data was lost.",
    isReached: (view) =>
      generalOf(view, "Ross").result === "launched" &&
      countOutcomes(view, "Ross", "install", "quorum") > 0 &&
      view.world.acceptors.filter(({ name }) => readDisk(view, name, "launch") !== undefined).length >= 3,
  },
  takeaway:
    "This is joint consensus: during the change, neither set can choose a value without the other. A quorate cluster does the same for all of its keys. The old set alone decides whether the change commits or aborts, so failed new members cannot block that decision.",
};

/** The lessons about changing the set of acceptors. */
export const memberLessons: readonly Lesson[] = [joint, flatBallots];
