import copies from "./shown/copies.ts?raw";
import engine from "./shown/engine.ts?raw";
import fence from "./shown/fence.ts?raw";
import generals from "./shown/generals.ts?raw";
import learner from "./shown/learner.ts?raw";
import log from "./shown/log.ts?raw";
import members from "./shown/members.ts?raw";
import operator from "./shown/operator.ts?raw";
import orders from "./shown/orders.ts?raw";
import plain from "./shown/plain.ts?raw";
import shopping from "./shown/shopping.ts?raw";
import swaps from "./shown/swaps.ts?raw";

/** A named example: an engine and a machine. A broken Paxos engine differs from a correct one in a single line. */
export interface Preset {
  readonly id: string;
  readonly title: string;
  /** A description of one or two sentences. */
  readonly words: string;
  readonly engine: string;
  /** The correct engine to compare with; the preset's own engine unless it is a broken variant of another. */
  readonly rightEngine: string;
  readonly machine: string;
  readonly generals: number;
  readonly acceptors: number;
}

/** Replaces `from` with `to`. Throws an Error unless `from` occurs exactly once. */
export function replaceOnce(text: string, from: string, to: string): string {
  const parts = text.split(from);
  if (parts.length !== 2) throw new Error(`the text has ${parts.length - 1} places ${JSON.stringify(from)}, not one`);
  return parts.join(to);
}

const launch = { rightEngine: engine, machine: generals, generals: 2, acceptors: 3 };
const ordering = { ...launch, machine: orders };
const membership = { engine: members, rightEngine: members, machine: operator, generals: 3, acceptors: 4 };
const simple = { engine: plain, rightEngine: plain, generals: 2, acceptors: 3 };
const shoppingOn = (text: string) => ({ ...simple, engine: text, rightEngine: text, machine: shopping });
const replacing = {
  ...shoppingOn(members),
  machine: replaceOnce(
    shopping,
    "  const items",
    '  if (name === "Ross") await change("list", ["A1", "A2", "A3"]);\n  const items',
  ),
  acceptors: 4,
};

/** Every preset; the first one is what the page opens with. */
export const presets: readonly Preset[] = [
  {
    ...launch,
    id: "launch",
    title: "The launch",
    words: "Two generals sign off, and the second sign-off triggers the launch. The engine is correct.",
    engine,
  },
  {
    ...simple,
    id: "plain",
    title: "The launch, with plain Paxos",
    words: "The launch with both Paxos phases for every write and no promise made in advance. The engine is correct.",
    machine: generals,
  },
  {
    ...launch,
    id: "no-comparison",
    title: "Broken: a missing comparison",
    words: "Acceptors promise any ballot, even one lower than an earlier promise, as in a listing published in 2016.",
    engine: replaceOnce(engine, "  if (ballot <= slot.promised) return { refused: slot.promised };\n", ""),
  },
  {
    ...launch,
    id: "quorum-of-one",
    title: "Broken: a quorum of one",
    words: "A single response counts as a quorum, so two quorums may have no acceptor in common.",
    engine: replaceOnce(engine, "2 * names.length > acceptors.length", "names.length >= 1"),
  },
  {
    ...ordering,
    id: "orders",
    title: "The orders",
    words: "The generals append to a list of orders. Lee issues three in sequence. The engine is correct.",
    engine,
  },
  {
    ...ordering,
    id: "ballot-reused",
    title: "Broken: a reused ballot",
    words: "A proposer keeps its promised ballot after a failed accept and reuses it for a different value.",
    engine: replaceOnce(engine, "  delete self.ready[key];\n", ""),
  },
  {
    ...membership,
    id: "replace",
    title: "One acceptor replaced",
    words: "Ross replaces A0 with A3 while Lee and Grant sign off. Ballots include the epoch. The engine is correct.",
  },
  {
    ...membership,
    id: "flat-ballots",
    title: "Broken: ballots without epochs",
    words:
      "Ross replaces A0 with A3, but ballots omit the epoch, so a ballot from an old epoch can outrank a newer one.",
    engine: replaceOnce(members, "10000 * epoch + ", ""),
  },
  {
    id: "joint",
    title: "From three acceptors to five",
    words: "Ross adds two acceptors. During the change, a write needs a majority of both the old and the new set.",
    engine: members,
    rightEngine: members,
    machine: replaceOnce(operator, '["A1", "A2", "A3"]', '["A0", "A1", "A2", "A3", "A4"]'),
    generals: 2,
    acceptors: 5,
  },
  {
    ...simple,
    id: "learner",
    title: "A learner",
    words: "Lee signs off while Ross, a learner, reads what the acceptors have accepted. The engine is correct.",
    machine: learner,
  },
  {
    ...simple,
    id: "swaps",
    title: "Two swaps",
    words: "Each general swaps the contents of two registers, and the swaps share one register. The engine is correct.",
    machine: swaps,
  },
  {
    ...simple,
    id: "fence",
    title: "A lock with a fencing token",
    words: "The lock holder may paint the wall, which rejects tokens lower than the last one. The engine is correct.",
    machine: fence,
  },
  {
    ...simple,
    id: "log",
    title: "The orders as a log",
    words: "Each order is stored in its own write-once register, like a log entry. The engine is correct.",
    machine: log,
  },
  {
    ...shoppingOn(replaceOnce(copies, '["A0", "A1", "A2"]', '["A0"]')),
    id: "list-one-disk",
    title: "A list on one disk (unsafe)",
    words: "Only A0 stores the shopping list.",
  },
  {
    ...shoppingOn(copies),
    id: "list-copies",
    title: "A list in three copies (unsafe)",
    words: "Reads and writes wait for one response, so a read can miss a write.",
  },
  {
    ...shoppingOn(replaceOnce(copies, "names.length >= 1", "2 * names.length > servers.length")),
    id: "list-majorities",
    title: "A list with majorities (unsafe)",
    words: "Reads and writes wait for a majority, but nothing stops an outdated write.",
  },
  {
    ...shoppingOn(plain),
    id: "list-paxos",
    title: "A list with Paxos",
    words: "Lee and Ross add items to a shopping list. The engine is correct.",
  },
  {
    ...shoppingOn(members),
    id: "list-members",
    title: "A list with a new member",
    words: "Ross adds his items and then replaces A0 with A3. The engine is correct.",
    machine: replaceOnce(
      shopping,
      '  return "done";',
      '  return name === "Ross" ? await change("list", ["A1", "A2", "A3"]) : "done";',
    ),
    acceptors: 4,
  },
  {
    ...replacing,
    id: "list-switch",
    title: "Broken: a direct switch of members",
    words: "Ross replaces A0 with A3 without a majority of the old members, which can therefore still accept writes.",
    engine: replaceOnce(members, "sets: [old, next]", "sets: [next]"),
  },
  {
    ...replacing,
    id: "list-joint",
    title: "A list with joint consensus",
    words: "Ross replaces A0 with A3 while Lee adds items, and then adds his own. The engine is correct.",
  },
];

/** The preset with this id, or undefined. */
export function findPreset(id: string): Preset | undefined {
  return presets.find((preset) => preset.id === id);
}
