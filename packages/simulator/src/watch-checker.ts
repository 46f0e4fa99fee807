import { OperationError, type Replica } from "@quorate/replica";
import { decodeEnvelope } from "@quorate/replica/internal";
import { type Ballot, type ProposerId, formatBallot, sameBallot } from "@quorate/synod";
import { type Transaction, originalBallotOf } from "./invariants/transaction-ledger.ts";
import type { KeyState } from "./operations.ts";
import { compareRevisions } from "./invariants/revisions-increase.ts";
import type { Stream } from "./random.ts";
import { textOf } from "./text.ts";
import type { ActorOptions } from "./cluster.ts";
import type { SimNode } from "./world/node.ts";
import type { Workload } from "./workload.ts";

type ReplicaWatch = ReturnType<Replica["watch"]>;
type WatchEvent = NonNullable<Awaited<ReturnType<ReplicaWatch["next"]>>>[number];

export interface WatchCheckerOptions extends ActorOptions {
  readonly name: string;
  readonly workload: Pick<Workload, "beginReadOfAllKeys">;
  /** The only key to watch. Default: all keys. */
  readonly key?: string | undefined;
}

/** The delay between attempts to open a watch. */
const pauseMs = 50;

/** A client that watches one key or all keys, moving from node to node, and checks the watch guarantees (R22). */
export class WatchChecker {
  readonly #options: WatchCheckerOptions;
  readonly #state = new Map<string, KeyState>();
  /** The newest revision received for each key, including deleted keys. */
  readonly #newest = new Map<string, string>();
  /** Completes the pending read of all keys when the requested progress event arrives. */
  #completeRead: ((state: ReadonlyMap<string, KeyState>) => void) | undefined;
  #position: string | undefined;
  /** Whether the current watch has delivered its initial contents. */
  #isSynced = false;
  /** The proposals whose writes were received since the state last had to be consistent (R32). */
  #received: Transaction[] = [];

  constructor(options: WatchCheckerOptions) {
    this.#options = options;
  }

  /** Watches indefinitely. The run does not wait for this promise. */
  async run(): Promise<void> {
    const { cluster, stream, time } = this.#options;
    for (let turn = 0; ; turn++) {
      const eligible = cluster.nodes.filter((node) => node.isUp && !node.isStray);
      if (eligible.length > 0) await this.#watchOnNode(stream.pick(eligible), stream.fork(`turn ${turn}`));
      await time.sleep(pauseMs);
    }
  }

