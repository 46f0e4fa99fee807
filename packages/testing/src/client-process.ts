import type { Client } from "@quorate/client";
import { type Platform, type Timer, type Transport, connectWith } from "@quorate/client/local";
import { randomUuid } from "@quorate/services/internal";
import { Owner, type Stream } from "@quorate/simulator/services";
import type { Timeline } from "./timeline.ts";

/** The default timeout of `connect`. */
const timeoutMs = 10_000;

/** What a client process needs from its cluster. */
export interface ClientHost {
  readonly time: Timeline;
  readonly stream: Stream;
  readonly urls: readonly string[];
  readonly transportOf: (process: ClientProcess) => Transport;
}

/** A simulated program with the real client, which runs on virtual timers and seeded randomness. */
export class ClientProcess extends Owner {
  readonly client: Client;
  /** The IDs of the leases that the client renews automatically. */
  readonly renewedLeases: ReadonlySet<string>;

  constructor(name: string, { time, stream, urls, transportOf }: ClientHost) {
    super(name);
    const platform = createPlatform(time, this, stream.fork(name));
    const connection = connectWith({ ...transportOf(this), platform }, { endpoints: urls, timeoutMs });
    this.client = connection.client;
    this.renewedLeases = connection.renewedLeases;
  }
}

function createTimer(cancel = (): void => {}): Timer & { cancel: () => void } {
  const timer = { cancel, ref: () => timer, unref: () => timer };
  return timer;
}

function createPlatform(time: Timeline, owner: Owner, stream: Stream): Platform {
  const scheduleTimer = (callback: () => void, delayMs: number, repeats: boolean, timer = createTimer()): Timer => {
    const fire = (): void => {
      if (repeats) scheduleTimer(callback, delayMs, true, timer);
      callback();
    };
    // Like Node.js, which uses 1 ms for a delay that is out of range.
    timer.cancel = time.after(delayMs >= 1 && delayMs < 2 ** 31 ? delayMs : 1, fire, owner);
    return timer;
  };
  // The client's clocks exclude the idle periods that the simulation skips, so it keeps its leases and connections.
  const startMs = time.wallMs - time.nowMs;
  return {
    now: () => time.nowMs,
    wall: () => startMs + time.nowMs,
    random: () => stream.uint32() / 2 ** 32,
    uuid: () => randomUuid(stream),
    setTimeout: (callback, delayMs) => scheduleTimer(callback, delayMs, false),
    setWaitTimeout: (callback, delayMs) => createTimer(time.afterElapsed(delayMs, callback)),
    setInterval: (callback, delayMs) => scheduleTimer(callback, delayMs, true),
    clear: (timer) => (timer as ReturnType<typeof createTimer> | undefined)?.cancel(),
    defer: (callback) => time.defer(callback, owner),
  };
}
