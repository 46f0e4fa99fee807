import { AsyncLocalStorage } from "node:async_hooks";
import { syncBuiltinESMExports } from "node:module";
import timerPromises from "node:timers/promises";
import type { Owner, Stream, VirtualTime } from "@quorate/simulator/services";

// The client and the log use the platform's timers, clocks and randomness. A run replaces them, as fake timers do. It never
// yields to the event loop, so no other code in the thread sees the replacements.

/** The wall clock at virtual time 0. */
export const epochMs = 1_700_000_000_000;

const currentProcess = new AsyncLocalStorage<Owner | undefined>();

/** Runs `task` in a simulated process: the timers that it and its continuations set are frozen with that process. */
export function runInProcess<Result>(process: Owner | undefined, task: () => Result): Result {
  return currentProcess.run(process, task);
}

/** The part of Node's `Timeout` that the code under test uses. */
class Timer {
  readonly process = currentProcess.getStore();
  /** The timer's callback. Its source text identifies the timer if it leaks. */
  readonly callback: () => void;
  cancel: () => void = () => {};
  isReferenced = true;

  constructor(callback: () => void) {
    this.callback = callback;
  }

  ref(): this {
    this.isReferenced = true;
    return this;
  }

  unref(): this {
    this.isReferenced = false;
    return this;
  }
}

/** Replaces the platform's timers, clocks and randomness with virtual ones until {@link restore} is called. */
export class VirtualGlobals {
  readonly #time: VirtualTime;
  readonly #timers = new Set<Timer>();
  readonly #undo: (() => void)[] = [];

  constructor(time: VirtualTime, stream: Stream) {
    this.#time = time;
    const hex = (): string => stream.uint32().toString(16).padStart(8, "0");
    const clear = (timer: Timer | undefined): void => {
      if (timer !== undefined && this.#timers.delete(timer)) timer.cancel();
    };
    this.#replace(globalThis, {
      setTimeout: (callback: () => void, delayMs = 0) => this.#schedule(new Timer(callback), delayMs, false),
      setInterval: (callback: () => void, delayMs: number) => this.#schedule(new Timer(callback), delayMs, true),
      setImmediate: (callback: () => void) => {
        const process = currentProcess.getStore();
        time.defer(() => runInProcess(process, callback), process);
      },
      clearTimeout: clear,
      clearInterval: clear,
    });
    this.#replace(timerPromises, { setTimeout: sleep });
    this.#replace(performance, { now: () => time.nowMs });
    this.#replace(Date, { now: () => epochMs + time.nowMs });
    this.#replace(Math, { random: () => stream.uint32() / 2 ** 32 });
    this.#replace(crypto, {
      randomUUID: () => `${hex()}${hex()}${hex()}${hex()}`.replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-"),
      getRandomValues: (array: ArrayBufferView) => {
        const bytes = new Uint8Array(array.buffer, array.byteOffset, array.byteLength);
        for (let index = 0; index < bytes.length; index++) bytes[index] = stream.below(256);
        return array;
      },
    });
    syncBuiltinESMExports();
  }

  /** The source text of the pending timers that would keep this process from exiting. */
  pendingTimersOf(process: Owner): readonly string[] {
    const pending = [...this.#timers].filter((timer) => timer.process === process && timer.isReferenced);
    return pending.map(({ callback }) => String(callback));
  }

  restore(): void {
    for (const undo of this.#undo) undo();
    syncBuiltinESMExports();
  }

  #schedule(timer: Timer, delayMs: number, repeats: boolean): Timer {
    const fire = (): void => {
      if (repeats) this.#schedule(timer, delayMs, true);
      else this.#timers.delete(timer);
      runInProcess(timer.process, timer.callback);
    };
    // Like Node.js, which uses 1 ms for a delay that is out of range.
    const isInRange = delayMs >= 1 && delayMs < 2 ** 31;
    timer.cancel = this.#time.after(isInRange ? delayMs : 1, fire, timer.process);
    this.#timers.add(timer);
    return timer;
  }

  #replace(target: object, replacements: Readonly<Record<string, unknown>>): void {
    for (const [name, value] of Object.entries(replacements)) {
      const original = Object.getOwnPropertyDescriptor(target, name);
      Object.defineProperty(target, name, { value, configurable: true, writable: true, enumerable: true });
      this.#undo.push(() =>
        original === undefined ? Reflect.deleteProperty(target, name) : Object.defineProperty(target, name, original),
      );
    }
  }
}

/** Waits on a timer of the current process. */
export function sleep(delayMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, delayMs));
}