  /** Describes how the watched state differs from the registers on a disk, or returns undefined if they match. */
  findDifference({ disk }: SimNode): string | undefined {
    const keys = new Set([...this.#state.keys(), ...disk.image.registers.keys()]);
    for (const key of keys) {
      if (key.startsWith("\u0000") || key !== (this.#options.key ?? key)) continue;
      const value = disk.image.registers.get(key)?.value;
      const payload = value && decodeEnvelope(value).payload;
      const [stored, received] = [payload && textOf(payload), this.#state.get(key)?.content];
      if (stored !== received)
        return `${this.#options.name} last received ${received ?? "nothing"} for ${key}, but the key is ${stored ?? "absent"}`;
    }
    return undefined;
  }

  async #watchOnNode(node: SimNode, stream: Stream): Promise<void> {
    const { cluster, workload, name, key } = this.#options;
    const range = key === undefined ? { from: "", end: undefined } : { from: key, end: `${key}\u0000` };
    const beginRead = () => workload.beginReadOfAllKeys(name, key === undefined ? undefined : [key]);
    if (stream.chance(0.2)) this.#position = undefined;
    const after = this.#position;
    [this.#isSynced, this.#received] = [false, []];
    if (after === undefined) this.#state.clear();
    this.#completeRead = beginRead();
    try {
      const openWatch = (replica: Replica) => Promise.resolve().then(() => this.#open(replica, { ...range, after }));
      const watch = await cluster.call(node, openWatch);
      for (let remaining = stream.between(1, 60); remaining > 0; remaining--) {
        const events = await cluster.call(node, () => watch.next());
        if (events === undefined) return;
        for (const event of events) {
          this.#applyEvent(event);
          this.#checkAtomicity(event);
        }
        if (this.#completeRead === undefined && stream.chance(0.2)) {
          this.#completeRead = beginRead();
          watch.progress();
        }
      }
      watch.close();
    } catch (error) {
      if (error instanceof OperationError && error.reason === "OVERLOADED")
        this.#options.watch.reach("a watch exceeded the memory limit");
      const isInternalError = error instanceof OperationError && error.reason === "INTERNAL";
      if (isInternalError) this.#options.watch.reportViolation("watches end as the rules say", "R22", error.message);
    }
  }

  #open(replica: Replica, query: Parameters<Replica["watch"]>[0]): ReplicaWatch {
    const opened = replica.watch(query);
    const { bytes = 0, bytesMax = 0 } = replica.status().watchMemory ?? {};
    if (bytes > bytesMax)
      this.#options.watch.reportViolation(
        "a new watch fits into the memory limit",
        "R22",
        `${bytes} of ${bytesMax} bytes`,
      );
    return opened;
  }

  /** Checks that no key keeps a revision from before a proposal whose write to another key was received (R32, M8). */
  #checkAtomicity(event: WatchEvent): void {
    const { watch, name } = this.#options;
    if (event.kind === "reset") [this.#isSynced, this.#received] = [false, []];
    if (event.kind === "synced") this.#isSynced = true;
    const proposal =
      event.kind === "put" && watch.witness.transactions.proposalAt(event.key, ballotOf(event.current.revision));
    if (proposal) this.#received.push(proposal.transaction);
    if (!this.#isSynced || event.kind === "progress" || "more" in event) return;
    for (const transaction of this.#received.splice(0)) {
      watch.reach("a watcher received the writes of a proposal");
      const stale = transaction.keys.find((key, at) => this.#predates(key, transaction, transaction.values?.[at]));
      if (stale === undefined) continue;
      const detail = `${name} received a write of ${transaction.id}, but not the one to ${stale}`;
      watch.reportViolation("watchers get whole transactions", "R32, M8", detail);
    }
  }

  /** Whether a transaction wrote `value` to a key, and the watched state of that key is older. */
  #predates(key: string, transaction: Transaction, value: Uint8Array | undefined): boolean {
    const revision = this.#state.get(key)?.revision;
    if (revision === undefined || value === undefined) return false;
    const { ballot, index } = decodeEnvelope(value);
    const isWritten = sameBallot(ballot, originalBallotOf(transaction, key));
    return isWritten && compareRevisions(revision, `${formatBallot(ballot)}.${index}`) < 0;
  }

  #applyEvent(event: WatchEvent): void {
    const { watch } = this.#options;
    this.#position = event.position;
    switch (event.kind) {
      case "put": {
        const { key, current } = event;
        const { revision } = current;
        const newest = this.#newest.get(key);
        // After a reset, the same revision may be delivered again.
        const isOld = newest !== undefined && compareRevisions(revision, newest) < (this.#state.has(key) ? 1 : 0);
        const [epoch, counter] = revision.split(".").map(Number) as [number, number];
        const chosen = watch.witness.possiblyChosen(key);
        const isChosen = chosen !== undefined && (chosen.epoch - epoch || chosen.counter - counter) >= 0;
        const received = `${this.#options.name} received revision ${revision} of ${key}`;
        if (!isChosen)
          watch.reportViolation("watchers hear only of what is chosen", "R22", `${received}, which is not chosen`);
        if (isOld) watch.reportViolation("revisions grow for watchers", "R22", `${received} after ${newest}`);
        this.#newest.set(key, revision);
        this.#state.set(key, { revision, content: textOf(current.payload) });
        return;
      }
      case "delete":
        this.#state.delete(event.key);
        return;
      case "reset":
        this.#state.clear();
        return;
      case "synced":
      case "progress":
        if (event.kind === "progress") watch.reach("a watcher asked how far it is");
        else watch.reach(this.#options.key === undefined ? "all keys were watched" : "one key was watched");
        this.#completeRead?.(this.#state);
        this.#completeRead = undefined;
    }
  }
}

function ballotOf(revision: string): Ballot {
  const [epoch, counter, proposer] = revision.split(".");
  return { epoch: Number(epoch), counter: Number(counter), proposer: proposer as ProposerId };
}
