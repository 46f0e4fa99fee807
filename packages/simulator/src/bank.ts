import type { Operation } from "@quorate/linearizability";
import type { Contents, Current, Replica, Resolution } from "@quorate/replica";
import { withPrefix } from "@quorate/replica/internal";
import { type ActorOptions, outcomeOf } from "./cluster.ts";
import type { Stream } from "./random.ts";
import { readSnapshot } from "./snapshot-reader.ts";
import { bytesOf, textOf } from "./text.ts";
import { type BankInput, type BankOutput, accountIndexesOf, balancesAfter } from "./watching/bank-model.ts";
import type { Workload } from "./workload.ts";
import type { SimNode } from "./world/node.ts";

/** There are few accounts, so that transactions conflict. */
export const accounts = ["account-a", "account-b", "account-c"] as const;

const clients = 3;

/**
 * The number of operations that a client sometimes sends to one node concurrently, so that they share a group commit.
 */
const burstSize = 3;

interface CallOptions {
  /** A unique id, which a transaction stores in the metadata tag of each value that it writes. */
  readonly name: string;
  readonly deadline: number;
  /** Makes the transform asynchronous and slow. */
  readonly delay: (() => Promise<void>) | undefined;
  readonly onRevision: (report: RevisionReport) => void;
  readonly progress: { hasRun: boolean };
}

/** Options for an actor that uses or checks the clients of a run. */
export interface ClientOptions extends ActorOptions {
  readonly workload: Workload;
  readonly bank: Bank;
}

/** Clients that move money between accounts, using both transactions and single-key operations (R23). */
export class Bank {
  readonly history: Operation<BankInput, BankOutput>[] = [];
  /** The number of operations in flight. */
  inFlight = 0;
  readonly #options: ActorOptions;
  readonly #revisions = new RevisionChecker();
  #timestamp = 0;
  #remaining: number;

  constructor(options: ActorOptions) {
    this.#options = options;
    this.#remaining = options.plan.transfers;
  }

  /** Returns a logical timestamp that is later than all calls and returns so far, and earlier than all future ones. */
  nextTimestamp(): number {
    return this.#timestamp++;
  }

  /** Runs the operations that the plan specifies, and resolves when all have ended. */
  async run(): Promise<void> {
    const { stream } = this.#options;
    await Promise.all(
      Array.from({ length: clients }, (_, index) => this.#runClient(index, stream.fork(`teller ${index}`))),
    );
  }

  /** Reads the balances of all accounts through a node. */
  async readBalances(node: SimNode): Promise<BankOutput | undefined> {
    const timeoutMs = 10_000 * this.#options.plan.timeScale;
    return await this.runAndRecord(`auditor at ${node.name}`, node, { kind: "sum" }, timeoutMs);
  }

  async #runClient(index: number, stream: Stream): Promise<void> {
    const { plan, time, cluster } = this.#options;
    while (this.#remaining > 0) {
      this.#remaining--;
      const up = cluster.nodes.filter((node) => node.isUp);
      if (up.length > 0) {
        const [client, node] = [`teller ${index}`, stream.pick(up)];
        if (stream.chance(0.04)) await this.#listAccounts(client, node);
        else if (stream.chance(0.12)) await this.#sumFromSnapshot(client, node, stream);
        else if (stream.chance(0.3)) await this.#runBurst(client, node, stream);
        else await this.runAndRecord(client, node, randomOperation(stream), 2 * plan.deadlineMs);
      }
      await time.sleep(stream.between(1, 2 * plan.thinkMs));
    }
  }

