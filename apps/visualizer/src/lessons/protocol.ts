import {
  completePhase,
  next,
  pressAcceptorButton,
  deliver,
  deliverRoundTrip,
  drop,
  pressButtons,
  deliverRejections,
} from "./instructions.ts";
import { firstQuestions } from "./questions.ts";
import type { Lesson } from "./types.ts";
import { completedOperations, hasSentRequests, countOutcomes, generalOf, hasEnded, countDelivered } from "./views.ts";

const oneProposer: Lesson = {
  id: "one-proposer",
  title: "One proposer",
  preset: "plain",
  generals: 1,
  steps: [
    {
      words:
        "In these lessons, Lee and Ross are generals, and a launch needs the sign-offs of both. Three acceptors store the sign-offs. Lee starts by sending each a prepare request with ballot 100.",
      instructions: pressButtons("Lee", "Start", next),
      isDone: (view) => hasSentRequests(view, "Lee", "promise"),
    },
    {
      words:
        "Lee cannot continue without promises. He needs a quorum: a majority, here two of the three acceptors. The third acceptor may be slow or down.",
      instructions: deliverRoundTrip("prepare 100", "Lee", "A0", "A1"),
      isDone: (view) => countOutcomes(view, "Lee", "promise", "quorum") > 0,
    },
    {
      words:
        "A majority has promised, and none of them has accepted a value yet. Lee therefore starts from the empty state, adds his sign-off, and asks the acceptors to accept the result.",
      instructions: pressButtons("Lee", next),
      isDone: (view) => hasSentRequests(view, "Lee", "accept"),
    },
    {
      words:
        "Each acceptor writes the value to disk before it responds. As soon as a majority has done so, the value is chosen, even if Lee never receives the responses.",
      instructions: completePhase("accept 100", "Lee", "A0", "A1"),
      isDone: (view) => hasEnded(view, "Lee"),
    },
  ],
  goal: { words: "Lee has signed off.", isReached: (view) => completedOperations(view, "Lee").length > 0 },
  takeaway:
    "Any two majorities overlap. From now on, every proposer that reaches a majority finds Lee's value on at least one acceptor.",
};

const conflict: Lesson = {
  id: "conflict",
  title: "Two proposers in conflict",
  preset: "plain",
  steps: [
    {
      words:
        "Lee collects promises from A0 and A1 for ballot 100, which means attempt 1 of proposer 0. Two proposers never use the same ballot.",
      instructions: [...pressButtons("Lee", "Start", next), ...completePhase("prepare 100", "Lee", "A0", "A1")],
      isDone: (view) => hasSentRequests(view, "Lee", "accept"),
    },
    {
      words:
        "Before Lee's accept requests arrive, Ross sends prepare with the higher ballot 101. A1 and A2 promise it, so his quorum overlaps Lee's at A1.",
      instructions: [...pressButtons("Ross", "Start", next), ...completePhase("prepare 101", "Ross", "A1", "A2")],
      isDone: (view) => hasSentRequests(view, "Ross", "accept"),
    },
    {
      words:
        "Lee's accept requests arrive too late: A1 and A2 refuse every ballot below 101. A0 still accepts Lee's value, and another proposer could build on it. The outcome is unknown to Lee, so he retries.",
      instructions: [
        ...deliverRoundTrip("accept 100", "Lee", "A0"),
        ...deliverRejections("accept 100", "Lee", "A1", "A2"),
        ...pressButtons("Lee", next),
      ],
      isDone: (view) =>
        countOutcomes(view, "Lee", "accept", "refused") > 0 && hasSentRequests(view, "Lee", "promise", 2),
    },
    {
      words: "Ross still has the highest ballot at A1 and A2, so they accept his value.",
      instructions: completePhase("accept 101", "Ross", "A1", "A2"),
      isDone: (view) => hasEnded(view, "Ross"),
    },
    {
      words:
        "Lee retries with ballot 200. A0 returns Lee's own value, accepted at 100, and A1 returns Ross's, accepted at 101. A proposer takes the value with the highest accepted ballot, so Lee adds his name to Ross's list.",
      instructions: [
        ...completePhase("prepare 200", "Lee", "A0", "A1"),
        ...completePhase("accept 200", "Lee", "A0", "A1"),
      ],
      isDone: (view) => hasEnded(view, "Lee"),
    },
  ],
  goal: {
    words: "Both generals have signed off, and Lee has seen Ross's sign-off.",
    isReached: (view) => generalOf(view, "Lee").result === "launched" && completedOperations(view, "Ross").length > 0,
  },
  takeaway:
    "The proposer with the lower ballot must retry, but no chosen value is lost. In “Paxos Made Simple”, one value is chosen forever. Here a later ballot can choose a new value computed from the previous one. This variant is called CASPaxos, and the replicated variable is called a register.",
};

