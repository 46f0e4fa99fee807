import { LogError } from "./api.ts";
import { type Batch, batchCommandsMax, totalBytes } from "./format.ts";
import { toLogError } from "./storage.ts";
import { timers } from "./timing.ts";

const queuedCommandsMax = 65_536;
const defaultQueuedBytes = 256 * 2 ** 20;
/** Commands up to this size have their own limit, so that large puts cannot keep out deletions and compactions. */
const smallCommandBytes = 1_024;
const forwardedBatchesMax = 256;

/** A batch that is in none of the applied entries (E2). */
export interface Proposal extends Batch {
  /** The attempts to write it that have not certainly failed. */
  attemptsInDoubt: number;
}

interface Submission<Result> {
  readonly command: Uint8Array;
  readonly submittedAt: number;
  readonly resolve: (result: Result) => void;
  readonly reject: (error: LogError) => void;
  readonly cancelTimer: () => void;
}

interface OwnProposal<Result> extends Proposal {
  readonly submissions: readonly Submission<Result>[];
}

interface ForwardedProposal extends Proposal {
  readonly bytes: number;
  readonly finish: (isDeclined: boolean) => void;
}

/** The commands of one priority that wait for a log entry: this gateway's, and batches that others have forwarded. */
export class ProposalQueue<Result> {
  failedCommands = 0;
  readonly #idPrefix: string;
  readonly #timeoutMs: number;
  readonly #entryBytes: number;
  readonly #bytesMax: number;
  /** This gateway's unanswered commands in order, with the proposal of those that have one. */
  readonly #submissions = new Map<Submission<Result>, Proposal | undefined>();
  readonly #forwarded = new Map<string, ForwardedProposal>();
  #own: OwnProposal<Result> | undefined;
  #bytes = 0;
  #smallBytes = 0;
  #batches = 0;

  constructor(idPrefix: string, timeoutMs: number, entryBytes: number, bytesMax: number = defaultQueuedBytes) {
    this.#bytesMax = bytesMax;
    this.#idPrefix = idPrefix;
    this.#timeoutMs = timeoutMs;
    this.#entryBytes = entryBytes;
  }

  get queuedCommands(): number {
    return this.#submissions.size;
  }

  get isEmpty(): boolean {
    return this.#submissions.size === 0 && this.#forwarded.size === 0;
  }

