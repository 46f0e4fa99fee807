import type { Operation } from "@quorate/linearizability";
import { OperationError, type Outcome } from "@quorate/replica";
import { compareKeys } from "@quorate/replica/internal";
import { type OperationResult, type KeyState, runOperation } from "./operations.ts";
import { type ActorOptions, outcomeOf } from "./cluster.ts";
import type { SimNode } from "./world/node.ts";
import { compareRevisions } from "./invariants/revisions-increase.ts";
import type { ObservedRevision } from "./watching/snapshot-check.ts";
import { type Input, type Output, describeOutput, describeInput } from "./watching/model.ts";
import { type Stream, pickWeighted } from "./random.ts";
import { type Snapshot, readSnapshot } from "./snapshot-reader.ts";
import { textOf } from "./text.ts";

/** Clients that send operations on contended keys and record their history. */
export class Workload {
  readonly history: Operation<Input, Output>[] = [];
  readonly counts: Record<Outcome, number> = { applied: 0, "not-applied": 0, unknown: 0 };
  readonly keys: readonly string[];
  /** The operation results that included a revision, for the causality check of backups. */
  readonly observedRevisions: ObservedRevision[] = [];
  /** The number of operations in flight. */
  inFlight = 0;
  /** The number of operations that have not started. */
  remaining: number;
  readonly #options: ActorOptions;
  readonly #newest = new Map<string, string>();
  readonly #deleted = new Set<string>();
  readonly #known = new Map<string, KeyState>();
  #timestamp = 0;
  #tags = 0;

  constructor(options: ActorOptions) {
    this.#options = options;
    const { keys, counters, operations } = options.plan;
    this.keys = Array.from({ length: keys }, (_, index) => (index < counters ? `counter-${index}` : `key-${index}`));
    this.remaining = operations;
  }

  /** A logical timestamp after all calls and returns so far, and before all later ones. */
  nextTimestamp(): number {
    return this.#timestamp++;
  }

  /** Runs the plan's operations, and resolves when all have ended. */
  async run(): Promise<void> {
    const { plan, stream } = this.#options;
    const clients = Array.from({ length: plan.clients }, (_, index) =>
      this.#runClient(index, stream.fork(`client ${index}`)),
    );
    await Promise.all(clients);
  }

  /** Reads a key through a node, and adds the read to the history. Resolves with undefined if it fails. */
  async read(client: string, node: SimNode, key: string): Promise<KeyState | undefined> {
    return this.runAndRecord(client, node, key, { kind: "read" }, 10_000 * this.#options.plan.timeScale);
  }

  async #runClient(index: number, stream: Stream): Promise<void> {
    const { plan, time } = this.#options;
    const client = `client ${index}`;
    // A separate random stream keeps runs without listings unchanged.
    const lists = stream.fork("lists");
    while (this.remaining > 0) {
      if (plan.lists > 0 && lists.chance(plan.lists)) {
        await this.#listKeys(client, await this.#pickNode(lists, "key-0"), lists);
      }
      this.remaining--;
      const key = stream.pick(this.keys);
      const node = await this.#pickNode(stream, key);
      const known = this.#known.get(`${client} ${key}`);
      const input = this.#randomOperation(stream, key, known);
      const result = await this.runAndRecord(client, node, key, input, plan.deadlineMs, known?.revision);
      if (result !== undefined) this.#known.set(`${client} ${key}`, result);
      await time.sleep(stream.between(1, 2 * plan.thinkMs));
    }
  }

