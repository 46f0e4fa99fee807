import type { Client, Transaction } from "@quorate/client";
import type { Random } from "../random.ts";
import { withClient } from "../../cluster/support/cluster-fixture.ts";
import { type ClientOptions, ClientLoops, countOutcome } from "./clients.ts";

type BankOptions = ClientOptions & { readonly workers: number };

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

const pauseMs = 20;

/**
 * Clients that transfer money between accounts in transactions (R23) and read all accounts. The total must stay
 * constant whatever the outcome of a transaction, known or unknown.
 */
export class Bank extends ClientLoops {
  /** Counts by operation, outcome and reason. */
  readonly outcomes: Map<string, number> = new Map();
  readonly problems: string[] = [];

  constructor(options: BankOptions) {
    super(options);
    const open = this.#openAccounts();
    for (let worker = 0; worker < options.workers; worker++) {
      this.repeat(pauseMs, async (client, random) => {
        await open;
        if (random.chance(0.3)) await countOutcome(this.outcomes, "sum", this.#checkTotal(client, "a client"));
        else await countOutcome(this.outcomes, "transfer", transfer(client, random));
      });
    }
  }

  /** Reads all accounts through one node, retrying until it responds. */
  async audit(endpoint: string): Promise<void> {
    const options = { ...this.options.credentials, endpoints: [endpoint], timeoutMs: 30_000 };
    await withClient(options, (client) => this.#checkTotal(client, endpoint));
  }

  /** Creates all accounts atomically, so that no reader sees only some. Repeating this does not change the total. */
  async #openAccounts(): Promise<void> {
    const { credentials, endpoints } = this.options;
    const putAll = async (tx: Transaction): Promise<void> => {
      for (const account of accounts) await tx.put(account, String(initialBalance));
    };
    await withClient({ ...credentials, endpoints: endpoints(), timeoutMs: 30_000 }, async (client) => {
      while (!(await countOutcome(this.outcomes, "open", client.transaction(putAll))));
    });
  }

  async #checkTotal(client: Client, by: string): Promise<void> {
    const amounts = await client.transaction((tx) => Promise.all(accounts.map((account) => readBalance(tx, account))));
    const problem = checkBankTotal(amounts, by);
    if (problem !== undefined) this.problems.push(problem);
  }
}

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
