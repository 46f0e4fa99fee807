import { randomUUID } from "node:crypto";
import type { CallOptions, OnceOptions } from "@quorate/client";
import { ExitCode } from "../../../base/exit-code.ts";
import type { Session } from "../../command.ts";
import { isQuorateError } from "../../../diagnostics/client-errors.ts";
import { CommandError, InvalidInput } from "../../failure.ts";
import { createCountLine } from "../../progress.ts";
import { forEachConcurrently } from "./concurrently.ts";
import type { Format } from "./formats.ts";
import { type Input, openInput } from "./input.ts";
import { BadRecord, describePosition } from "./json-records.ts";
import { type Excluded, type Write, quoteKey } from "./mapping.ts";
import { type Page, toPages } from "./pages.ts";
import { type ImportFlags, type Plan, RejectedRecord, validateInput } from "./validate.ts";

const perWrite = { tasksMax: 256, bytesOf: ({ value }: Write) => value.length };
/** A write counts with the memory of a request, so that six full pages are in flight. */
const perPage = { ...perWrite, bytesOf: ({ bytes, writes }: Page) => bytes + 11 * 1024 * writes.length };
const existingKeyAdvice = "pass --if-exists overwrite or --if-exists skip";

/** The number of entries with each result. In a dry run, `written` counts those that would be written. */
export type Counts = Record<"written" | "unchanged" | "skippedExisting" | Excluded["kind"], number>;

type Count = (result: keyof Counts) => void;

export interface ImportResult extends Counts {
  readonly format: Format | null;
  readonly dryRun: boolean;
}

/** Validates all of the input, then writes it. */
export async function importFile(session: Session, file: string, flags: ImportFlags): Promise<ImportResult> {
  const input = await openInput(file, session.shell.stdin);
  try {
    return await new Importer(session, input, flags).run();
  } finally {
    await input.close();
  }
}