  submit(command: Uint8Array): Promise<Result> {
    return new Promise((resolve, reject) => {
      const isSmall = command.length <= smallCommandBytes;
      const lacksMemory = (isSmall ? this.#smallBytes : this.#bytes) >= this.#bytesMax;
      if (this.#submissions.size >= queuedCommandsMax || lacksMemory) {
        this.failedCommands++;
        throw new LogError("overloaded", "not-applied", "too many writes are waiting for the log");
      }
      const cancelTimer = timers.after(this.#timeoutMs, () => this.#expire(submission));
      const submission = { command, submittedAt: timers.now(), resolve, reject, cancelTimer };
      this.#submissions.set(submission, undefined);
      this.#bytes += command.length;
      if (isSmall) this.#smallBytes += command.length;
    });
  }

  /** Resolves when the batch is applied or dropped: with true if this gateway has certainly not written it. */
  addForwarded(batch: Batch): Promise<boolean> {
    if (this.#forwarded.has(batch.id)) return Promise.resolve(false);
    const queuedBytes = [...this.#forwarded.values()].reduce((sum, { bytes }) => sum + bytes, 0);
    if (this.#forwarded.size >= forwardedBatchesMax || queuedBytes >= this.#bytesMax) return Promise.resolve(true);
    const bytes = totalBytes(batch.commands);
    return new Promise((finish) => this.#forwarded.set(batch.id, { ...batch, bytes, attemptsInDoubt: 0, finish }));
  }

  hasForwarded(batchId: string): boolean {
    return this.#forwarded.has(batchId);
  }

  /** Returns this gateway's proposal. It has one at a time, and later commands form the next. */
  own(): Proposal | undefined {
    if (this.#own !== undefined || this.#submissions.size === 0) return this.#own;
    const submissions = this.#takeFitting(this.#candidates(), ({ command }) => command.length);
    const commands = submissions.map(({ command }) => command);
    this.#own = { id: `${this.#idPrefix}${++this.#batches}`, commands, submissions, attemptsInDoubt: 0 };
    for (const submission of submissions) this.#submissions.set(submission, this.#own);
    return this.#own;
  }

  /** Returns the proposals for the next entry. Own and forwarded ones each have a share, so neither can starve. */
  nextEntry(): readonly Proposal[] {
    const own = this.own();
    const forwarded = this.#takeFitting(this.#forwarded.values(), ({ bytes }) => bytes);
    return own === undefined ? forwarded : [...forwarded, own];
  }

  isOwn(batchId: string): boolean {
    return this.#own?.id === batchId;
  }

  complete(batchId: string, results: readonly Result[]): void {
    this.#forwarded.get(batchId)?.finish(false);
    this.#forwarded.delete(batchId);
    if (this.#own?.id !== batchId) return;
    for (const [index, submission] of this.#own.submissions.entries()) {
      this.#remove(submission);
      submission.resolve(results[index] as Result);
    }
    this.#own = undefined;
  }

  /** Returns the forwarded batches to their senders. */
  dropForwarded(): void {
    for (const { finish, attemptsInDoubt } of this.#forwarded.values()) finish(attemptsInDoubt === 0);
    this.#forwarded.clear();
  }

  /** Drops the proposals that may be in entries that this gateway has skipped (E2). */
  dropInDoubt(): void {
    this.dropForwarded();
    if (this.#own === undefined || this.#own.attemptsInDoubt === 0) return;
    const error = new LogError("timeout", "unknown", "the log was trimmed before the write could be confirmed");
    for (const submission of this.#own.submissions) this.#fail(submission, error);
    this.#own = undefined;
  }

  failAll(error: unknown): void {
    this.dropForwarded();
    for (const submission of this.#submissions.keys()) this.#fail(submission, error);
    this.#own = undefined;
  }

  /**
   * Behind a backlog, the oldest commands would be written just as they time out, and no caller would get a result.
   * Those that have half of their time left therefore go first.
   */
  #candidates(): Iterable<Submission<Result>> {
    if (this.#bytes <= this.#entryBytes) return this.#submissions.keys();
    const [all, since] = [[...this.#submissions.keys()], timers.now() - this.#timeoutMs / 2];
    const first = all.findIndex(({ submittedAt }) => submittedAt >= since);
    return first <= 0 ? all : [...all.slice(first), ...all.slice(0, first)];
  }

  #expire(submission: Submission<Result>): void {
    // A proposal that was never written is formed again without the command. Any other stays whole while a caller waits.
    if (this.#own?.attemptsInDoubt === 0) this.#own = undefined;
    this.#fail(submission, new LogError("timeout", "unknown", `the write timed out after ${this.#timeoutMs}ms`));
    if (this.#own?.submissions.findLast((other) => this.#submissions.has(other)) === undefined) this.#own = undefined;
  }

  #fail(submission: Submission<Result>, error: unknown): void {
    const attemptsInDoubt = this.#submissions.get(submission)?.attemptsInDoubt ?? 0;
    if (this.#submissions.has(submission)) this.failedCommands++;
    this.#remove(submission);
    submission.reject(toLogError(error, attemptsInDoubt === 0 ? "not-applied" : "unknown"));
  }

  #remove(submission: Submission<Result>): void {
    submission.cancelTimer();
    if (!this.#submissions.delete(submission)) return;
    const { length } = submission.command;
    this.#bytes -= length;
    if (length <= smallCommandBytes) this.#smallBytes -= length;
  }

  /** Takes at least one item. */
  #takeFitting<Item>(items: Iterable<Item>, sizeOf: (item: Item) => number): Item[] {
    const taken: Item[] = [];
    let bytes = 0;
    for (const item of items) {
      bytes += sizeOf(item);
      if (taken.length > 0 && (bytes > this.#entryBytes / 2 || taken.length === batchCommandsMax)) break;
      taken.push(item);
    }
    return taken;
  }
}

/** Urgent and ordinary commands have separate queues, limits and batches, so a backlog of one never delays the other. */
export class Proposals<Result> {
  readonly urgent: ProposalQueue<Result>;
  readonly ordinary: ProposalQueue<Result>;
  readonly #queues: readonly ProposalQueue<Result>[];

  constructor(gatewayId: string, timeoutMs: number, entryBytes: number, queuedBytes?: number) {
    this.urgent = new ProposalQueue(`${gatewayId}u`, timeoutMs, entryBytes, queuedBytes);
    this.ordinary = new ProposalQueue(gatewayId, timeoutMs, entryBytes, queuedBytes);
    this.#queues = [this.urgent, this.ordinary];
  }

  get queuedCommands(): number {
    return this.urgent.queuedCommands + this.ordinary.queuedCommands;
  }

  isOwn(batchId: string): boolean {
    return this.#queues.some((queue) => queue.isOwn(batchId));
  }

  hasForwarded(batchId: string): boolean {
    return this.#queues.some((queue) => queue.hasForwarded(batchId));
  }

  complete(batchId: string, results: readonly Result[]): void {
    for (const queue of this.#queues) queue.complete(batchId, results);
  }

  dropInDoubt(): void {
    for (const queue of this.#queues) queue.dropInDoubt();
  }

  failAll(error: unknown): void {
    for (const queue of this.#queues) queue.failAll(error);
  }
}