  #randomOperation(stream: Stream, key: string, known: KeyState | undefined): Input {
    const { read, write, append, compareAndSet, create, delete: remove } = this.#options.plan.mix;
    const tag = `t${++this.#tags}`;
    const roll = stream.uint32() / 2 ** 32;
    if (key.startsWith("counter")) return roll < 0.3 ? { kind: "read" } : { kind: "increment" };
    const input = pickWeighted<Input>(roll, [
      [{ kind: "read" }, read],
      [{ kind: "write", tag }, write],
      [{ kind: "append", tag }, append],
      [{ kind: "compare-and-set", expected: known?.content, tag }, known === undefined ? 0 : compareAndSet],
      [{ kind: "create", tag }, create],
      [{ kind: "delete" }, remove],
    ]);
    return input ?? { kind: "read" };
  }

  /** Picks a running node, usually one that considers itself a voter, with a bias towards the key's preferred node. */
  async #pickNode(stream: Stream, key: string): Promise<SimNode> {
    const { cluster, plan, time } = this.#options;
    for (;;) {
      const up = cluster.nodes.filter((node) => node.isUp);
      const members = up.filter((node) => node.isVoter);
      const choice = stream.chance(0.97) && members.length > 0 ? members : up;
      const preferred = choice[this.keys.indexOf(key) % choice.length];
      if (preferred !== undefined && stream.chance(plan.affinity)) return preferred;
      if (choice.length > 0) return stream.pick(choice);
      await time.sleep(20);
    }
  }

  /**
   * Starts a read of all keys. The returned function completes it with the observed state, which each key must have had
   * at some point between the two calls (R21, R22). Only the keys that `covers` accepts count as read.
   */
  beginReadOfAllKeys(
    client: string,
    keys: readonly string[] = this.keys,
  ): (seen: ReadonlyMap<string, KeyState>, covers?: (key: string) => boolean) => void {
    const calls = keys.map((key) => ({ key, call: this.#timestamp++, since: this.#newest.get(key) }));
    return (seen, covers) => {
      for (const { key, call, since } of calls) {
        if (covers?.(key) === false) continue;
        const { revision, content } = seen.get(key) ?? { revision: undefined, content: undefined };
        const [input, output] = [{ kind: "read" } as const, { done: true, content }];
        this.history.push({ client, key, input, output, call, return: this.#timestamp++, outcome: "applied" });
        this.#options.watch.told({ key, revision, content, since, isNew: false });
      }
    };
  }

  /** Lists all keys, usually as a snapshot (L1 to L8), and otherwise each at its own moment (R21). */
  async #listKeys(client: string, node: SimNode, stream: Stream): Promise<void> {
    const { cluster, plan, trace, watch } = this.#options;
    trace.note("call", client, this.#timestamp, () => `${node.name} lists all keys`);
    const end = this.beginReadOfAllKeys(client);
    const range = { from: "", end: undefined };
    const list = async (): Promise<Snapshot> => {
      const query = { ...range, entriesMax: 1_000, bytesMax: 1_000_000 };
      const { entries, next } = await cluster.call(node, (replica, nowMs) =>
        replica.list(query, nowMs + plan.deadlineMs),
      );
      return { entries, covers: (key) => next === undefined || compareKeys(key, next) <= 0 };
    };
    const isSnapshot = stream.chance(0.7);
    const reading = isSnapshot ? readSnapshot(this.#options, { node, range, keys: this.keys.length, stream }) : list();
    const listing = await reading.catch((error: unknown) => void this.#outcomeOf(error));
    if (listing === undefined) return;
    watch.reach(isSnapshot ? "a snapshot was taken" : "keys were listed");
    const seen = listing.entries.map(({ key, current: { payload, revision } }) => {
      return [key, { content: textOf(payload), revision }] as const;
    });
    end(new Map(seen), listing.covers);
  }

  /**
   * Runs an operation through a node, and adds it to the history. Resolves with undefined if it fails. `revision` is
   * the one that a compare-and-set expects.
   */
  async runAndRecord(
    client: string,
    node: SimNode,
    key: string,
    input: Input,
    timeoutMs: number,
    revision?: string,
  ): Promise<OperationResult | undefined> {
    const { cluster, plan, trace, watch } = this.#options;
    const call = this.#timestamp++;
    const since = this.#newest.get(key);
    this.inFlight++;
    trace.note("call", client, call, () => `#${call} ${node.name} ${key}: ${describeInput(input)}`);
    const result = await cluster
      .call(node, (replica, nowMs) => runOperation(replica, key, input, revision, nowMs + timeoutMs))
      .catch((error: unknown) => this.#outcomeOf(error));
    this.inFlight--;
    const outcome = typeof result === "string" ? result : "applied";
    this.counts[outcome]++;
    if (typeof result === "string") {
      trace.note("return", client, call, () => `#${call} ${key}: ${outcome}`);
      this.history.push({ client, key, input, call, outcome: result });
      return undefined;
    }
    const returned = this.#timestamp++;
    trace.note(
      "return",
      client,
      call,
      () => `#${call} to #${returned} ${key}: ${outcome} ${describeOutput(result.output)}`,
    );
    this.history.push({ client, key, input, output: result.output, call, return: returned, outcome });
    const { isNew } = result;
    watch.told({ key, revision: result.revision, content: result.content, since, isNew });
    if (result.revision !== undefined && plan.cuts > 0) {
      this.observedRevisions.push({ key, revision: result.revision, call, return: returned, isNew });
    }
    this.#recordResult(key, input, result);
    return result;
  }

  #recordResult(key: string, input: Input, { revision, output }: OperationResult): void {
    const { watch } = this.#options;
    const newest = this.#newest.get(key);
    if (revision !== undefined && (newest === undefined || compareRevisions(revision, newest) > 0)) {
      this.#newest.set(key, revision);
      if (this.#deleted.delete(key)) watch.reach("a deleted key was created again");
    }
    if (input.kind === "delete" && output.done) {
      this.#deleted.add(key);
      watch.reach("a key was deleted");
    }
    if (input.kind === "compare-and-set" && !output.done) watch.reach("a compare-and-set failed");
  }

  #outcomeOf(error: unknown): "not-applied" | "unknown" {
    if (error instanceof OperationError && (error.reason === "INTERNAL" || error.outcome === "applied")) {
      const detail = `${error.reason}: ${error.message}`;
      this.#options.watch.reportViolation("operations end as the rules say", "R16", detail);
    }
    return outcomeOf(error);
  }
}