const lostAccept: Lesson = {
  id: "lost-accept",
  title: "A lost accept, completed by another",
  preset: "plain",
  steps: [
    {
      words: "Lee collects promises and sends his accept requests.",
      instructions: [...pressButtons("Lee", "Start", next), ...completePhase("prepare 100", "Lee", "A0", "A1")],
      isDone: (view) => hasSentRequests(view, "Lee", "accept"),
    },
    {
      words:
        "Only A1 receives the request. The network drops the other two, and then Lee crashes. Did his sign-off take effect?",
      instructions: [
        ...deliver("accept 100 · Lee → A1"),
        ...drop("accept 100 · Lee → A0", "accept 100 · Lee → A2"),
        ...pressButtons("Lee", "Crash"),
      ],
      isDone: (view) =>
        countDelivered(view, "accept", "Lee", "A1") > 0 &&
        generalOf(view, "Lee").phase === "crashed" &&
        !view.world.network.some(({ handler, from }) => handler === "accept" && from === "Lee"),
    },
    {
      words:
        "Ross sends prepare to all acceptors. A1 and A2 promise 101, and A1 also reports Lee's value, accepted at ballot 100. Ross cannot tell whether that value was chosen, so he must build on it.",
      instructions: [...pressButtons("Ross", "Start", next), ...completePhase("prepare 101", "Ross", "A1", "A2")],
      isDone: (view) => hasSentRequests(view, "Ross", "accept"),
    },
    {
      words: "Ross's new value includes Lee's sign-off, so both sign-offs are chosen together.",
      instructions: completePhase("accept 101", "Ross", "A1", "A2"),
      isDone: (view) => hasEnded(view, "Ross"),
    },
  ],
  goal: {
    words: "The launch is chosen, including the sign-off of a general who has crashed.",
    isReached: (view) => generalOf(view, "Ross").result === "launched" && generalOf(view, "Lee").phase === "crashed",
  },
  takeaway:
    "A write that reaches only a minority has an unknown outcome until the next successful proposer settles it. If A0 and A2 had responded to Ross, Lee's sign-off would have been discarded.",
  questions: firstQuestions,
};

const duel: Lesson = {
  id: "duel",
  title: "Dueling proposers",
  preset: "plain",
  steps: [
    {
      words:
        "Both generals collect promises, Lee first. Ross has the higher ballot, so A1 and A2 will refuse Lee's accept requests.",
      instructions: [
        ...pressButtons("Lee", "Start", next),
        ...completePhase("prepare 100", "Lee", "A0", "A1"),
        ...pressButtons("Ross", "Start", next),
        ...completePhase("prepare 101", "Ross", "A1", "A2"),
      ],
      isDone: (view) => hasSentRequests(view, "Lee", "accept") && hasSentRequests(view, "Ross", "accept"),
    },
    {
      words: "Lee is refused and retries with ballot 200, which is higher than Ross's. A0 and A1 promise it.",
      instructions: [
        ...deliverRejections("accept 100", "Lee", "A1", "A2"),
        ...pressButtons("Lee", next),
        ...completePhase("prepare 200", "Lee", "A0", "A1"),
      ],
      isDone: (view) => hasSentRequests(view, "Lee", "accept", 2),
    },
    {
      words:
        "Now Ross is refused, and retries with an even higher ballot. This can repeat forever: no data is lost, but neither proposer makes progress. It is called livelock.",
      instructions: [
        ...deliverRejections("accept 101", "Ross", "A0", "A1"),
        ...pressButtons("Ross", next),
        ...completePhase("prepare 301", "Ross", "A1", "A2"),
      ],
      isDone: (view) => hasSentRequests(view, "Ross", "accept", 2),
    },
    {
      words:
        "The duel ends when one proposer completes both phases without interruption. Let Ross finish before Lee retries.",
      instructions: completePhase("accept 301", "Ross", "A1", "A2"),
      isDone: (view) => hasEnded(view, "Ross"),
    },
  ],
  goal: {
    words: "Each proposer was refused once, and then Ross succeeded.",
    isReached: (view) =>
      countOutcomes(view, "Lee", "accept", "refused") > 0 &&
      countOutcomes(view, "Ross", "accept", "refused") > 0 &&
      completedOperations(view, "Ross").length > 0,
  },
  takeaway:
    "Paxos never loses a chosen value, but it does not guarantee progress under contention. A random backoff helps, but a distant proposer can still lose every time. The last lesson shows how tickets end the duel.",
};

