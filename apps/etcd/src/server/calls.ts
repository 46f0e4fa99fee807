import { once } from "node:events";
import type { Readable, Writable } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { countReceived, discardInput } from "@quorate/node/memory";
import { Semaphore } from "@quorate/primitives";
import type { Logger } from "pino";
import type { Credentials } from "../gateway/api.ts";
import { Pacer } from "../gateway/pacer.ts";
import { type LargeMessage, type Part, partCostBytes } from "../wire/codec.ts";
import { EtcdError, etcdError } from "../wire/errors.ts";
import { methods } from "../wire/methods.ts";
import type { BufferBudget, BufferHolder } from "./buffer-budget.ts";
import type { CallMetrics, MethodMetrics } from "./call-metrics.ts";
import { healthMethods } from "./grpc-health.ts";
import type { Rpc, StreamHandler, UnaryHandler } from "./rpcs.ts";

/** One call in the encoding of gRPC or the JSON API. */
export interface Channel {
  readonly input: Readable;
  readonly output: Writable;
  readonly timeoutMs: number | undefined;
  readonly requiresLeader: boolean;
  /** The size of an incomplete request. */
  readonly bufferedBytes: number;
  /** The requests that a chunk of the input completes. `reserve` throws if there is no memory for one. */
  read(chunk: Buffer, reserve?: (bytes: number) => void): Iterable<Uint8Array>;
  /** The request of a unary call without input, if that is allowed. */
  readonly defaultRequest?: Uint8Array;
  write(response: Uint8Array): void;
  /** Starts a large response, and returns the function that writes its parts. */
  startParts(byteLength: number): (part: Part) => void;
  end(error: EtcdError | undefined): void;
}

export interface CallLimits {
  readonly calls: number;
  /** The total size of unanswered requests and unsent responses. */
  readonly bufferedBytes: number;
}

class Context extends AbortController {
  readonly credentials: Credentials | undefined;

  constructor(credentials: Credentials | undefined) {
    super();
    this.credentials = credentials;
  }
}

interface Call extends BufferHolder {
  readonly path: string;
  readonly channel: Channel;
  readonly metrics: MethodMetrics;
  readonly startedAt: number;
  readonly isStream: boolean;
  /** Whether it can stay open indefinitely. */
  readonly isLongLived: boolean;
  readonly ending: Context;
  timer: NodeJS.Timeout | undefined;
  /** The memory of the request of a unary call. */
  reservedBytes: number;
  /** The memory of a response that is being written in parts. */
  lazyBytes: number;
  /** Whether the handler of a unary call has its request. The call then counts even if its client has left. */
  isRunning: boolean;
  isEnded: boolean;
  isClosed: boolean;
}

/** Keepalives and health checks may exceed the limit on calls by a tenth, so that other calls cannot lock them out. */
const urgentPaths = new Set([
  methods.leaseKeepAlive.path,
  methods.status.path,
  methods.alarm.path,
  healthMethods.check.path,
]);
const urgentCallsRatio = 1.1;
const waitingPaths = new Set([methods.lock.path, methods.campaign.path]);
/** A request of up to this size is read without waiting for larger ones. */
const smallRequestBytes = 16 * 1_024;

const cancelled = new EtcdError(1, "context canceled");
const noLeader = etcdError("noLeader");
const stopped = etcdError("stopped");
const tooManyRequests = etcdError("tooManyRequests");

/** Runs calls, and limits their number and memory. */
export class Calls {
  readonly #callsMax: number;
  readonly #budget: BufferBudget;
  readonly #metrics: CallMetrics;
  readonly #log: Logger;
  readonly #open = new Set<Call>();
  readonly #inputPacer = new Pacer();
  /** Large responses share one part per turn of the event loop, so that writes and keepalives continue. */
  readonly #partTurns = new Semaphore(1);
  #onDrained: (() => void) | undefined;

  constructor(callsMax: number, budget: BufferBudget, metrics: CallMetrics, log: Logger) {
    this.#callsMax = callsMax;
    this.#budget = budget;
    this.#metrics = metrics;
    this.#log = log;
  }

