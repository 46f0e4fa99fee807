import { QuorateError } from "@quorate/client";
import { Semaphore, backoffMs, sleep, withJitter } from "@quorate/primitives";
import type { Checkpointer } from "./checkpointer.ts";
import type { Follower } from "./follower.ts";
import { type Batch, type Peer, entryCodec, totalBytes } from "./format.ts";
import type { AnyState } from "./local-state.ts";
import { type PeerClient, pollMs } from "./peer-client.ts";
import type { ProposalQueue, Proposal, Proposals } from "./proposals.ts";
import type { Reader } from "./reader.ts";
import type { Storage } from "./storage.ts";
import { RoundTime, timers } from "./timing.ts";
import { type Turns, distantReadMs } from "./turns.ts";
import type { WriterDistance } from "./writer-distance.ts";

/** The shortest timeout of one attempt to write an entry. The next attempt can use another node. */
const attemptMsMin = 1_000;
const retryMs = 10;
/** The time until a busy writer has seen a request for a turn, and has finished its entry. */
const pauseDelayMs = pollMs + 60;

interface SequencerParts<Result> {
  readonly self: Peer;
  readonly timeoutMs: number;
  readonly isUrgent: ((command: Uint8Array) => boolean) | undefined;
  readonly state: AnyState;
  readonly storage: Storage;
  readonly reader: Reader;
  readonly checkpointer: Checkpointer;
  readonly peers: PeerClient;
  readonly follower: Follower;
  readonly proposals: Proposals<Result>;
  readonly turns: Turns;
  readonly writerDistance: WriterDistance;
}

/**
 * Gets proposals into the log. A gateway forwards them to the one that wrote last, and writes them itself if that one
 * fails or is far from a majority. The choice affects only speed: any gateway may try to write the next position at any
 * time. The two queues forward independently, and take turns to write.
 */
export class Sequencer<Result> {
  readonly #parts: SequencerParts<Result>;
  readonly #roundTime = new RoundTime();
  readonly #running = new Set<ProposalQueue<Result>>();
  readonly #writing = new Semaphore(1);
  /** The position at which the writer last returned a proposal without writing it. */
  #declinedAt = -1;
  #takeovers = 0;

  constructor(parts: SequencerParts<Result>) {
    this.#parts = parts;
  }

  get isWriter(): boolean {
    return this.#parts.state.writer?.id === this.#parts.self.id;
  }

  submit(command: Uint8Array): Promise<Result> {
    const queue = this.#queueOf([command]);
    const result = queue.submit(command);
    void this.#run(queue);
    return result;
  }

  async withoutForwarding(task: () => Promise<unknown>): Promise<void> {
    this.#takeovers++;
    await task().finally(() => this.#takeovers--);
  }

  /** Writes another gateway's batch, which is in no entry up to `after`. Resolves with whether it is declined. */
  async accept(batch: Batch, after: number): Promise<boolean> {
    const { state } = this.#parts;
    // The request may have been delayed while its sender wrote the batch itself (E2).
    const entries = state.entriesAfter(after);
    if (entries === undefined) return true;
    if (entries.some(({ batchIds }) => batchIds.includes(batch.id))) return false;
    if (!this.isWriter) return true;
    const queue = this.#queueOf(batch.commands);
    const isDeclined = queue.addForwarded(batch);
    void this.#run(queue);
    return await isDeclined;
  }

  #queueOf(commands: readonly Uint8Array[]): ProposalQueue<Result> {
    const { isUrgent, proposals } = this.#parts;
    return commands.every((command) => isUrgent?.(command) === true) ? proposals.urgent : proposals.ordinary;
  }

