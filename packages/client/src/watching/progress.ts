import type { Listener } from "./source.ts";

/** How often progress is requested, and for how many listeners at a time. Further listeners take turns. */
const pollMs = 1_000;
const listenersMax = 100;

/** Periodically requests a progress mark for the listeners that want to know when they were last current. */
export class ProgressPoll {
  private readonly listeners = new Set<Listener>();
  private readonly request: (listener: Listener) => void;
  private timer: NodeJS.Timeout | undefined;

  constructor(request: (listener: Listener) => void) {
    this.request = request;
  }

  add(listener: Listener): void {
    this.listeners.add(listener);
    this.timer ??= setInterval(() => this.poll(), pollMs).unref();
  }

  remove(listener: Listener): void {
    this.listeners.delete(listener);
    if (this.listeners.size > 0) return;
    clearInterval(this.timer);
    this.timer = undefined;
  }

  private poll(): void {
    const due = [...this.listeners].filter(({ awaitedMark }) => awaitedMark === undefined).slice(0, listenersMax);
    for (const listener of due) {
      this.listeners.delete(listener);
      this.listeners.add(listener);
      this.request(listener);
    }
  }
}
