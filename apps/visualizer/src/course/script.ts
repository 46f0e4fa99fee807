import { type Move, begin, deliverDelayed, failDisk, reply, roundTrip, send, slowRoundTrip, update } from "./moves.ts";

/** The terms of the course. The diagram uses each one only from the step that introduces it. */
export type Term =
  | "majority"
  | "acceptors"
  | "proposers"
  | "ballot"
  | "prepare"
  | "promise"
  | "accept"
  | "chosen"
  | "highest accepted ballot"
  | "state machine"
  | "joint consensus";

/** What one click shows. */
export interface Step {
  /** Describes the moves and their result. */
  readonly caption: string;
  /** The term that the caption introduces. */
  readonly term?: Term;
  readonly moves?: readonly Move[];
  /** Marks the servers that last answered each client, to show where they overlap. */
  readonly showsMajorities?: true;
  /** Lets the learner pick one of the lists that a client has read. The response replaces the caption. */
  readonly question?: { readonly client: string; readonly ifRight: string; readonly ifWrong: string };
  /** Shown in place of the network. */
  readonly card?: "machine" | "summary";
}

/** The steps that make one point. */
export interface Chapter {
  readonly id: string;
  readonly title: string;
  readonly summary: string;
  /** The number of servers that are drawn. */
  readonly servers: number;
  /** A new run, and the moves that precede the first step. Without it, the previous chapter's run continues. */
  readonly run?: { readonly preset: string; readonly setup?: readonly Move[] };
  readonly steps: readonly Step[];
}

const oneDisk: Chapter = {
  id: "one-disk",
  title: "One disk fails",
  summary: "A single copy of the data is not enough.",
  servers: 1,
  run: { preset: "list-one-disk" },
  steps: [
    { caption: "Lee and Ross share a shopping list. One server, A0, keeps it on its disk." },
    {
      caption: "Lee reads the list, adds tea, and writes it back. The server confirms the write.",
      moves: update("Lee", "A0"),
    },
    { caption: "The disk fails. Lee was told that his tea was saved, but it is gone.", moves: [failDisk("A0")] },
  ],
};

const copies: Chapter = {
  id: "copies",
  title: "Three copies lose a write",
  summary: "Copies alone lose data, even if no disk fails.",
  servers: 3,
  run: { preset: "list-copies" },
  steps: [
    { caption: "Start again with three copies. Servers can fail, so clients wait for just one reply." },
    {
      caption: "Lee adds tea, and A0 confirms it. The network drops his messages to the others.",
      moves: update("Lee", "A0"),
    },
    { caption: "Ross reads the list. Only A2 replies, and its copy is still empty.", moves: roundTrip("Ross", "A2") },
    {
      caption: "Ross adds jam and overwrites every copy. No disk failed, yet the tea is lost.",
      moves: roundTrip("Ross", "A0", "A1", "A2"),
    },
  ],
};

const majorities: Chapter = {
  id: "majorities",
  title: "Majorities overlap",
  summary: "A reader finds the last write, but two writers can still race.",
  servers: 3,
  run: { preset: "list-majorities" },
  steps: [
    {
      caption: "Start again. Now every read and write waits for a majority: two of the three servers.",
      term: "majority",
    },
    {
      caption: "Lee adds tea on A0 and A1. Two replies are enough, so A2 may miss it.",
      moves: update("Lee", "A0", "A1"),
      showsMajorities: true,
    },
    {
      caption: "Ross reads A1 and A2. Any two majorities share a server, so he finds the tea.",
      moves: roundTrip("Ross", "A1", "A2"),
      showsMajorities: true,
    },
    {
      caption: "But before Ross writes, Lee adds milk. The list that Ross read is now outdated.",
      moves: update("Lee", "A0", "A1"),
    },
    {
      caption: "Ross adds jam to his outdated list, which erases the milk. Majorities alone are not enough.",
      moves: roundTrip("Ross", "A0", "A1", "A2"),
    },
  ],
};

const promises: Chapter = {
  id: "promises",
  title: "Promises stop outdated writes",
  summary: "The same race, with Paxos.",
  servers: 3,
  run: { preset: "list-paxos", setup: update("Lee", "A0", "A1") },
  steps: [
    {
      caption: "Repeat that race with Paxos. Its servers, called acceptors, can refuse an outdated write.",
      term: "acceptors",
    },
    { caption: "Lee and Ross can now only propose a change, so they are called proposers.", term: "proposers" },
    {
      caption: "Every attempt gets a unique number, its ballot. Lee's tea used 100, and Ross picks 101.",
      term: "ballot",
      moves: [begin("Ross")],
    },
    {
      caption: "Ross reads again, but now includes his ballot. This request is called prepare.",
      term: "prepare",
      moves: [send("Ross", "A1", "A2")],
    },
    {
      caption: "A1 and A2 return their lists with a promise: “I will refuse every ballot below 101.”",
      term: "promise",
      moves: [reply("Ross")],
    },
    {
      caption: "Lee overtakes Ross again. His ballot, 200, is higher, so A0 and A1 promise it.",
      moves: roundTrip("Lee", "A0", "A1"),
      showsMajorities: true,
    },
    {
      caption: "Lee adds milk and asks them to accept the list. They store it with its ballot.",
      term: "accept",
      moves: [send("Lee", "A0", "A1")],
    },
    {
      caption: "A list that a majority accepts at one ballot is chosen. Lee's milk is saved.",
      term: "chosen",
      moves: [reply("Lee")],
    },
    {
      caption: "Ross's outdated write arrives with ballot 101. A0 and A1 promised 200, so they refuse it.",
      moves: roundTrip("Ross", "A0", "A1", "A2"),
    },
  ],
};