  async #run(queue: ProposalQueue<Result>): Promise<void> {
    if (this.#running.has(queue)) return;
    this.#running.add(queue);
    for (let failures = 0; !queue.isEmpty;) {
      // Requests that have already arrived join the batch.
      await new Promise((resolve) => setImmediate(resolve));
      try {
        await this.#step(queue);
        failures = 0;
      } catch (error) {
        if (isTransient(error)) {
          queue.dropForwarded();
          await sleep(timers, withJitter(backoffMs(retryMs, failures++, pollMs), 0.5, Math.random()));
        } else queue.failAll(error);
      }
    }
    this.#running.delete(queue);
    if (this.#running.size === 0) this.#parts.turns.reset();
  }

  async #step(queue: ProposalQueue<Result>): Promise<void> {
    const { proposals, checkpointer, turns } = this.#parts;
    if (!this.isWriter) queue.dropForwarded();
    if (queue.isEmpty) return;
    const writer = this.#remoteWriter;
    if (writer !== undefined) return await this.#forward(writer, queue.own() as Proposal);
    const mustWait = queue === proposals.urgent ? !checkpointer.hasRoom : checkpointer.isBehind;
    if (mustWait) turns.withdraw();
    await (mustWait ? checkpointer.step() : this.#writing.run(() => this.#takeTurn(queue)));
  }

  /** The gateway to forward to, if any. */
  get #remoteWriter(): Peer | undefined {
    const { writer, position } = this.#parts.state;
    if (writer === undefined || this.isWriter || this.#takeovers > 0 || position === this.#declinedAt) return undefined;
    const { peers, writerDistance } = this.#parts;
    return peers.isReachable(writer) && !writerDistance.isDistant(writer) ? writer : undefined;
  }

  async #takeTurn(queue: ProposalQueue<Result>): Promise<void> {
    const { proposals, checkpointer, storage, turns, timeoutMs } = this.#parts;
    // The turn of the other queue, or of another gateway, may have changed any of these.
    const mayWrite = (): boolean => !queue.isEmpty && this.#remoteWriter === undefined && checkpointer.hasRoom;
    if (mayWrite()) await turns.giveWay(this.isWriter, this.#roundTime.boundMs(retryMs, timeoutMs / 3));
    if (!mayWrite()) return;
    const ordinary = checkpointer.isBehind ? [] : proposals.ordinary.nextEntry();
    // Urgent batches always come first, so that a renewal precedes an expiry. Only small batches may join their turn.
    const isShared = totalBytes(ordinary.flatMap(({ commands }) => commands)) <= storage.sizes.chunkBytes;
    const batches = [...proposals.urgent.nextEntry(), ...(isShared || queue === proposals.ordinary ? ordinary : [])];
    if (batches.length > 0) await this.#write(batches);
  }

  async #forward(writer: Peer, proposal: Proposal): Promise<void> {
    const { state, proposals, follower, reader, checkpointer, storage, turns } = this.#parts;
    const { position } = state;
    turns.withdraw();
    proposal.attemptsInDoubt++;
    const isBulk = checkpointer.isBehind || totalBytes(proposal.commands) > storage.sizes.chunkBytes;
    const response = await follower.forward(writer, {
      batch: proposal,
      mayQueue: isBulk && this.#queueOf(proposal.commands) === proposals.ordinary,
      isPending: () => proposals.isOwn(proposal.id),
    });
    if (response?.isDeclined === true) proposal.attemptsInDoubt--;
    if (!proposals.isOwn(proposal.id)) return turns.reset();
    if (response === undefined) return;
    this.#declinedAt = position;
    await reader.sync();
  }

  async #write(batches: readonly Proposal[]): Promise<void> {
    const { self, state, storage, reader, turns, timeoutMs } = this.#parts;
    const position = state.position + 1;
    const { checkpointPosition, digest: previousDigest } = state;
    const entry = entryCodec.encode({ writer: self, checkpointPosition, batches, previousDigest });
    for (const batch of batches) batch.attemptsInDoubt++;
    const noteFailure = (): void => batches.forEach((batch) => batch.attemptsInDoubt--);
    const writing = storage.writeEntry(position, entry, this.#roundTime.boundMs(attemptMsMin, timeoutMs));
    const stored = await this.#roundTime.measure(writing).catch((error: unknown) => {
      if (error instanceof QuorateError && error.outcome === "not-applied") noteFailure();
      throw error;
    });
    if (stored !== entry) noteFailure();
    if (stored === "trimmed") {
      // The others must not wait while this gateway loads a checkpoint.
      turns.withdraw();
      await reader.sync();
      await turns.recordLoss();
      return;
    }
    state.apply(position, stored);
    if (this.isWriter) return turns.reset();
    await this.#catchUpAfterLoss();
  }

  /** Losing another position would use up a turn, and so would an unnecessary round trip of a distant gateway. */
  async #catchUpAfterLoss(): Promise<void> {
    const [{ reader, turns }, startedAt] = [this.#parts, timers.now()];
    const requesting = turns.recordLoss().then((isNew) => (isNew ? timers.now() - startedAt : undefined));
    const [, requestMs] = await Promise.all([reader.sync(), requesting]);
    if (requestMs === undefined) return turns.isRequestDue ? await this.#catchUpAfterLoss() : undefined;
    // Only a read that reaches the registers during the pause finds the end. A near gateway can afford to lose again.
    const elapsedMs = timers.now() - startedAt;
    if (elapsedMs - requestMs >= pauseDelayMs) return;
    if (requestMs >= distantReadMs) await sleep(timers, Math.max(0, pauseDelayMs - elapsedMs));
    await reader.sync();
  }
}

function isTransient(error: unknown): boolean {
  if (!(error instanceof QuorateError) || error.reason === "NOSPACE") return false;
  return error.retryable || error.outcome !== "not-applied";
}
