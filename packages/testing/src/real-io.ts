import { AsyncLocalStorage, createHook } from "node:async_hooks";
import { performance } from "node:perf_hooks";

/** How long virtual time waits after user code has started a real timer or I/O request. */
const ioMsMax = 10_000;
/**
 * How long virtual time waits after user code has only scheduled a deferred callback, which is the only sign of a write
 * to an open socket.
 */
const callbackMsMax = 1_000;

/** One run of a handler, scenario, invariant or transaction function. */
interface Activity {
  readonly tracker: RealIo;
  /** The real time until which it may be waiting for real I/O. */
  busyUntilMs: number;
  /** The number of its calls that wait for the cluster. */
  waits: number;
}

const current = new AsyncLocalStorage<Activity>();
let running = 0;

const hook = createHook({
  init(_id, type) {
    if (type === "PROMISE" || type === "Microtask") return;
    const activity = current.getStore();
    if (activity === undefined) return;
    const limitMs = type === "TickObject" || type === "Immediate" ? callbackMsMax : ioMsMax;
    activity.busyUntilMs = Math.max(activity.busyUntilMs, performance.now() + limitMs);
  },
});

/**
 * Detects user code that waits for real I/O or a real timer. Virtual time must wait for it, or its effect would time
 * out immediately. It must not wait for code that hangs on a promise, or no test could provoke a timeout.
 */
export class RealIo {
  readonly #activities = new Set<Activity>();
  readonly #onChange: () => void;

  /** `onChange` is called when {@link isPending} may have become false. */
  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  get isPending(): boolean {
    for (const { waits, busyUntilMs } of this.#activities) {
      if (waits === 0 && busyUntilMs > 0 && busyUntilMs > performance.now()) return true;
    }
    return false;
  }

  /** Whether the caller runs inside {@link track}. */
  get isInside(): boolean {
    return current.getStore()?.tracker === this;
  }

  /** Runs user code, and observes it until it ends or the signal is aborted. */
  async track<Result>(task: () => Result, signal?: AbortSignal): Promise<Awaited<Result>> {
    const activity: Activity = { tracker: this, busyUntilMs: 0, waits: 0 };
    const end = (): void => {
      signal?.removeEventListener("abort", end);
      if (!this.#activities.delete(activity)) return;
      if (--running === 0) hook.disable();
      this.#onChange();
    };
    this.#activities.add(activity);
    if (running++ === 0) hook.enable();
    if (signal?.aborted === true) end();
    else signal?.addEventListener("abort", end);
    try {
      return await current.run(activity, task);
    } finally {
      end();
    }
  }

  /** Records that the caller waits for the cluster, until the returned function is called. */
  beginWait(): () => void {
    const activity = current.getStore();
    if (activity?.tracker !== this) return () => {};
    activity.busyUntilMs = 0;
    activity.waits++;
    this.#onChange();
    return () => void activity.waits--;
  }
}
