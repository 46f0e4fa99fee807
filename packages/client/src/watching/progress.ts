import type { Platform, Timer } from "../platform.ts";
import type { Listener } from "./source.ts";

/** How often progress is requested, and for how many listeners at a time. Further listeners take turns. */
const pollMs = 1_000;
const listenersMax = 100;

/** Periodically requests a PROGRESS event for the listeners that track when they were last current. */
export class ProgressPoll {
  private readonly listeners = new Set<Listener>();
  private readonly platform: Platform;
  private readonly request: (listener: Listener) => void;
  private timer: Timer | undefined;

  constructor(platform: Platform, request: (listener: Listener) => void) {
    this.platform = platform;
    this.request = request;
  }

  add(listener: Listener): void {
    this.listeners.add(listener);
    this.timer ??= this.platform.setInterval(() => this.poll(), pollMs).unref();
  }

  remove(listener: Listener): void {
    this.listeners.delete(listener);
    if (this.listeners.size > 0) return;
    this.platform.clear(this.timer);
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