const oneRoundTrip: Lesson = {
  id: "one-round-trip",
  title: "One round trip",
  preset: "orders",
  generals: 1,
  steps: [
    {
      words:
        "Lee issues three orders. The first takes the usual two round trips: prepare and promise, then accept and accepted.",
      instructions: [
        ...pressButtons("Lee", "Start", next),
        ...completePhase("prepare 100", "Lee", "A0", "A1"),
        ...deliverRoundTrip("accept 100", "Lee", "A0", "A1"),
      ],
      isDone: (view) => countOutcomes(view, "Lee", "accept", "quorum") > 0,
    },
    {
      words:
        "This engine has an optimization: when A0 and A1 accepted ballot 100, they also promised ballot 200, as their disks show. Lee already knows the latest value, because he wrote it. His second order can skip the prepare phase.",
      instructions: pressButtons("Lee", next),
      isDone: (view) => hasSentRequests(view, "Lee", "accept", 2),
    },
    {
      words: "The second order is chosen after a single round trip.",
      instructions: completePhase("accept 200", "Lee", "A0", "A1"),
      isDone: (view) => completedOperations(view, "Lee").length >= 2,
    },
  ],
  goal: {
    words: "Two orders are chosen, and only the first needed a prepare phase.",
    isReached: (view) => completedOperations(view, "Lee").length >= 2 && !hasSentRequests(view, "Lee", "promise", 2),
  },
  takeaway:
    "Without contention, a proposer needs one round trip per write. Raft and Multi-Paxos achieve this with a leader. Here no leader election is needed.",
};

const minority: Lesson = {
  id: "minority",
  title: "A minority down",
  preset: "launch",
  steps: [
    {
      words: "A2 crashes. The two remaining acceptors are still a majority.",
      instructions: [...pressAcceptorButton("A2", "Crash"), ...pressButtons("Lee", "Start", next)],
      isDone: (view) => view.world.acceptors[2]?.isUp === false && hasSentRequests(view, "Lee", "promise"),
    },
    {
      words: "Lee completes both phases with A0 and A1. The failure does not affect him.",
      instructions: [
        ...completePhase("prepare 100", "Lee", "A0", "A1"),
        ...completePhase("accept 100", "Lee", "A0", "A1"),
      ],
      isDone: (view) => hasEnded(view, "Lee"),
    },
    {
      words:
        "Now A1 crashes too. A0 refuses Ross's prepare, because it promised ballot 200 when it accepted Lee's value. One refusal is not decisive, since the other two acceptors could still promise. Ross cannot tell a crashed acceptor from a slow one, so he waits.",
      instructions: [
        ...pressAcceptorButton("A1", "Crash"),
        ...pressButtons("Ross", "Start", next),
        ...deliverRejections("prepare 101", "Ross", "A0"),
      ],
      isDone: (view) =>
        view.world.acceptors[1]?.isUp === false && generalOf(view, "Ross").pendingRequest?.answers.length === 1,
    },
    {
      words:
        "Before Ross times out, A1 restarts. Its promise and its accepted value are still on disk, so it also refuses. Ross now knows that he needs a higher ballot.",
      instructions: [
        ...pressAcceptorButton("A1", "Restart with its disk"),
        ...deliverRejections("prepare 101", "Ross", "A1"),
      ],
      isDone: (view) => countOutcomes(view, "Ross", "promise", "refused") > 0,
    },
    {
      words: "Ross retries with ballot 301, which is higher than 200, and succeeds.",
      instructions: [
        ...pressButtons("Ross", next),
        ...completePhase("prepare 301", "Ross", "A0", "A1"),
        ...completePhase("accept 301", "Ross", "A0", "A1"),
      ],
      isDone: (view) => hasEnded(view, "Ross"),
    },
  ],
  goal: {
    words: "The launch is chosen, although A2 was down the whole time.",
    isReached: (view) =>
      generalOf(view, "Ross").result === "launched" &&
      view.world.acceptors[2]?.isUp === false &&
      !view.events.some((each) => each.kind === "restarted" && each.process === "A2"),
  },
  takeaway:
    "The cluster is available while a majority is up. Without a majority, requests wait but the data stays consistent. An acceptor can safely rejoin at any time, provided that its disk is intact.",
};

/** The lessons about the unmodified protocol. */
export const protocolLessons: readonly Lesson[] = [oneProposer, conflict, lostAccept, duel, oneRoundTrip, minority];
