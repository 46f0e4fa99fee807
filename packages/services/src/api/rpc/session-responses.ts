import {
  type SessionFailure,
  type SessionResult,
  WireWriter,
  writeDraining,
  writeHeader,
  writeOwnerUrl,
  writeResponse,
} from "@quorate/protos/codecs";
import { type Unsent, sliceBytes } from "../../store/admission/responses.ts";
import type { Services } from "../../assembly/services.ts";
import { ServiceError, toSessionFailure } from "../../store/base/error.ts";
import { resultSizeOf } from "../../store/txn/txn.ts";
import { type Stream, countUnsent } from "../operation.ts";
import { headerIfReady } from "./header.ts";

/** A message is sent once it reaches this size, so it exceeds it by at most one large result. */
const messageBytesMax = 1024 * 1024;

/**
 * Beyond this many unread bytes, or the node's limit if that is higher, a large result is replaced by an error. The gate
 * prevents that unless it could not know the size.
 */
const unreadBytesMin = 8 * 1024 * 1024;
const largeBytes = 1024;
const noBytes = Buffer.alloc(0);
/** Small, because every idle session keeps its chunk. */
const chunkBytes = 8 * 1024;

/** Batches the results of one event loop tick into one message, and counts the bytes that the client has not read. */
export class SessionResponses {
  readonly #services: Services;
  readonly #stream: Stream<unknown, Buffer>;
  readonly #onSent: () => void;
  readonly #writer = new WireWriter(chunkBytes);
  readonly #unreadMax: number;
  readonly #unsent: Unsent;
  /**
   * Whether the current message contains a successful write of a key. Only such a message tells the client which node
   * to prefer for writes.
   */
  #hasWrite = false;
  /** The part of the current batch that already counts as unsent. */
  #countedBytes = 0;
  #isScheduled = false;
  #isEnded = false;

  /** `onSent` is called after each message that the transport has sent. */
  constructor(services: Services, stream: Stream<unknown, Buffer>, onSent: () => void) {
    this.#services = services;
    this.#stream = stream;
    this.#onSent = onSent;
    this.#unsent = countUnsent(services.gate.responses, stream);
    this.#unreadMax = Math.max(unreadBytesMin, services.gate.plan.parts.sending);
  }

  /** The bytes that are batched or written, and not sent yet. */
  get unreadBytes(): number {
    return this.#unsent.bytes + this.#writer.length - this.#countedBytes;
  }

  add(id: number | string, result: SessionResult): void {
    if (this.#isEnded) return;
    const bytes =
      result.kind === "pollEffects"
        ? result.effects.reduce((sum, { inputJson }) => sum + inputJson.length, 0)
        : resultSizeOf(result);
    const overflows = bytes > largeBytes && this.unreadBytes + bytes > this.#unreadMax;
    if (this.#writer.length + bytes > messageBytesMax) this.#flush();
    this.#beginMessage();
    writeResponse(this.#writer, id, overflows ? overflowError(result, this.#unreadMax) : result);
    if (!this.#hasWrite && isKeyWrite(result)) this.#addOwnerHint();
    // The gate admits the next large request in this turn, so a large result counts before its batch is written.
    if (bytes > sliceBytes) this.#countBatch();
  }

  /** Sends an empty message, unless others are on their way. */
  announceProgress(): void {
    if (!this.#isEnded && this.unreadBytes === 0 && !this.#stream.isClosed()) this.#send(noBytes, this.#unsent.add(1));
  }

  announceDraining(): void {
    if (this.#isEnded) return;
    this.#beginMessage();
    writeDraining(this.#writer);
  }

  /** Drops the current batch, which may end in a partly encoded result. */
  discard(): void {
    this.#writer.reset();
    this.#unsent.remove(this.#countedBytes);
    this.#countedBytes = 0;
  }

  /** Sends the current batch and ignores later results. */
  end(): void {
    this.#flush();
    this.#isEnded = true;
  }

  #addOwnerHint(): void {
    this.#hasWrite = true;
    const owner = this.#services.replica().internal.dominantOwner();
    if (owner !== undefined) writeOwnerUrl(this.#writer, owner.address);
  }

  #flush(): void {
    this.#hasWrite = false;
    if (this.#writer.length === 0) return;
    if (this.#stream.isClosed()) return this.discard();
    this.#countBatch();
    this.#countedBytes = 0;
    const message = this.#writer.finish();
    const bytes = message.length;
    this.#send(message, () => this.#unsent.remove(bytes));
  }

  #countBatch(): void {
    this.#unsent.add(this.#writer.length - this.#countedBytes);
    this.#countedBytes = this.#writer.length;
  }

  #send(message: Buffer, release: () => void): void {
    this.#stream.write(message, () => {
      release();
      this.#onSent();
    });
  }

  #beginMessage(): void {
    if (this.#writer.length > 0) return;
    const header = headerIfReady(this.#services);
    if (header !== undefined) writeHeader(this.#writer, header);
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#services.clock.defer(() => {
      this.#isScheduled = false;
      this.#flush();
    });
  }
}

function isKeyWrite({ kind }: SessionResult): boolean {
  return kind === "put" || kind === "delete" || kind === "compareAndSet";
}

function overflowError({ kind }: SessionResult, unreadBytesMax: number): SessionFailure {
  const message = `the session has more than ${unreadBytesMax} bytes of unread responses; read faster or send fewer requests at a time`;
  // Transitions, transactions and polls have already written. The other operations with large results only read.
  const outcome = kind === "execute" || kind === "txn" || kind === "pollEffects" ? "applied" : "not-applied";
  return toSessionFailure(new ServiceError("OVERLOADED", message, { limit: String(unreadBytesMax) }, outcome));
}
