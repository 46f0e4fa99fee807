import type { Command, StageView } from "@quorate/simulator/stage";
import { type Phase, type Script, type Step, allOperationsFinished, isolate, operate, registerOn } from "./script.ts";

/** The keys that the lesson reads and writes. */
export const accounts = ["alice", "bob"] as const;

const resetAccounts = accounts.map((key) => operate("n1", "put", key, "100"));
const transfer = (amount: number): Command => ({ kind: "transfer", node: "n1", from: "alice", to: "bob", amount });
const isQuiet = (view: StageView): boolean => view.isQuiet;
const aliceHas = (view: StageView, balance: string, ...names: readonly string[]): boolean =>
  names.every((name) => registerOn(view, name, "alice")?.value === balance);

const restartProposer: Phase = { commands: [{ kind: "start", node: "n1", disk: "kept" }], isDone: isQuiet };

/** Both crashes are followed by the same request, so that only the state of the disks decides the outcome. */
const crashAndIncrement: Omit<Step, "text"> = {
  action: "Crash n1 and increment bob through n2",
  commands: [{ kind: "kill", node: "n1" }, { kind: "heal", wall: 0 }, operate("n2", "increment", "bob")],
  isDone: isQuiet,
};

const steps: readonly Step[] = [
  {
    text: "The accounts alice and bob are two keys, each with its own Paxos register. A transfer must change both or neither. Every node stores every key, so an acceptor can write both in one batch.",
    action: "Write both accounts through n1",
    commands: resetAccounts,
    isDone: isQuiet,
  },
  {
    text: "Each account holds 100; its ballot (epoch, attempt and proposer) is shown below the value. The accepts also obtained promises for the next ballot of n1, so n1 can change these keys again without a prepare.",
    action: "Transfer 10 from alice to bob",
    commands: [transfer(10)],
    isDone: allOperationsFinished,
  },
  {
    text: "n1 sent one accept for both keys. An acceptor takes both values or neither, and stores a transaction record with the old values. A majority has accepted, so the transfer is chosen, and the client has its response after one round trip.",
    action: "Commit and forget",
    commands: [],
    isDone: ({ frames }) => frames.some(({ messages }) => messages.some(({ what }) => what === "forget")),
  },
  {
    text: "The commit marked the records, and a majority has acknowledged it. Only now may the keys be overwritten. n1 sends a forget notice, and each acceptor deletes the record with its next write.",
    action: "Transfer 20 and drop the responses",
    commands: [{ kind: "wall", from: ["n2", "n3"], to: ["n1"], isOneWay: true }, transfer(20)],
    isDone: (view) => aliceHas(view, "70", "n1", "n2", "n3"),
  },
  {
    text: "The acceptors have stored the second transfer, so it is chosen. But their responses do not reach n1, which can neither answer its client nor commit.",
    ...crashAndIncrement,
  },
  {
    text: "n2 prepared bob, found the record, reserved both of its keys with a ticket (see the next lesson), and prepared them. The transfer had the highest ballot on both, so it might have been chosen: n2 proposed it again and committed it. Then n2 incremented bob. It waited for no lock or timeout.",
    action: "Restart n1 and reset the accounts",
    setup: restartProposer,
    commands: resetAccounts,
    isDone: isQuiet,
  },
  {
    text: "Both accounts hold 100 again, and no records remain. This time the accept will not reach a majority.",
    action: "Isolate n1 and transfer 30",
    commands: [isolate("n1"), transfer(30)],
    isDone: (view) => aliceHas(view, "70", "n1"),
  },
  {
    text: "Only the acceptor on n1 has stored the transfer, so it is not chosen. n2 and n3 know nothing about it.",
    ...crashAndIncrement,
  },
  {
    text: "n2 found no record, and wrote 101 to bob. On alice, the transfer still has the highest ballot. If a majority includes n1, plain Paxos would adopt its 70, and half of the transfer would be applied.",
    action: "Restart n1, isolate n3 and read both",
    setup: restartProposer,
    commands: [isolate("n3"), ...accounts.map((key) => operate("n2", "get", key))],
    isDone: isQuiet,
  },
];

/** The lesson on transactions that commit with one accept for all their keys. */
export const transactionsScript: Script = {
  options: { seed: 1, nodes: 3, birth: "form", mode: "flow" },
  steps,
  summary:
    "n2 found an unmarked record on alice, and a later value on bob. A chosen transfer is marked committed before any of its keys is overwritten, so this one was never chosen. n2 restored the old value of alice from the record.",
};