const highest: Chapter = {
  id: "highest-ballot",
  title: "The highest accepted ballot wins",
  summary: "The central rule: which value to take when the copies disagree.",
  servers: 3,
  steps: [
    { caption: "The milk survived. But A2 never saw ballot 200, so it accepted Ross's outdated list." },
    {
      caption: "Ross retries with ballot 301 and gets two different lists. Which one should he build on?",
      moves: roundTrip("Ross", "A1", "A2"),
      question: {
        client: "Ross",
        ifRight: "Right. Ross cannot see which list was chosen, but he can compare their ballots.",
        ifWrong: "No, that would erase the milk that Lee saved. Compare the ballots, and try again.",
      },
    },
    {
      caption: "The central rule: take the value with the highest accepted ballot. Here, 200 beats 101.",
      term: "highest accepted ballot",
    },
    {
      caption: "This always works: every majority overlaps Lee's, so every ballot above 200 builds on his list.",
      showsMajorities: true,
    },
    {
      caption: "Ross adds jam to that list, and a majority accepts. This time, nothing is lost.",
      moves: roundTrip("Ross", "A1", "A2"),
    },
  ],
};

const machine: Chapter = {
  id: "machine",
  title: "Your code does not change",
  summary: "The function that ran on one disk now survives its loss.",
  servers: 3,
  steps: [
    {
      caption: "This function is the application's state machine. It has not changed since the first chapter.",
      term: "state machine",
      card: "machine",
    },
    {
      caption: "A0's disk fails again, but a majority remains. Ross adds rice: prepare, run the function, accept.",
      moves: [failDisk("A0"), ...update("Ross", "A1", "A2")],
    },
  ],
};

// The next two chapters begin with the same schedule. Their engines differ only in the joint configuration.
const addTea = update("Lee", "A0", "A1", "A2");
const reachNewMajority = slowRoundTrip("Ross", "A2", "A3");
const addMilk = update("Lee", "A0", "A1");

const directSwitch: Chapter = {
  id: "switch",
  title: "A direct switch loses a write",
  summary: "Majorities of the old and the new members need not overlap.",
  servers: 4,
  run: { preset: "list-switch", setup: addTea },
  steps: [
    { caption: "Start again with three healthy members. Ross wants to replace A0 with a new server, A3." },
    {
      caption: "He copies the list and switches directly. Only A2 and A3 hear him: a new majority.",
      // Announces the members, copies the list, and completes the change.
      moves: [...reachNewMajority, ...reachNewMajority, ...reachNewMajority],
    },
    {
      caption: "Unaware, A0 and A1 accept Lee's milk: an old majority. The two majorities share no server.",
      moves: addMilk,
      showsMajorities: true,
    },
    {
      caption: "Ross reads A2 and A3, adds jam, and overwrites all new members. The milk is lost.",
      moves: [
        ...roundTrip("Ross", "A2", "A3"),
        deliverDelayed("Ross", "A1"),
        reply("Ross"),
        ...roundTrip("Ross", "A1", "A2", "A3"),
      ],
    },
  ],
};

const join: Chapter = {
  id: "join",
  title: "Both majorities keep the write",
  summary: "The same change, with joint consensus.",
  servers: 4,
  run: { preset: "list-joint", setup: addTea },
  steps: [
    {
      caption: "Repeat that with joint consensus: Ross now needs majorities of both the old and the new members.",
      term: "joint consensus",
      moves: reachNewMajority,
    },
    {
      caption: "A2 and A3 are not an old majority, so Ross waits. Lee adds milk as before.",
      moves: addMilk,
    },
    {
      caption: "Ross's message finally reaches A1. Every old majority overlaps Lee's, so Ross finds the milk.",
      moves: [deliverDelayed("Ross", "A1"), reply("Ross")],
      showsMajorities: true,
    },
    {
      caption: "Ross copies that list to a majority of the new members, so A3 has the milk too.",
      moves: roundTrip("Ross", "A2", "A3"),
    },
    {
      caption: "Lee adds oil. Refused at first, he learns of the change and retries. Both majorities accept.",
      moves: [...roundTrip("Lee", "A1", "A2"), ...update("Lee", "A1", "A2", "A3")],
    },
    {
      caption: "Ross completes the change, and again reads A2 and A3 to add jam. Nothing is lost.",
      moves: [
        ...roundTrip("Ross", "A1", "A2", "A3"),
        ...roundTrip("Ross", "A2", "A3"),
        ...roundTrip("Ross", "A1", "A2", "A3"),
      ],
    },
    {
      caption: "This is what quorate runs: CASPaxos with joint consensus. It needed no leader and no log.",
      card: "summary",
    },
  ],
};

/** The first course. Each chapter solves the problem that the previous one leaves. */
export const chapters: readonly Chapter[] = [
  oneDisk,
  copies,
  majorities,
  promises,
  highest,
  machine,
  directSwitch,
  join,
];
