import { Semaphore } from "@quorate/primitives";
import { operatePath, services } from "@quorate/protos/calls";
import { proxiedSessionTurnMs, proxiedSessionsMax, spareConnectionIdleMs } from "../limits.ts";
import type { Call, CallEvents } from "./call.ts";
import type { CallMetadata, ConnectAttempt, Connection } from "./transport.ts";

/** The methods that wait for something other than the node, and of which a client may have any number in progress. */
const blockingPaths: ReadonlySet<string> = new Set(
  [services.Lock.Acquire, services.Lock.Holder, services.Effect.Poll].map(({ path }) => path),
);

/** A further connection to the same URL, which carries only blocking calls. */
interface Spare {
  readonly attempt: ConnectAttempt;
  /** `opening` until the attempt ends, and undefined if it has failed. */
  connection: Connection | "opening" | undefined;
  calls: number;
  idleTimer?: NodeJS.Timeout;
}

/**
 * A connection through a proxy that limits the concurrent streams. A call beyond that limit waits for another to end,
 * so a renewal could wait behind calls that block until its lease has expired. Blocking calls therefore get half of
 * the streams, and as many further connections as they need. Sessions take turns.
 */
export class ProxiedConnection implements Connection {
  readonly isProxied = true;
  readonly #main: Connection;
  readonly #streamsMax: number;
  readonly #dial: () => ConnectAttempt;
  readonly #spares = new Set<Spare>();
  /** The blocking calls on the main connection. */
  #blockingCalls = 0;
  readonly #sessionTurns = new Semaphore(proxiedSessionsMax);
  #isRetired = false;

  constructor(main: Connection, streamsMax: number, dial: () => ConnectAttempt) {
    this.#main = main;
    this.#streamsMax = Math.max(1, streamsMax);
    this.#dial = dial;
  }

  get isOpen(): boolean {
    return this.#main.isOpen;
  }

  get isTransferring(): boolean {
    const connections = [this.#main, ...this.#spares.values().map(({ connection }) => connection)];
    return connections.some((connection) => typeof connection === "object" && connection.isTransferring === true);
  }

  call(path: string, timeoutMs: number | undefined, events: CallEvents, metadata?: CallMetadata): Call {
    if (path === operatePath)
      return this.#startSession(events, (counted) => this.#main.call(path, timeoutMs, counted, metadata));
    if (!blockingPaths.has(path)) return this.#main.call(path, timeoutMs, events, metadata);
    if (this.#blockingCalls < Math.floor(this.#streamsMax / 2)) {
      this.#blockingCalls++;
      return this.#main.call(
        path,
        timeoutMs,
        beforeEnd(events, () => this.#blockingCalls--),
        metadata,
      );
    }
    const spare = this.#takeSpare();
    const counted = beforeEnd(events, () => this.#releaseSpare(spare));
    const start = (connection: Connection): Call => connection.call(path, timeoutMs, counted, metadata);
    return typeof spare.connection === "object"
      ? start(spare.connection)
      : startWhenOpen(spare.attempt.ready, start, counted);
  }

  ping(onAlive: () => void): void {
    this.#main.ping(onAlive);
  }

  destroy(): void {
    this.#isRetired = true;
    this.#main.destroy();
    for (const spare of this.#spares) this.#closeSpare(spare);
  }

  retire(): void {
    this.#isRetired = true;
    this.#main.retire();
    for (const spare of this.#spares) if (spare.calls === 0) this.#closeSpare(spare);
  }

  #startSession(events: CallEvents, start: (events: CallEvents) => Call): Call {
    const [turn, turnEnd] = [Promise.withResolvers<Connection>(), Promise.withResolvers<void>()];
    let hasTurn = false;
    void this.#sessionTurns.run(() => {
      hasTurn = true;
      turn.resolve(this.#main);
      const timer = setTimeout(turnEnd.resolve, proxiedSessionTurnMs).unref();
      return turnEnd.promise.then(() => clearTimeout(timer));
    });
    const counted = beforeEnd(events, turnEnd.resolve);
    if (hasTurn) return start(counted);
    const startAndResume = (): Call => {
      queueMicrotask(() => events.drained?.());
      return start(counted);
    };
    return { ...startWhenOpen(turn.promise, startAndResume, counted), startsBlocked: true };
  }

  #takeSpare(): Spare {
    const hasRoom = ({ connection, calls }: Spare): boolean =>
      calls < this.#streamsMax && (connection === "opening" || connection?.isOpen === true);
    const spare = [...this.#spares].find(hasRoom) ?? this.#openSpare();
    clearTimeout(spare.idleTimer);
    spare.calls++;
    return spare;
  }

  #openSpare(): Spare {
    const spare: Spare = { attempt: this.#dial(), connection: "opening", calls: 0 };
    this.#spares.add(spare);
    void spare.attempt.ready.then((connection) => {
      spare.connection = connection;
      if (!this.#spares.has(spare)) connection?.destroy();
    });
    return spare;
  }

  #releaseSpare(spare: Spare): void {
    if (--spare.calls > 0) return;
    // A long poll that ends is usually repeated at once.
    if (this.#isRetired) this.#closeSpare(spare);
    else spare.idleTimer = setTimeout(() => this.#closeSpare(spare), spareConnectionIdleMs).unref();
  }

  #closeSpare(spare: Spare): void {
    if (!this.#spares.delete(spare)) return;
    clearTimeout(spare.idleTimer);
    if (spare.connection === "opening") spare.attempt.cancel();
    else spare.connection?.destroy();
  }
}

function beforeEnd(events: CallEvents, onEnd: () => void): CallEvents {
  return {
    ...events,
    ended: (how) => {
      onEnd();
      events.ended(how);
    },
  };
}

/** Returns a call that starts once there is a connection. It ends as unsent if there is none, or if it is cancelled first. */
function startWhenOpen(
  ready: ConnectAttempt["ready"],
  start: (connection: Connection) => Call,
  events: CallEvents,
): Call {
  const queued: ((call: Call) => unknown)[] = [];
  let started: Call | undefined;
  let isCancelled = false;
  void ready.then((connection) => {
    if (connection === undefined || isCancelled) return events.ended({ kind: "unsent" });
    started = start(connection);
    for (const action of queued.splice(0)) action(started);
  });
  const perform = (action: (call: Call) => unknown): void => void (started ? action(started) : queued.push(action));
  return {
    write: (message) => {
      if (started !== undefined) return started.write(message);
      queued.push((call) => call.write(message));
      return true;
    },
    end: () => perform((call) => call.end()),
    pause: () => perform((call) => call.pause()),
    resume: () => perform((call) => call.resume()),
    cancel: () => {
      isCancelled = true;
      started?.cancel();
    },
  };
}
