import type { Entry, Transaction } from "@quorate/client";
import type { Stream } from "@quorate/simulator/services";
import { type ClientProcess, type Context, classifyFailure } from "../context.ts";
import { sleep } from "../globals.ts";

const prefix = "bank/";
/** This key sorts before the accounts, so it holds the commit record of every transaction that writes it. */
const auditKey = "audit";
const total = 100;

/** The share of the seeds with a watcher that also run this workload. */
const share = 0.4;

type Accounts = ReadonlyMap<string, Pick<Entry, "value">>;

/** Moves money between accounts, and checks that `follow` and snapshots always show the same total (R32). */
export class FollowedBankWorkload {
  /** The number of concurrent transfer loops; 0 if the seed does not run this workload. */
  readonly tellers: number;
  readonly #context: Context;
  readonly #stream: Stream;
  readonly #accounts: readonly string[];
  readonly #stop = new AbortController();
  #isOpen = false;
  #followed: Accounts = new Map();

  constructor(context: Context) {
    const stream = context.simulation.stream.fork("followed bank workload");
    this.#context = context;
    this.#stream = stream;
    this.tellers = context.plan.watchers > 0 && stream.chance(share) ? stream.between(2, 5) : 0;
    this.#accounts = Array.from({ length: stream.pick([3, 6, 12]) }, (_, index) => `${prefix}${index}`);
  }

  /** Transfers money until the workload ends. An empty account is deleted. */
  async runTransfers(process: ClientProcess): Promise<void> {
    const stream = this.#stream;
    while (!this.#context.isOver()) {
      const shuffled = stream.shuffled(this.#accounts);
      // A transfer from an empty account writes nothing.
      const from = (shuffled.find((key) => this.#followed.has(key)) ?? shuffled.at(0)) as string;
      const to = shuffled.findLast((key) => key !== from) as string;
      const kind = this.#isOpen ? stream.pick(["half", "half", "all", "audited", "rewrite"] as const) : "audited";
      const { client } = process;
      try {
        // A single-key write hides the revision that a transaction wrote.
        if (kind === "rewrite") await client.transaction((tx) => rewrite(tx, from));
        else await client.transaction((tx) => this.#transfer(tx, { from, to, kind }));
        this.#isOpen = true;
        this.#context.count("bank transaction");
      } catch (error) {
        classifyFailure(this.#context, error);
      }
      await sleep(stream.between(1, 10));
    }
  }

  /** Follows the bank until {@link stop} is called, and starts again whenever the map is closed. */
  async followAccounts(process: ClientProcess): Promise<void> {
    const { signal } = this.#stop;
    while (!signal.aborted) {
      await sleep(this.#stream.between(20, 400));
      const bank = process.client.follow({ prefix }, { signal });
      this.#followed = bank;
      bank.on("change", () => this.#checkTotal("follow", bank));
      const error = await bank.closed;
      if (error !== undefined) classifyFailure(this.#context, error);
    }
  }

  /** Takes snapshots of the bank until the workload ends. */
  async auditSnapshots(process: ClientProcess): Promise<void> {
    while (!this.#context.isOver()) {
      await sleep(this.#stream.between(20, 200));
      await this.#snapshot(process).then(
        (accounts) => this.#checkTotal("snapshot", accounts),
        (error: unknown) => classifyFailure(this.#context, error),
      );
    }
  }

  /** Describes how the followed map differs from the stored accounts, or returns undefined if it does not. */
  async describeDifference(process: ClientProcess): Promise<string | undefined> {
    const [stored, followed] = [formatAccounts(await this.#snapshot(process)), formatAccounts(this.#followed)];
    return stored === followed ? undefined : `the accounts are ${stored}, but follow shows ${followed}`;
  }

  stop(): void {
    this.#stop.abort();
  }

  async #snapshot({ client }: ClientProcess): Promise<Accounts> {
    const accounts = new Map<string, Entry>();
    for await (const entry of client.list({ prefix })) accounts.set(entry.key, entry);
    return accounts;
  }

  async #transfer(tx: Transaction, { from, to, kind }: { from: string; to: string; kind: string }): Promise<void> {
    const [audit, source, target] = await Promise.all([
      kind === "audited" ? tx.get(auditKey) : undefined,
      tx.get(from),
      tx.get(to),
    ]);
    // The first audited transaction opens the bank.
    const balance = kind === "audited" && audit === undefined ? total : amountOf(source);
    if (balance === 0) return;
    const amount = kind === "all" ? balance : Math.ceil(balance / 2);
    if (kind === "audited") await tx.put(auditKey, `${from} ${to}`);
    if (amount === balance) await tx.delete(from);
    else await tx.put(from, String(balance - amount));
    await tx.put(to, String(amountOf(target) + amount));
  }

  #checkTotal(reader: "follow" | "snapshot", accounts: Accounts): void {
    const { report, count } = this.#context;
    count(`bank total by ${reader}`);
    const sum = [...accounts.values()].reduce((all, entry) => all + amountOf(entry), 0);
    if (sum === total || (reader === "snapshot" && accounts.size === 0)) return;
    const detail = `${reader} shows a total of ${sum} instead of ${total}: ${formatAccounts(accounts)}`;
    report("readers see whole transactions", reader === "follow" ? "R32" : "R21", detail);
  }
}

async function rewrite(tx: Transaction, key: string): Promise<void> {
  const entry = await tx.get(key);
  if (entry !== undefined) await tx.put(key, entry.value);
}

function amountOf(entry: Pick<Entry, "value"> | undefined): number {
  return entry === undefined ? 0 : Number(new TextDecoder().decode(entry.value));
}

function formatAccounts(accounts: Accounts): string {
  return [...accounts]
    .map(([key, entry]) => `${key}=${amountOf(entry)}`)
    .toSorted()
    .join(" ");
}
