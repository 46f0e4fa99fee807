import { type BackupSnapshot, type BackupSnapshotEntry, OperationError } from "@quorate/replica";
import { BackupResolver } from "@quorate/replica/internal";
import { zeroBallot } from "@quorate/synod";
import { type ClientOptions, accounts } from "./bank.ts";
import { firstProblem } from "./collections.ts";
import { findMissingWrite, findWrongTotal } from "./watching/backup-transactions.ts";
import { bankModel } from "./watching/bank-model.ts";
import {
  type SnapshotValue,
  findCausalityViolation,
  historyBefore,
  resolveSnapshot,
} from "./watching/snapshot-check.ts";
import { checkSnapshotHistory } from "./watching/history-check.ts";
import { keyModel } from "./watching/model.ts";
import { describeFailure } from "./cluster.ts";
import { ProcessDied, type SimNode } from "./world/node.ts";

interface Timestamps {
  readonly keys: number;
  readonly bank: number;
}

/** The contents of a backup snapshot, and the history timestamps between which it was taken. */
interface BackupRecord {
  readonly contents: ReadonlyMap<string, SnapshotValue>;
  /** The metadata tag of each key, as a restore would write it. */
  readonly tags: ReadonlyMap<string, string | undefined>;
  /** The length of the bank's history when the backup began. The bank appends an operation when it ends. */
  readonly endedBankOperations: number;
  readonly begun: Timestamps;
  readonly taken: Timestamps;
}

const snapshotTimeoutMs = 2_000;

/** Call and return times that are later than any timestamp in the history. */
const last = { call: 2 ** 52, return: 2 ** 52 + 1 };

/** Takes backups and checks the consistency guarantees of each (R25). */
export class BackupChecker {
  readonly #options: ClientOptions;
  readonly #taken: BackupRecord[] = [];

  constructor(options: ClientOptions) {
    this.#options = options;
  }

  /** Takes the backups that the plan specifies, and resolves when the last one has ended. */
  async run(isOver: () => boolean): Promise<void> {
    const { plan, stream, time, cluster, watch } = this.#options;
    const overlaps = stream.fork("overlaps");
    for (let remaining = plan.cuts; remaining > 0 && !isOver(); remaining--) {
      await time.sleep(stream.between(10, 600));
      const eligible = cluster.nodes.filter((node) => node.isUp);
      if (eligible.length === 0) continue;
      const first = stream.pick(eligible);
      // Concurrent backups share a snapshot if they run on the same node, and compete for the next epoch otherwise.
      const others = Array.from({ length: overlaps.pick([0, 0, 2, 3]) }, async () => {
        const node = overlaps.chance(0.7) ? first : overlaps.pick(eligible);
        await time.sleep(overlaps.between(0, 30));
        return node.isUp ? await this.#takeBackup(node) : undefined;
      });
      for (const taken of await Promise.all([this.#takeBackup(first), ...others])) {
        if (taken === undefined) continue;
        this.#taken.push(taken);
        watch.reach("a cut was taken");
      }
    }
  }

  /** Describes the first inconsistent backup, if any. Call it after all operations have ended. */
  check(): string | undefined {
    const { workload } = this.#options;
    return firstProblem(this.#taken, (backup) => {
      const { contents, begun, taken } = backup;
      const reads = workload.keys.map((key) => {
        const output = { done: true, content: contents.get(key)?.content };
        return { client: "the cut", key, input: { kind: "read" }, output, outcome: "applied", ...last } as const;
      });
      const before = historyBefore(workload.history, { begun: begun.keys, taken: taken.keys });
      return (
        checkSnapshotHistory(keyModel([...workload.history, ...reads]), [...before, ...reads]) ??
        findCausalityViolation(contents, workload.observedRevisions) ??
        this.#checkAccounts(backup)
      );
    });
  }

  #checkAccounts({ contents, tags, endedBankOperations, begun, taken }: BackupRecord): string | undefined {
    const { bank } = this.#options;
    // A backup may contain an operation that is rejected later, but not one that was rejected before it began (R16).
    const possible = bank.history.filter(({ outcome }, at) => outcome !== "not-applied" || at >= endedBankOperations);
    const transfers = historyBefore(possible, { begun: begun.bank, taken: taken.bank });
    const accountTags = accounts.map((key) => tags.get(key));
    const amounts = accounts.map((key) => Number(contents.get(key)?.content ?? 0));
    const sum = { client: "the cut", input: { kind: "sum" }, output: amounts, outcome: "applied", ...last } as const;
    return (
      findWrongTotal(transfers, amounts) ??
      findMissingWrite(transfers, accountTags) ??
      checkSnapshotHistory(bankModel(accounts.length), [...transfers, sum])
    );
  }

  #timestamps(): Timestamps {
    const { workload, bank } = this.#options;
    return { keys: workload.nextTimestamp(), bank: bank.nextTimestamp() };
  }

  async #takeBackup(node: SimNode): Promise<BackupRecord | undefined> {
    const { plan, cluster, trace, stream, time, watch, bank } = this.#options;
    const [begun, { starts }, endedBankOperations] = [this.#timestamps(), node, bank.history.length];
    trace.note("ask-cut", node.name, begun.keys, () => "for a backup");
    try {
      const snapshot = await cluster.call(node, (replica, nowMs) =>
        replica.cut(nowMs + snapshotTimeoutMs * plan.timeScale),
      );
      const taken = this.#timestamps();
      trace.note("cut", node.name, snapshot.epoch, () => `of ${snapshot.members.join(", ")}`);
      // Delay the read, so that clients can write and the membership can change in the meantime.
      if (stream.chance(0.5)) await time.sleep(stream.between(1, 300));
      // A snapshot does not survive a restart of the process that took it.
      if (node.starts !== starts) throw new ProcessDied(`${node.name} died`);
      const entries = await this.#readSnapshot(node, snapshot);
      await cluster.call(node, () => snapshot.close());
      const contents = resolveSnapshot(entries, (key) => watch.witness.isCollected(key, zeroBallot));
      const resolver = new BackupResolver();
      const tags = new Map(entries.map(({ key, content }) => [key, resolver.settle(key, content)?.tag]));
      return { contents, tags, endedBankOperations, begun, taken };
    } catch (error) {
      // Any other error is a bug, which would otherwise only prevent this backup from being checked.
      if (!(error instanceof OperationError || error instanceof ProcessDied)) throw error;
      trace.note("cut-failed", node.name, 0, () => describeFailure(error));
      return undefined;
    }
  }

  async #readSnapshot(node: SimNode, snapshot: BackupSnapshot): Promise<readonly BackupSnapshotEntry[]> {
    const entries: BackupSnapshotEntry[] = [];
    const pages = snapshot.pages()[Symbol.asyncIterator]();
    for (;;) {
      const page = await this.#options.cluster.call(node, () => pages.next());
      if (page.done === true) return entries;
      entries.push(...page.value);
    }
  }
}
