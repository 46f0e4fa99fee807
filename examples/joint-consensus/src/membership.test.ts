import type { ChangeResult, Effect } from "@quorate/membership";
import { createRandom } from "@quorate/primitives";
import { describe, expect, it } from "vitest";
import { changeMembers, formCluster } from "./membership.ts";
import { Network } from "./network.ts";
import { startNode, update } from "./node.ts";
import type { Proposer } from "./proposer.ts";

const firstSeed = Number(process.env["SEED"]);
const seeds = Array.from({ length: 50 }, (_, index) => firstSeed + index);
const keys = ["k0", "k1", "k2", "k3"];

/** The cluster a, b, c and the spare nodes d, e, f, on a network that loses a tenth of the messages. */
class Cluster {
  readonly network: Network;
  readonly #random: () => number;
  readonly #nodes: ReadonlyMap<string, Proposer>;
  /** Each write appends its own number to a key's list, so a lost write stays visible after later ones. */
  readonly #acknowledged: (readonly [key: string, write: number])[] = [];
  #writes = 0;

  constructor(seed: number) {
    this.#random = createRandom(seed);
    this.network = new Network(() => this.#random() < 0.1);
    this.#nodes = new Map(["a", "b", "c", "d", "e", "f"].map((name) => [name, startNode(this.network, name)]));
    formCluster(this.node("a"));
    this.change("a", ["a", "b", "c"]);
    // Nobody writes this key again, so only the copy can bring it to new members.
    update(this.node("a"), "idle", () => [0]);
    this.#acknowledged.push(["idle", 0]);
  }

  node(name: string): Proposer {
    return this.#nodes.get(name)!;
  }

  disconnect(names: readonly string[]): void {
    for (const name of names) this.network.disconnect(this.node(name).local.member.store);
  }

  /** Runs a change. After each effect a random node writes, even if its configuration is outdated. */
  change(coordinator: string, names: readonly string[], onEffect?: (effect: Effect) => void): ChangeResult {
    const target = names.map((name) => this.node(name).local.member);
    for (const effect of changeMembers(this.node(coordinator), target)) {
      onEffect?.(effect);
      this.#write();
      if (effect.kind === "finish") return effect.result;
    }
    throw new Error("the change ended without a result");
  }

  /** The acknowledged writes that a read through this node does not return. */
  lostWrites(name: string): readonly string[] {
    const read = (key: string) => update<number[] | null>(this.node(name), key, (list) => list ?? null);
    const lists = new Map([...keys, "idle"].map((key) => [key, read(key)]));
    return this.#acknowledged.filter(([key, write]) => !lists.get(key)?.includes(write)).map(String);
  }

  get acknowledgedWrites(): number {
    return this.#acknowledged.length;
  }

  #write(): void {
    const pick = <Item>(items: readonly Item[]): Item => items.at(Math.floor(this.#random() * items.length))!;
    const [node, key, write] = [pick([...this.#nodes.values()]), pick(keys), ++this.#writes];
    const chosen = node.runRound<number[] | null>(key, (list) => [...(list ?? []), write]);
    if (chosen !== undefined) this.#acknowledged.push([key, write]);
  }
}

describe("while messages are lost", () => {
  it.each([
    { coordinator: "c", members: ["c", "d", "e"], failed: ["a", "b", "c"] },
    { coordinator: "a", members: ["d", "e", "f"], failed: ["a", "b", "c", "f"] },
    { coordinator: "b", members: ["a", "b", "c", "d", "e"], failed: ["a", "b"] },
  ])("a change to $members keeps every acknowledged write", ({ coordinator, members, failed }) => {
    let writesDuringChanges = 0;
    for (const seed of seeds) {
      const cluster = new Cluster(seed);
      const writesBefore = cluster.acknowledgedWrites;
      expect(cluster.change(coordinator, members).kind, `seed ${seed}`).toBe("done");
      writesDuringChanges += cluster.acknowledgedWrites - writesBefore;
      cluster.disconnect(failed);
      expect(cluster.lostWrites("d"), `seed ${seed}`).toEqual([]);
    }
    expect(writesDuringChanges).toBeGreaterThan(seeds.length);
  });

  it("a node that missed the change cannot write to the old members", () => {
    const cluster = new Cluster(firstSeed);
    cluster.disconnect(["a"]);
    expect(cluster.change("c", ["c", "d", "e"]).kind).toBe("done");
    cluster.network.connect(cluster.node("a").local);
    update(cluster.node("a"), "late", () => "written");
    const holders = ["d", "e"].filter((name) => cluster.node(name).local.listKeys(5)?.includes("late"));
    expect(holders).not.toEqual([]);
  });

  it("the old members abort the change and keep every write if the new ones fail", () => {
    for (const seed of seeds.slice(0, 10)) {
      const cluster = new Cluster(seed);
      const result = cluster.change("a", ["d", "e", "f"], (effect) => {
        if (effect.kind === "list") cluster.disconnect(["d", "e", "f"]);
      });
      expect(result.kind, `seed ${seed}`).toBe("aborted");
      expect(cluster.lostWrites("b"), `seed ${seed}`).toEqual([]);
    }
  });
});

it("does not let an empty store take the name of a failed one", () => {
  const network = new Network(() => false);
  network.disconnect(startNode(network, "a").local.member.store);
  expect(() => startNode(network, "a")).toThrow('a new store needs an unused id, got "a"');
});