  start(rpc: Rpc, channel: Channel, credentials: Credentials | undefined, hasLeader: boolean): void {
    const { path } = rpc.method;
    const call: Call = {
      path,
      channel,
      metrics: this.#metrics.of(rpc),
      startedAt: performance.now(),
      isStream: "stream" in rpc,
      isLongLived: "stream" in rpc || waitingPaths.has(path),
      ending: new Context(credentials),
      timer: undefined,
      reservedBytes: 0,
      lazyBytes: 0,
      isRunning: false,
      isEnded: false,
      isClosed: false,
      evict: () => this.#evict(call),
    };
    call.metrics.started++;
    const callsMax = this.#callsMax * (urgentPaths.has(path) ? urgentCallsRatio : 1);
    if (this.#open.size >= callsMax) return this.#end(call, tooManyRequests);
    if (this.#onDrained !== undefined && call.isLongLived) return this.#end(call, stopped);
    if (channel.requiresLeader && !hasLeader) return this.#end(call, noLeader);
    this.#open.add(call);
    channel.output.on("close", () => this.#release(call));
    if (channel.timeoutMs !== undefined) {
      call.timer = setTimeout(() => this.#end(call, new EtcdError(4, "context deadline exceeded")), channel.timeoutMs);
    }
    const running = "stream" in rpc ? this.#runStream(call, rpc.stream) : this.#runUnary(call, rpc.unary);
    running.then(
      () => this.#end(call, undefined),
      (error: unknown) => this.#fail(call, error),
    );
  }

  /** Ends the streams that require a leader. Short calls continue, because a write may still be applied. */
  handleLeaderLost(): void {
    for (const call of this.#open) if (call.isLongLived && call.channel.requiresLeader) this.#end(call, noLeader);
  }

  /** Ends the streams with an error that makes clients resume elsewhere. Resolves when no call is left. */
  drain(): Promise<void> {
    return new Promise((resolve) => {
      this.#onDrained = resolve;
      for (const call of this.#open) if (call.isLongLived) this.#end(call, stopped);
      if (this.#open.size === 0) resolve();
    });
  }

  async #runUnary(call: Call, handle: UnaryHandler): Promise<void> {
    const request = await this.#readRequest(call);
    if (call.isEnded) return;
    call.isRunning = true;
    let response: Uint8Array | LargeMessage;
    try {
      response = await handle(request, call.ending, (bytes) => this.#reserve(call, request.length + bytes));
    } finally {
      call.isRunning = false;
      if (call.isClosed) this.#release(call);
    }
    if (response instanceof Uint8Array) this.#write(call, response);
    else await this.#writeParts(call, response);
  }

  /** Encodes a response only as fast as the client reads it, so that it never exists as a whole. */
  async #writeParts(call: Call, { byteLength, costBytes, parts }: LargeMessage): Promise<void> {
    if (call.isEnded) return;
    const write = call.channel.startParts(byteLength);
    let writtenCostBytes = partCostBytes;
    for (const part of parts) {
      write(part);
      call.metrics.sentBytes += part.bytes.length;
      if ((writtenCostBytes += part.costBytes) < partCostBytes) continue;
      writtenCostBytes = 0;
      call.lazyBytes = costBytes;
      this.#budget.update(call, costBytes);
      await this.#drained(call);
      await this.#partTurns.run(() => nextTurn());
      if (call.isEnded) return;
    }
    call.lazyBytes = 0;
    this.#account(call);
  }

  /** Resolves when the client has room for more output, or the call has ended. */
  async #drained(call: Call): Promise<void> {
    const [{ output }, { signal }] = [call.channel, call.ending];
    if (output.writableNeedDrain) await once(output, "drain", { signal }).catch(() => this.#end(call, cancelled));
  }

  /** Uses events, which cost much less than an async iterator. */
  #readRequest(call: Call): Promise<Uint8Array> {
    const { channel } = call;
    return new Promise((resolve) => {
      let request: Uint8Array | undefined;
      channel.input.on("data", (chunk: Buffer) => {
        if (call.isEnded) return;
        try {
          for (const message of channel.read(chunk, (bytes) => this.#reserve(call, bytes))) {
            if (request !== undefined) throw new EtcdError(3, `${call.path} takes one request, got several`);
            request = message;
            call.metrics.receivedBytes += message.length;
          }
          this.#reserve(call, (request?.length ?? 0) + channel.bufferedBytes);
          if (channel.bufferedBytes > smallRequestBytes) this.#pace(channel.input, chunk.length);
        } catch (error) {
          this.#fail(call, error);
        }
      });
      channel.input.on("end", () => {
        request ??= channel.defaultRequest;
        if (request === undefined || channel.bufferedBytes > 0) this.#end(call, truncated());
        else resolve(request);
      });
    });
  }

  /** Counts the memory of a request, or refuses it. It must be called before the request has any effect. */
  #reserve(call: Call, bytes: number): void {
    if (bytes <= call.reservedBytes) return;
    if (bytes <= smallRequestBytes) this.#budget.update(call, bytes);
    else if (!this.#budget.admit(call, bytes)) throw tooManyRequests;
    countReceived(bytes - call.reservedBytes);
    call.reservedBytes = bytes;
  }

  /** Node.js reads megabytes from each connection in one turn, so many large requests could make a turn take seconds. */
  #pace(input: Readable, bytes: number): void {
    const pacer = this.#inputPacer;
    if (pacer.hasBudget) return pacer.spend(bytes);
    input.pause();
    pacer.defer(() => {
      pacer.spend(bytes);
      input.resume();
    });
  }

  async #runStream(call: Call, handle: StreamHandler): Promise<void> {
    const { output } = call.channel;
    const { signal } = call.ending;
    let writing: Promise<void> | undefined;
    output.on("drain", () => this.#account(call));
    await handle({
      requests: this.#readRequests(call),
      signal,
      credentials: call.ending.credentials,
      send: (response) => {
        if (response instanceof Uint8Array) this.#write(call, response);
        else {
          writing = this.#writeParts(call, response)
            .catch((error: unknown) => this.#fail(call, error))
            .finally(() => (writing = undefined));
        }
        return writing === undefined && !output.writableNeedDrain;
      },
      drained: async () => {
        await writing;
        await this.#drained(call);
      },
      fail: (error) => this.#fail(call, error),
    });
  }

  async *#readRequests(call: Call): AsyncGenerator<Uint8Array> {
    const { channel } = call;
    try {
      for await (const chunk of channel.input.iterator({ destroyOnReturn: false })) {
        if (call.isEnded) return;
        for (const message of channel.read(chunk as Buffer)) {
          call.metrics.receivedBytes += message.length;
          yield message;
        }
        this.#account(call);
      }
      if (channel.bufferedBytes > 0) throw truncated();
    } catch (error) {
      this.#end(call, error instanceof EtcdError ? error : cancelled);
    } finally {
      discardInput(channel.input);
    }
  }

  #write(call: Call, response: Uint8Array): void {
    if (call.isEnded) return;
    call.metrics.sentBytes += response.length;
    call.channel.write(response);
    this.#account(call);
  }

  #account(call: Call): void {
    if (call.isEnded) return;
    const { bufferedBytes, output } = call.channel;
    // A stream emits no event when a small write completes, so only writes that await `drain` can be counted.
    const unsentBytes = !call.isStream || output.writableNeedDrain ? output.writableLength : 0;
    this.#budget.update(call, bufferedBytes + Math.max(call.lazyBytes, unsentBytes));
  }

  #evict(call: Call): void {
    const error = new EtcdError(8, "the server's buffers are full");
    call.channel.output.destroy(error);
    this.#end(call, error);
    this.#release(call);
  }

  #fail(call: Call, error: unknown): void {
    if (error instanceof EtcdError) return this.#end(call, error);
    if (!call.isEnded) this.#log.error({ err: error }, `${call.path} failed`);
    this.#end(call, new EtcdError(13, "internal error; see the log of the gateway"));
  }

  #end(call: Call, error: EtcdError | undefined): void {
    if (call.isEnded) return;
    call.isEnded = true;
    clearTimeout(call.timer);
    if (call.isStream || error !== undefined) call.ending.abort(cancelled);
    call.channel.end(error);
    discardInput(call.channel.input);
    const { handled, durations } = call.metrics;
    const code = error?.code ?? 0;
    handled[code] = (handled[code] ?? 0) + 1;
    durations?.observe((performance.now() - call.startedAt) / 1_000);
  }

  #release(call: Call): void {
    this.#end(call, cancelled);
    call.isClosed = true;
    if (call.isRunning) return;
    // Its garbage is collected between turns of the event loop, so further requests must not reuse its memory in this one.
    if (call.reservedBytes > smallRequestBytes) setImmediate(() => this.#budget.release(call));
    else this.#budget.release(call);
    this.#open.delete(call);
    if (this.#open.size === 0) this.#onDrained?.();
  }
}

function truncated(): EtcdError {
  return new EtcdError(3, "unexpected EOF");
}
