import { type Cut, type CutEntry, OperationError } from "@quorate/replica";
import { zeroBallot } from "@quorate/synod";
import type { Bank } from "./bank.ts";
import { bankModel } from "./watching/bank-model.ts";
import { type Held, causeMissing, historyBefore, settled } from "./watching/cut-judge.ts";
import { judgeCut } from "./watching/judge.ts";
import { keyModel } from "./watching/model.ts";
import type { ActorOptions } from "./cluster.ts";
import { ProcessDied, type SimNode } from "./world/node.ts";
import type { Workload } from "./workload.ts";

export interface ArchivistOptions extends ActorOptions {
  readonly workload: Workload;
  readonly bank: Bank;
}

interface Stamps {
  readonly keys: number;
  readonly bank: number;
}

/** The contents of a backup snapshot, and the history timestamps between which it was taken. */
interface Taken {
  readonly held: ReadonlyMap<string, Held>;
  readonly begun: Stamps;
  readonly taken: Stamps;
}

const cutMs = 2_000;

/** Call and return times that are later than any timestamp in the history. */
const last = { call: 2 ** 52, return: 2 ** 52 + 1 };

/** Takes backups and checks the consistency guarantees of each (R25). */
export class Archivist {
  readonly #options: ArchivistOptions;
  readonly #taken: Taken[] = [];

  constructor(options: ArchivistOptions) {
    this.#options = options;
  }

  /** Takes the backups that the plan specifies, and resolves when the last one has ended. */
  async run(isOver: () => boolean): Promise<void> {
    const { plan, stream, time, cluster, watch } = this.#options;
    const overlaps = stream.fork("overlaps");
    for (let left = plan.cuts; left > 0 && !isOver(); left--) {
      await time.sleep(stream.between(10, 600));
      const able = cluster.nodes.filter((node) => node.isUp && !node.isEarlier);
      if (able.length === 0) continue;
      const first = stream.pick(able);
      // Concurrent backups share a snapshot if they run on the same node, and compete for the next epoch otherwise.
      const others = Array.from({ length: overlaps.pick([0, 0, 2, 3]) }, async () => {
        const node = overlaps.chance(0.7) ? first : overlaps.pick(able);
        await time.sleep(overlaps.between(0, 30));
        return node.isUp && !node.isEarlier ? await this.#take(node) : undefined;
      });
      for (const taken of await Promise.all([this.#take(first), ...others])) {
        if (taken === undefined) continue;
        this.#taken.push(taken);
        watch.reach("a cut was taken");
      }
    }
  }

  /** Describes the first inconsistent backup, if any. Call it after all operations have ended. */
  check(): string | undefined {
    const { workload, bank } = this.#options;
    for (const { held, begun, taken } of this.#taken) {
      const looks = workload.keys.map((key) => {
        const output = { done: true, content: held.get(key)?.content };
        return { client: "the cut", key, input: { kind: "read" }, output, outcome: "applied", ...last } as const;
      });
      const before = historyBefore(workload.history, { begun: begun.keys, taken: taken.keys });
      const amounts = bank.amountsIn((key) => held.get(key)?.content);
      const sum = { client: "the cut", input: { kind: "sum" }, output: amounts, outcome: "applied", ...last } as const;
      const transfers = historyBefore(bank.history, { begun: begun.bank, taken: taken.bank });
      const problem =
        judgeCut(keyModel([...workload.history, ...looks]), [...before, ...looks]) ??
        causeMissing(held, workload.facts) ??
        judgeCut(bankModel(bank.size), [...transfers, sum]);
      if (problem !== undefined) return problem;
    }
    return undefined;
  }

  #stamps(): Stamps {
    const { workload, bank } = this.#options;
    return { keys: workload.stamp(), bank: bank.stamp() };
  }

  async #take(node: SimNode): Promise<Taken | undefined> {
    const { plan, cluster, trace, stream, time, watch } = this.#options;
    const [begun, { starts }] = [this.#stamps(), node];
    trace.note("ask-cut", node.name, begun.keys, () => "for a backup");
    try {
      const cut = await cluster.call(node, (replica, nowMs) => replica.cut(nowMs + cutMs * plan.timeScale));
      const taken = this.#stamps();
      trace.note("cut", node.name, cut.epoch, () => `of ${cut.members.join(", ")}`);
      // Delay the read, so that clients can write and the membership can change in the meantime.
      if (stream.chance(0.5)) await time.sleep(stream.between(1, 300));
      // A snapshot does not survive a restart of the process that took it.
      if (node.starts !== starts) throw new ProcessDied(`${node.name} died`);
      const entries = await this.#read(node, cut);
      await cluster.call(node, () => cut.close());
      const held = settled(entries, (key) => watch.witness.isCollected(key, zeroBallot));
      return { held, begun, taken };
    } catch (error) {
      const why = error instanceof OperationError ? `${error.reason} ${error.message}` : "died";
      trace.note("cut-failed", node.name, 0, () => why);
      return undefined;
    }
  }

  async #read(node: SimNode, cut: Cut): Promise<readonly CutEntry[]> {
    const entries: CutEntry[] = [];
    const pages = cut.pages()[Symbol.asyncIterator]();
    for (;;) {
      const page = await this.#options.cluster.call(node, () => pages.next());
      if (page.done === true) return entries;
      entries.push(...page.value);
    }
  }
}
