import type { FramePath, FrameView, StageView } from "@quorate/simulator/stage";
import { type Script, type Step, operate } from "./script.ts";

/** The key for which the two proposers compete. */
export const counterKey = "counter";

/**
 * The proposers that have reserved the counter on a node, starting with the holder. A view shows only durable state, so
 * this follows the ticket notices that the node has sent or received.
 */
export function reservationsOn(node: string, paths: readonly FramePath[]): readonly string[] {
  const notices = paths
    .filter(({ from, to, state }) => from === node || (to === node && state === "arrived"))
    .flatMap(({ messages }) => messages.filter(({ what }) => what === "ticket"));
  return [...new Map(notices.map((notice) => [notice.ballot?.by, notice])).values()]
    .flatMap(({ ballot, isRelease }) => (ballot === undefined || isRelease === true ? [] : [ballot]))
    .toSorted((a, b) => a.counter - b.counter)
    .map(({ by }) => by);
}

type FrameFilter = (frame: FrameView) => boolean;

const sentBy =
  (node: string, kind: string): FrameFilter =>
  ({ from, messages }) =>
    from === node && messages.some(({ what }) => what === kind);
const withResponses =
  (filter: FrameFilter): FrameFilter =>
  (frame) =>
    filter(frame) || frame.messages.some(({ isAnswer }) => isAnswer);
const isInFlight =
  (filter: FrameFilter) =>
  ({ frames }: StageView): boolean =>
    frames.some(filter);

const steps: readonly Step[] = [
  {
    text: "In plain Paxos the newest prepare wins, so two proposers can interrupt each other forever. Here n1 and n2 repeat the duel of lesson 4 over one counter. The network holds each message until a step delivers it.",
    action: "Increment through n1",
    commands: [operate("n1", "increment", counterKey)],
    delivers: withResponses(sentBy("n1", "prepare")),
    isDone: isInFlight(sentBy("n1", "accept")),
  },
  {
    text: "n1 has promises from a majority, and its accepts are in flight. A ballot such as 3.4 n1 means epoch 3, attempt 4, proposer n1. The epoch is the version of the membership, and does not change here.",
    action: "Increment through n2",
    commands: [operate("n2", "increment", counterKey)],
    delivers: withResponses(sentBy("n2", "prepare")),
    isDone: isInFlight(sentBy("n2", "accept")),
  },
  {
    text: "The prepare of n2 has overtaken those accepts, and a majority has promised its higher ballot. Both proposers now have accepts in flight.",
    action: "Deliver the accepts of n1",
    commands: [],
    delivers: withResponses(sentBy("n1", "accept")),
    isDone: isInFlight(sentBy("n1", "prepare")),
  },
  {
    text: "n1 was refused, and prepares again. At this first conflict it also drew a ticket: a ballot that its operation keeps until it ends. The notices marked T ask each acceptor to reserve the key for that ticket.",
    action: "Deliver the ticket, then the accepts of n2",
    setup: {
      commands: [],
      delivers: sentBy("n1", "ticket"),
      isDone: ({ frames }) => !frames.some(sentBy("n1", "ticket")),
    },
    commands: [],
    delivers: withResponses(sentBy("n2", "accept")),
    isDone: isInFlight(sentBy("n2", "ticket")),
  },
  {
    text: "n3 refused n2 although it had promised no higher ballot: the key is reserved for n1, which has the oldest ticket. In the duel, n2 would now interrupt n1 with another prepare. Instead it has drawn a younger ticket, and waits.",
    action: "Let n1 finish",
    commands: [],
    // With a promise from n2, n1 would adopt the value of n2 and so complete both increments.
    delivers: ({ from, to }) => from !== "n1" || to !== "n2",
    isDone: ({ operations }) => operations[0]?.state === "applied",
  },
  {
    text: "n1 completed both phases with n3, while n2 sent no prepare. The notices in flight release the ticket of n1. That makes the ticket of n2 the oldest, so a new operation on n1 would have to wait for it.",
    action: "Deliver the release",
    commands: [{ kind: "network", mode: "flow" }],
    isDone: ({ isQuiet }) => isQuiet,
  },
];

/** The lesson on tickets (R39). It chooses the order of delivery, so the duel does not depend on the seed. */
export const ticketsScript: Script = {
  options: { seed: 1, nodes: 3, birth: "form", mode: "held" },
  steps,
  summary:
    "The oldest ticket goes first. Only finitely many tickets are older than any other, so each operation gets its turn once messages arrive in time. Refusing a request is always safe, so reservations stay in memory, and they expire if their holder crashes.",
};
