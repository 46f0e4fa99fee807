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
import { PageSender, type Sent } from "./page-sender.ts";
import { type Page, perPage, perWrite, toPages } from "./pages.ts";
import { type ImportFlags, type Plan, RejectedRecord, validateInput } from "./validate.ts";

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
  /** Whether most keys of the last page existed. A read is then cheaper than a refused write, which rewrites the value. */
  #readsFirst = false;
  #sender: PageSender | undefined;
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
        await using sender = new PageSender(this.#session, ifExists !== "overwrite", this.#interruption);
        this.#sender = sender;
        await this.#runPass("imported", plan, (page, count) => this.#storePage(sender, page, plan, count));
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

  async #storePage(sender: PageSender, page: Page, { mayRead }: Plan, count: Count): Promise<void> {
    let [writes, written] = [page.writes, 0];
    if (this.#readsFirst) writes = await this.#keepAbsent(writes, count, (write) => this.#predictResult(write));
    while (writes.length > 0) {
      const refused = new Map<Write, Sent>();
      await sender.send(writes, (write, result) => {
        if (result !== "written") return void refused.set(write, result);
        written++;
        count(result);
      });
      // A key that was deleted or has expired since is sent again.
      writes = await this.#keepAbsent([...refused.keys()], count, async (write) => {
        if (mayRead && refused.get(write) === "found" && (await this.#hasValue(write))) return "applied";
        return this.#flags.ifExists === "skip" ? "skippedExisting" : await this.#predictResult(write);
      });
    }
    this.#readsFirst = mayRead && written < page.writes.length / 2;
  }

  /** Counts the writes whose keys exist, and returns the others. `applied` is a key that an earlier attempt has written. */
  async #keepAbsent(
    writes: readonly Write[],
    count: Count,
    predict: (write: Write) => Promise<keyof Counts | "applied">,
  ): Promise<readonly Write[]> {
    const absent: Write[] = [];
    await forEachConcurrently(writes, perWrite, async (write) => {
      const result = await predict(write);
      if (result === "written") absent.push(write);
      else count(result === "applied" ? "written" : result);
    });
    return absent;
  }

  async #hasValue({ key, value }: Write): Promise<boolean> {
    const { client, timeoutMs } = this.#session;
    const existing = await client.get(key, { timeoutMs });
    return existing !== undefined && value.equals(existing.value);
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
    const count = (): void => line.show(++done, plan.total);
    const compare = (page: Page): Promise<void> => this.#comparePage(page, count);
    await forEachConcurrently(toPages(plan.writes()), perPage, compare).finally(() => line.finish());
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

  /** Adds the position in the input, and what has been written, to an error. */
  #toCommandError(error: unknown): unknown {
    const { written } = this.#counts;
    const uncertain = this.#sender?.uncertain ?? 0;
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