  /**
   * Sends several operations concurrently. Some have slow transforms or short deadlines, so that transactions time out
   * during a group commit.
   */
  async #runBurst(client: string, node: SimNode, stream: Stream): Promise<void> {
    const { plan } = this.#options;
    this.#remaining = Math.max(0, this.#remaining - (burstSize - 1));
    const calls = Array.from({ length: burstSize }, (_, index) => {
      const timeoutMs = stream.chance(0.3) ? stream.between(5, 100) : 2 * plan.deadlineMs;
      const delayMs = stream.chance(0.3) ? stream.between(1, 60) : undefined;
      return this.runAndRecord(`${client}.${index}`, node, randomOperation(stream), timeoutMs, delayMs);
    });
    await Promise.all(calls);
  }

  /**
   * Lists the accounts and records one read for each, because a list reads each key at some point during the call
   * (R21).
   */
  async #listAccounts(client: string, node: SimNode): Promise<void> {
    const { cluster, plan } = this.#options;
    const calls = accounts.map((key, at) => ({ key, at, call: this.#timestamp++ }));
    const query = { ...withPrefix("account-"), entriesMax: 10, bytesMax: 1_000_000 };
    const listing = await cluster
      .call(node, (replica, nowMs) => replica.list(query, nowMs + plan.deadlineMs))
      .catch(() => undefined);
    if (listing === undefined || listing.next !== undefined) return;
    const contents = new Map(listing.entries.map(({ key, current }) => [key, current]));
    for (const { key, at, call } of calls) {
      const output = [amountOf(contents.get(key))];
      const done = { output, call, return: this.#timestamp++, outcome: "applied" } as const;
      this.history.push({ client: `${client} lists ${key}`, input: { kind: "look", at }, ...done });
    }
  }

  /** Records an atomic snapshot as a read of all accounts, because it must not show part of a transaction (L3, M8). */
  async #sumFromSnapshot(client: string, node: SimNode, stream: Stream): Promise<void> {
    const { watch } = this.#options;
    const call = this.#timestamp++;
    const selection = { node, range: withPrefix("account-"), keys: accounts.length, stream };
    const snapshot = await readSnapshot(this.#options, selection).catch((error: unknown) => void outcomeOf(error));
    if (snapshot === undefined || !accounts.every(snapshot.covers)) return;
    const output = accounts.map((key) => amountOf(snapshot.entries.find((entry) => entry.key === key)?.current));
    const done = { output, call, return: this.#timestamp++, outcome: "applied" } as const;
    this.history.push({ client: `${client} takes a snapshot`, input: { kind: "sum" }, ...done });
    if (accounts.some((key) => watch.witness.transactions.lastChosenOn(key) !== undefined))
      watch.reach("a snapshot of the accounts was taken after a proposal");
  }

  /** Runs an operation through a node, and adds it to the history. Resolves with undefined if it fails. */
  async runAndRecord(
    client: string,
    node: SimNode,
    input: BankInput,
    timeoutMs: number,
    delayMs?: number,
  ): Promise<BankOutput | undefined> {
    const { cluster, trace, watch, time } = this.#options;
    const call = this.#timestamp++;
    this.inFlight++;
    trace.note("call", client, call, () => `#${call} ${node.name} bank: ${JSON.stringify(input)}`);
    const delay = delayMs === undefined ? undefined : () => time.sleep(delayMs);
    const onRevision = (report: RevisionReport) => this.#checkRevision(report);
    const progress = { hasRun: false };
    const result = await cluster
      .call(node, (replica, nowMs) =>
        runBankOperation(replica, input, {
          name: `#${call}`,
          deadline: nowMs + timeoutMs,
          delay,
          onRevision,
          progress,
        }),
      )
      .catch(outcomeOf);
    this.inFlight--;
    trace.note("return", client, call, () => `#${call} bank: ${String(result)}`);
    if (typeof result === "string") {
      // An operation whose function never ran has no effect. Each unknown outcome doubles the checker's search.
      this.history.push({ client, input, call, outcome: progress.hasRun ? result : "not-applied" });
      return undefined;
    }
    this.history.push({ client, input, output: result, call, return: this.#timestamp++, outcome: "applied" });
    if (input.kind === "transfer") watch.reach("a transaction was applied");
    return result;
  }

  #checkRevision(report: RevisionReport): void {
    const { watch } = this.#options;
    const problem = this.#revisions.add(report);
    if (problem !== undefined) watch.reportViolation("a write has one revision and one version", "R15, R23", problem);
    // A revision ends with the write's index in its round. The lock nearly always has index 0, so index 2 is a second
    // write in one group commit.
    if (Number(report.revision?.split(".").at(-1)) >= 2) watch.reach("several transactions shared a group");
  }
}

function randomOperation(stream: Stream): BankInput {
  const from = stream.below(accounts.length);
  const to = (from + 1 + stream.below(accounts.length - 1)) % accounts.length;
  const amount = stream.between(1, 9);
  return stream.pick<BankInput>([
    { kind: "transfer", from, to, amount },
    { kind: "transfer", from, to, amount },
    { kind: "transfer", from, to, amount },
    { kind: "close", from, to },
    { kind: "sum" },
    { kind: "deposit", to, amount },
    { kind: "look", at: from },
  ]);
}

async function runBankOperation(
  replica: Replica,
  input: BankInput,
  { name, deadline, delay, onRevision, progress }: CallOptions,
): Promise<BankOutput> {
  const indexes = accountIndexesOf(input, accounts.length);
  const keys = indexes.map((accountIndex) => accounts[accountIndex] as string);
  const [first = ""] = keys;
  if (input.kind === "look") return [amountOf(await replica.read(first, deadline))];
  if (input.kind === "deposit") {
    const { output } = await replica.change(
      first,
      (current) => {
        progress.hasRun = true;
        const before = amountOf(current);
        return { kind: "write", payload: bytesOf(String(before + input.amount)), output: before };
      },
      deadline,
    );
    return [output];
  }
  const wrote = input.kind === "sum" ? [] : indexes;
  const tags = new Map(keys.map((key) => [key, name]));
  const computeUpdates = (contents: Contents): Resolution<Contents> => {
    progress.hasRun = true;
    const next = balancesAfter(
      accounts.map((key) => amountOf(contents.get(key))),
      input,
    );
    const writes = wrote.map((accountIndex) => {
      const isClosed = input.kind === "close" && accountIndex === input.from;
      return [accounts[accountIndex] as string, isClosed ? undefined : bytesOf(String(next[accountIndex]))] as const;
    });
    return { writes: new Map(writes), tags, output: contents };
  };
  const transform =
    delay === undefined ? computeUpdates : (contents: Contents) => delay().then(() => computeUpdates(contents));
  // Delayed sums are transactions, so that group commits also include read-only transactions.
  const isLockFree = input.kind === "sum" && delay === undefined;
  const contents =
    (isLockFree ? await replica.internal.readWithoutLocks(keys, deadline) : undefined) ??
    (await replica.transact(keys, transform, deadline, {
      onKey: (key, written) => {
        if (wrote.length > 0 && written?.revision !== undefined) onRevision({ key, write: name, ...written });
      },
    }));
  for (const [key, current] of contents) {
    if (current?.tag !== undefined)
      onRevision({ key, write: current.tag, revision: current.revision, version: current.version });
  }
  return keys.map((key) => amountOf(contents.get(key)));
}

function amountOf(current: Current | undefined): number {
  return current === undefined ? 0 : Number(textOf(current.payload));
}

/** The revision and version that were reported to a caller for one write. */
interface RevisionReport {
  readonly key: string;
  /** Identifies the write. It is stored in the value's metadata tag. */
  readonly write: string;
  readonly revision: string | undefined;
  readonly version: number;
}

/**
 * Checks that every caller receives the same revision and version for a write, whether it observed the write within its
 * group commit or later in the register, and that no revision identifies two writes (R15, R23).
 */
class RevisionChecker {
  readonly #byWrite = new Map<string, string>();
  readonly #byRevision = new Map<string, string>();

  /** Records a report, and describes the contradiction if there is one. */
  add({ key, write, revision, version }: RevisionReport): string | undefined {
    const reported = `revision ${revision} and version ${version}`;
    const earlier = this.#byWrite.getOrInsert(`${key} ${write}`, reported);
    if (earlier !== reported) return `write ${write} to ${key} was reported with ${earlier}, and with ${reported}`;
    const other = this.#byRevision.getOrInsert(`${key} ${revision}`, write);
    return other === write ? undefined : `revision ${revision} of ${key} names the writes ${other} and ${write}`;
  }
}