class Importer {
  readonly #session: Session;
  readonly #input: Input;
  readonly #flags: ImportFlags;
  readonly #counts: Counts = {
    written: 0,
    unchanged: 0,
    skippedExisting: 0,
    skippedExpired: 0,
    skippedInvalid: 0,
    skippedLeased: 0,
    outsidePrefix: 0,
  };
  /** The number of writes that were sent and may or may not have been applied. */
  #uncertain = 0;
  #interruption: AbortSignal | undefined;

  constructor(session: Session, input: Input, flags: ImportFlags) {
    this.#session = session;
    this.#input = input;
    this.#flags = flags;
  }

  async run(): Promise<ImportResult> {
    const { client, shell } = this.#session;
    const { ifExists, prefix, dryRun = false } = this.#flags;
    try {
      const line = createCountLine(shell, "validated", "keys");
      const plan = await validateInput(client, this.#input, this.#flags, line.show).finally(() => line.finish());
      const range = prefix ? ` with prefix ${quoteKey(prefix)}` : "";
      if (plan.total === 0) shell.stderr.write(`warning: ${this.#input.name} has no keys to import${range}\n`);
      if (dryRun) await this.#runPass("compared", plan, (page, count) => this.#comparePage(page, count));
      else if (ifExists === "fail" && (await this.#mayConflict(plan))) await this.#checkConflicts(plan);
      if (!dryRun) {
        // Until here nothing has changed, so a signal may simply end the process.
        this.#interruption = shell.interruption();
        await this.#runPass("imported", plan, (page, count) => this.#storePage(page, plan, count));
      }
      return { format: plan.format ?? null, dryRun, ...this.#counts };
    } catch (error) {
      throw this.#toCommandError(error);
    }
  }

  /** Runs a task for each page of writes, with progress, and counts the results. */
  async #runPass(label: string, plan: Plan, task: (page: Page, count: Count) => Promise<void>): Promise<void> {
    const { shell } = this.#session;
    const line = createCountLine(shell, label, "keys");
    let done = 0;
    const writes = plan.writes((excluded) => {
      this.#counts[excluded.kind]++;
      if (excluded.kind !== "skippedInvalid") return;
      line.finish();
      shell.stderr.write(`warning: skipped ${describePosition(excluded.position)}: ${excluded.problem}\n`);
    });
    const count: Count = (result) => {
      this.#counts[result]++;
      line.show(++done, plan.total);
    };
    await forEachConcurrently(toPages(writes), perPage, (page) => task(page, count)).finally(() => line.finish());
  }

  #comparePage({ writes }: Page, count: Count): Promise<void> {
    return forEachConcurrently(writes, perWrite, async (write) => count(await this.#compareWithStored(write)));
  }

  /** Writes a page in one round. If that is refused, as it is if one key exists, each write gets its own result. */
  async #storePage({ writes }: Page, { mayRead }: Plan, count: Count): Promise<void> {
    const { client } = this.#session;
    const compare =
      this.#flags.ifExists === "overwrite" ? [] : writes.map(({ key }) => ({ key, absent: true }) as const);
    const puts = writes.map(({ key, value, ttlMs }) => ({ put: { key, value, ttlMs } }));
    let hasExistingKey = false;
    if (writes.length > 1 && (mayRead || compare.length === 0)) {
      try {
        // oxlint-disable-next-line unicorn/no-thenable -- `then` is a field of the transaction document.
        const { succeeded } = await this.#writeOnce(writes.length, (once) => client.txn({ compare, then: puts }, once));
        if (succeeded) return writes.forEach(() => count("written"));
        hasExistingKey = true;
      } catch (error) {
        if (!isQuorateError(error) || error.outcome !== "not-applied" || this.#interruption?.aborted) throw error;
      }
    }
    await forEachConcurrently(writes, perWrite, async (write) => {
      // A read is cheaper than a refused write, which leaves an idempotency record.
      const result = hasExistingKey ? await this.#predictResult(write) : "written";
      count(result === "written" ? await this.#store(write) : result);
    });
  }

  /**
   * Sends a write of this many keys with an idempotency key. The client may then retry it, and a stalled node cannot
   * apply its copy afterwards. If the outcome still is unknown, the import ends (R81).
   */
  async #writeOnce<Result>(
    keys: number,
    send: (options: CallOptions & OnceOptions) => Promise<Result>,
  ): Promise<Result> {
    try {
      return await send({
        idempotencyKey: randomUUID(),
        timeoutMs: this.#session.timeoutMs,
        signal: this.#interruption,
      });
    } catch (error) {
      if (isQuorateError(error) && error.outcome === "unknown") this.#uncertain += keys;
      throw error;
    }
  }

  async #mayConflict({ total, commonPrefix }: Plan): Promise<boolean> {
    if (total === 0) return false;
    return (
      (await this.#session.client.listKeys({ prefix: commonPrefix, limit: 1, snapshot: false }).next()).done !== true
    );
  }

  async #checkConflicts(plan: Plan): Promise<void> {
    const line = createCountLine(this.#session.shell, "compared", "keys");
    let done = 0;
    await forEachConcurrently(plan.writes(), perWrite, async (write) => {
      await this.#compareWithStored(write);
      line.show(++done, plan.total);
    }).finally(() => line.finish());
  }

  /** Predicts the result of a write, and rejects a key that has the same value, but a TTL on only one side. */
  async #compareWithStored(write: Write): Promise<keyof Counts> {
    const result = await this.#predictResult(write);
    const hasTtl = result === "unchanged" ? await this.#hasTtl(write.key) : undefined;
    if (hasTtl === undefined || hasTtl === (write.ttlMs !== undefined)) return result;
    const message = `key ${quoteKey(write.key)} already exists and will ${hasTtl ? "" : "not "}expire, unlike in the input`;
    throw new RejectedRecord("KEY_EXISTS", write.position, message, existingKeyAdvice);
  }

  /** Returns undefined if the key no longer exists. */
  async #hasTtl(key: string): Promise<boolean | undefined> {
    const { client, timeoutMs } = this.#session;
    for await (const entry of client.list({ prefix: key, limit: 1, snapshot: false, withTtl: true, timeoutMs })) {
      if (entry.key === key) return entry.ttlMs !== undefined;
    }
    return undefined;
  }

  /** Predicts the result of a write. */
  async #predictResult(write: Write): Promise<keyof Counts> {
    const { client, timeoutMs } = this.#session;
    const { ifExists } = this.#flags;
    const existing = ifExists === "overwrite" ? undefined : await client.get(write.key, { timeoutMs });
    if (existing === undefined) return "written";
    if (ifExists === "skip") return "skippedExisting";
    if (write.value.equals(existing.value)) return "unchanged";
    const message = `key ${quoteKey(write.key)} already exists with a different value`;
    throw new RejectedRecord("KEY_EXISTS", write.position, message, existingKeyAdvice);
  }

  async #store(write: Write): Promise<keyof Counts> {
    const { client } = this.#session;
    // With an explicit expiry, the condition needs no read permission.
    const { key, value, ttlMs = Number.POSITIVE_INFINITY } = write;
    const { ifExists } = this.#flags;
    for (;;) {
      try {
        await this.#writeOnce(1, (once) =>
          client.put(key, value, { ifAbsent: ifExists !== "overwrite", ttlMs, ...once }),
        );
        return "written";
      } catch (error) {
        if (!isQuorateError(error) || error.reason !== "KEY_EXISTS") throw error;
      }
      const result = ifExists === "skip" ? "skippedExisting" : await this.#predictResult(write);
      // If the result is "written", the key was deleted or expired since the put, so try again.
      if (result !== "written") return result;
    }
  }

  /** Adds the position in the input, and what has been written, to an error. */
  #toCommandError(error: unknown): unknown {
    const { written } = this.#counts;
    const uncertain = this.#uncertain;
    const isPartial = this.#flags.dryRun !== true && written + uncertain > 0;
    const progress = isPartial
      ? `keys written: ${written}${uncertain > 0 ? `, and possibly ${uncertain} more` : ""}`
      : "nothing was written";
    const partial = {
      exitCode: ExitCode.outcomeUnknown,
      outcome: "unknown",
      metadata: { written: String(written), uncertain: String(uncertain) },
    };
    const createError = (reason: string, exitCode: ExitCode, message: string, next: string): CommandError =>
      new CommandError(`${message}; ${progress}`, { reason, exitCode, next, ...(isPartial && partial) });
    const resume = "run the same command again to finish the import";
    if (error instanceof BadRecord) {
      const reason = error instanceof RejectedRecord ? error.reason : "INVALID_ARGUMENT";
      const exitCode = reason === "KEY_EXISTS" ? ExitCode.preconditionFailed : ExitCode.invalidInput;
      const message = `${this.#input.name}, ${describePosition(error.position)}: ${error.message}`;
      return createError(reason, exitCode, message, error.next);
    }
    if (this.#interruption?.aborted === true) return createError("INTERRUPTED", ExitCode.error, "interrupted", resume);
    if (error instanceof InvalidInput) {
      return createError("INVALID_ARGUMENT", ExitCode.invalidInput, error.message, error.details.next);
    }
    if (!isPartial || !isQuorateError(error)) return error;
    return createError(
      error.reason,
      ExitCode.outcomeUnknown,
      `a request failed (${error.message})`,
      `fix the cause, then ${resume}`,
    );
  }
}
