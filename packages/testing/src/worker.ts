import { QuorateError, type WorkOptions, type Worker } from "@quorate/client";
import type { AnyHandlers, AnyMachine, EffectContext, EffectHandler } from "@quorate/machine";
import type { Logger } from "@quorate/services";
import type { ClientProcess } from "./client-process.ts";
import type { RealIo } from "./real-io.ts";

/** Runs around each handler, to inject faults. */
export type Intercept = (
  worker: WorkerProcess,
  context: EffectContext,
  run: () => Promise<unknown>,
) => Promise<unknown>;

/** What a worker needs from its cluster. */
export interface WorkerHost {
  readonly log: Logger;
  readonly realIo: RealIo;
  readonly spawn: (name: string) => ClientProcess;
  readonly isCutOff: (worker: WorkerProcess) => boolean;
  readonly kill: (process: ClientProcess) => void;
  readonly drive: (closing: Promise<void>) => Promise<void>;
  readonly intercept: Intercept;
}

/** The arguments of `client.work`. */
export interface Work {
  readonly machine: AnyMachine | string;
  readonly handlers: AnyHandlers | undefined;
  readonly options: WorkOptions | undefined;
}

/** The real worker in a simulated process of its own, which can crash and restart. */
export class WorkerProcess {
  readonly name: string;
  /** The object that `client.work` returns. It stays valid across restarts. */
  readonly handle: Worker;
  /** The IDs of the effects whose handlers are running and not aborted, by attempt. */
  readonly running: Map<object, string> = new Map();
  /** Whether an injected fault has stopped the worker, and will end without the test's help. */
  isRecovering = false;
  readonly #host: WorkerHost;
  readonly #work: Work;
  readonly #handlers: ReadonlyMap<string, EffectHandler>;
  #current: { readonly process: ClientProcess; readonly worker: Worker; readonly crash: AbortController } | undefined;
  #starts = 0;
  #isClosed = false;

  constructor(name: string, work: Work, host: WorkerHost) {
    this.name = name;
    this.#host = host;
    this.#work = work;
    this.#handlers = handlersOf(work);
    const close: Worker["close"] = async (options) => {
      this.#isClosed = true;
      if (this.#current !== undefined) await host.drive(this.#current.worker.close(options));
      this.crash();
    };
    this.handle = { close, [Symbol.asyncDispose]: () => close() };
    this.start();
  }

  /** Undefined while the worker is down. */
  get process(): ClientProcess | undefined {
    return this.#current?.process;
  }

  /** Whether the worker is running and not cut off. */
  get isConnected(): boolean {
    return this.#current !== undefined && !this.#host.isCutOff(this);
  }

  /** Whether this worker runs effects of this type, or will when it has recovered. */
  handlesEffect(machine: string, type: string): boolean {
    const own = this.#work.machine;
    const isUp = this.isConnected || this.isRecovering;
    return (
      isUp && !this.#isStopped && machine === (typeof own === "string" ? own : own.name) && this.#handlers.has(type)
    );
  }

  /** Starts a process, unless there is one or the worker was closed. */
  start(): void {
    if (this.#current !== undefined || (this.#starts > 0 && this.#isStopped)) return;
    const { machine, options } = this.#work;
    const process = this.#host.spawn(`${this.name} start ${++this.#starts}`);
    const crash = new AbortController();
    const handlers = [...this.#handlers].map(([type, handler]) => [type, this.#wrapHandler(handler, crash.signal)]);
    const onError = options?.onError ?? this.#logError;
    const worker = process.client.work(machine, Object.fromEntries(handlers), { ...options, onError });
    this.#current = { process, worker, crash };
  }

  /** Kills the process. JavaScript cannot stop a running handler, so its signal is aborted and its result is lost. */
  crash(): void {
    const current = this.#current;
    if (current === undefined) return;
    this.#current = undefined;
    this.#host.kill(current.process);
    current.crash.abort(new Error("the worker has crashed"));
  }

  get #isStopped(): boolean {
    return this.#isClosed || this.#work.options?.signal?.aborted === true;
  }

  /**
   * Logs expected errors (outages, timeouts and calls of `reject`) as warnings. Any other error may be a bug in a
   * handler.
   */
  readonly #logError: NonNullable<WorkOptions["onError"]> = (err, attempt) => {
    const isExpected =
      (err instanceof QuorateError && err.reason !== "UNKNOWN_MACHINE") ||
      (err instanceof Error && /^(AbortError|Refusal|TimeoutError)$/.test(err.name));
    const subject =
      attempt === undefined
        ? "a poll"
        : `attempt ${attempt.attempt} of effect ${attempt.type} of instance "${attempt.id}"`;
    this.#host.log[isExpected ? "warn" : "error"](`${this.name}: ${subject} failed: ${String(err)}`);
  };

  #wrapHandler(handler: EffectHandler, crashed: AbortSignal): EffectHandler {
    return async (input, given) => {
      const signal = AbortSignal.any([given.signal, crashed]);
      const context = { ...given, signal };
      const end = (): void => void this.running.delete(context);
      if (!signal.aborted) this.running.set(context, context.effectId);
      signal.addEventListener("abort", end);
      const run = async (): Promise<unknown> => {
        crashed.throwIfAborted();
        return await this.#host.realIo.track(() => handler(input, context), signal);
      };
      try {
        return await this.#host.intercept(this, context, run);
      } finally {
        end();
        // A crashed worker reports neither a result nor an error.
        if (crashed.aborted) await new Promise(() => {});
      }
    };
  }
}

function handlersOf({ machine, handlers = {} }: Work): ReadonlyMap<string, EffectHandler> {
  const all = new Map(Object.entries(typeof machine === "string" ? {} : (machine.handlers ?? {})));
  for (const [type, handler] of Object.entries(handlers))
    if (handler !== undefined) all.set(type, handler.bind(handlers));
  return all;
}
