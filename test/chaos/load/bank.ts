import { type Client, type ConnectOptions, QuorateError, connect } from "@quorate/client";
import type { Random } from "../random.ts";

export interface BankOptions {
  readonly random: Random;
  readonly workers: number;
  /** The URLs of the nodes that are currently serving. */
  readonly endpoints: () => readonly string[];
  readonly credentials?: Pick<ConnectOptions, "tls" | "token" | "discovery">;
}

/** The prefix of the accounts' keys. */
export const bankPrefix = "bank/";

const accounts = Array.from({ length: 10 }, (_, index) => `${bankPrefix}${index}`);
const initialBalance = 1_000;
const total = accounts.length * initialBalance;

/** Describes the violation if the amounts that a reader saw do not add up to the total. */
export function checkBankTotal(amounts: readonly number[], reader: string): string | undefined {
  const found = amounts.reduce((runningTotal, amount) => runningTotal + amount, 0);
  return found === total ? undefined : `the bank has ${found} instead of ${total}, as ${reader} saw: ${amounts.join()}`;
}

const clientMs = 3_000;
const pauseMs = 20;

/**
 * Clients that transfer money between accounts in transactions (R23) and read all accounts. The total must stay
 * constant whatever the outcome of a transaction, known or unknown.
 */
export class Bank {
  /** Counts by operation, outcome and reason. */
  readonly outcomes: Map<string, number> = new Map();
  readonly problems: string[] = [];
  readonly #options: BankOptions;
  readonly #working: Promise<void>[] = [];
  #isStopped = false;

  constructor(options: BankOptions) {
    this.#options = options;
    const openAccounts = this.#openAccounts();
    for (let worker = 0; worker < options.workers; worker++) {
      const random = options.random.fork();
      this.#working.push(openAccounts.then(() => this.#work(random)));
    }
  }

  /** Stops after the transactions in progress. Rejects if a client failed. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#working);
  }

  /** Reads all accounts through one node, retrying until it responds. */
  async audit(endpoint: string): Promise<void> {
    const client = connect({ ...this.#options.credentials, endpoints: [endpoint], timeoutMs: 30_000 });
    try {
      await this.#checkTotal(client, endpoint);
    } finally {
      client.close();
    }
  }

  /** Creates all accounts atomically, so that no reader sees only some. Repeating this does not change the total. */
  async #openAccounts(): Promise<void> {
    const client = connect({ ...this.#options.credentials, endpoints: this.#options.endpoints(), timeoutMs: 30_000 });
    try {
      const openAccounts = () =>
        client.transaction(async (tx) => {
          for (const account of accounts) await tx.put(account, String(initialBalance));
        });
      while (!(await this.#runAndCount("open", openAccounts)));
    } finally {
      client.close();
    }
  }

  async #work(random: Random): Promise<void> {
    while (!this.#isStopped) {
      const client = connect({ ...this.#options.credentials, endpoints: random.shuffled(this.#options.endpoints()) });
      const until = performance.now() + clientMs;
      try {
        while (!this.#isStopped && performance.now() < until) {
          if (random.chance(0.3)) await this.#runAndCount("sum", () => this.#checkTotal(client, "a client"));
          else await this.#runAndCount("transfer", () => transfer(client, random));
          await new Promise((resolve) => setTimeout(resolve, random.below(2 * pauseMs)));
        }
      } finally {
        client.close();
      }
    }
  }

  async #checkTotal(client: Client, by: string): Promise<void> {
    const amounts = await client.transaction((tx) => Promise.all(accounts.map((account) => readBalance(tx, account))));
    const problem = checkBankTotal(amounts, by);
    if (problem !== undefined) this.problems.push(problem);
  }

  /** Runs an operation and counts its outcome. Resolves with whether it was applied. */
  async #runAndCount(operation: string, act: () => Promise<void>): Promise<boolean> {
    const end = await act().then(
      () => "applied",
      (error: unknown) => {
        if (error instanceof QuorateError) return `${error.outcome} ${error.reason}`;
        throw error;
      },
    );
    const outcomeKey = `${operation} ${end}`;
    this.outcomes.set(outcomeKey, (this.outcomes.get(outcomeKey) ?? 0) + 1);
    return end === "applied";
  }
}

type Transaction = Parameters<Parameters<Client["transaction"]>[0]>[0];

async function readBalance(tx: Transaction, account: string): Promise<number> {
  const entry = await tx.get(account);
  return Number(entry === undefined ? Number.NaN : Buffer.from(entry.value).toString());
}

async function transfer(client: Client, random: Random): Promise<void> {
  const [from = "", to = ""] = random.shuffled(accounts);
  const amount = random.between(1, 50);
  await client.transaction(async (tx) => {
    const [left, right] = await Promise.all([readBalance(tx, from), readBalance(tx, to)]);
    await tx.put(from, String(left - amount));
    await tx.put(to, String(right + amount));
  });
}
