import type { StageView } from "@quorate/simulator/stage";
import { roleOf } from "../roles.ts";
import { type Script, type Step, allOperationsFinished, isolate, operate, registerOn } from "./script.ts";

/** The key that the lesson reads and writes. */
export const lessonKey = "fruit";

/** The value of the lesson's key on a node's disk; undefined if it has none. */
export function storedValue(view: StageView, name: string): string | undefined {
  return registerOn(view, name, lessonKey)?.value;
}

const put = (node: string, value: string) => operate(node, "put", lessonKey, value);
const get = (node: string) => operate(node, "get", lessonKey);
const hasAdoptedLatestEpoch = ({ nodes, chain }: StageView, ...names: readonly string[]): boolean =>
  nodes.every(({ name, adopted }) => !names.includes(name) || adopted?.epoch === chain.at(-1)?.epoch);

const steps: readonly Step[] = [
  {
    text: "From here on, a node is both proposer and acceptor. n1 and n2 are voters: they store the data. n3 is a witness: it stores only the configuration, which says who the voters are. All three exchange heartbeats, which are not drawn.",
    action: "Write apple through n1",
    commands: [put("n1", "apple")],
    isDone: allOperationsFinished,
  },
  {
    text: "A majority of two voters is both, so both stored apple before the write was acknowledged. The witness took no part. Now the network cuts off n2.",
    action: "Isolate n2 and write pear",
    commands: [isolate("n2"), put("n1", "pear")],
    isDone: (view) => storedValue(view, "n1") === "pear",
  },
  {
    text: "n1 has stored pear, but the client is still waiting: a write needs both voters, and the witness cannot take the place of n2. n1 cannot tell whether n2 has crashed or is still serving, so it must not continue on its own authority.",
    action: "Wait for the failover",
    commands: [],
    isDone: (view) => allOperationsFinished(view) && hasAdoptedLatestEpoch(view, "n3"),
  },
  {
    text: "n1 and the witness, a majority of the three nodes, chose a new epoch in which n2 is suspended. Nothing was copied, because n1 already had every acknowledged write. n1 is now the only voter and has acknowledged pear. n2 still has apple, and does not know about the new epoch.",
    action: "Read through n2",
    commands: [get("n2")],
    isDone: allOperationsFinished,
  },
  {
    text: "The read failed instead of returning apple. In the old epoch a read needs a response from n1, and n1 refuses that epoch even when it is reachable. No lease or clock is involved. Meanwhile pear has only one copy.",
    action: "Heal the partition",
    commands: [{ kind: "heal", wall: 0 }],
    isDone: ({ chain }) => chain.at(-1)?.kind === "joint",
  },
  {
    text: "n1 can reach n2 again and has started its return. n2 has missed writes, so this is an ordinary membership change through a joint configuration. Until n2 has all the data, it cannot take over from n1.",
    action: "Copy the data to n2",
    commands: [],
    isDone: (view) => roleOf(view, "n2") === "voter" && hasAdoptedLatestEpoch(view, "n1", "n2", "n3"),
  },
  {
    text: "The copy is complete, and n2 is a voter again. The cluster can tolerate the next failure.",
    action: "Read through n2",
    commands: [get("n2")],
    isDone: allOperationsFinished,
  },
];

/** The lesson on the witness. n1 and n2 are voters, and n3 is the witness. */
export const witnessScript: Script = {
  options: { seed: 1, nodes: 3, birth: "form", mode: "flow", hasWitness: true },
  steps,
  summary:
    "This is Vertical Paxos: three nodes decide the configuration, and two store the data. The costs are a pause at each failover, and a single copy until the suspended voter returns. Prefer three voters if the third machine can store the data.",
};
