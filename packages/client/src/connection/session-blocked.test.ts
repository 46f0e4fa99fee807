import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { nodePlatform } from "../platform.ts";
import type { Connection } from "./transport.ts";
import { proxiedStreamMsMax, sessionIdleMs } from "../limits.ts";
import { SessionCall, type CallFailure } from "./session-call.ts";
import { Session } from "./session.ts";

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

/** A read that only records why it failed. */
class Read extends SessionCall {
  why: CallFailure | undefined;

  constructor() {
    super({ kind: "get", key: "k" }, "read");
  }

  override onResponse(): void {}

  override onFailure(why: CallFailure): void {
    this.why = why;
  }
}

/** A call whose send buffer is full after one message. */
class FullCall {
  readonly write = vi.fn<(message: Buffer) => boolean>(() => false);
  readonly end = vi.fn<() => void>();
}

it("a session drops expired calls while its stream is blocked by backpressure, so that it closes when idle", () => {
  const stream = new FullCall();
  const connection = { call: () => stream } as unknown as Connection;
  const closed = vi.fn<() => void>();
  const ignore = (): void => {};
  const events = { heard: ignore, silent: ignore, doubted: ignore, draining: ignore, closed, ended: ignore };
  const session: Session = new Session(nodePlatform, connection, {
    ...events,
    hinted: ignore,
    successor: () => session,
  });
  const [sent, waiting] = [new Read(), new Read()];
  session.send(sent, 100);
  vi.advanceTimersByTime(1);
  session.send(waiting, 100);
  vi.advanceTimersByTime(200);
  expect([sent.why, waiting.why]).toEqual([{ kind: "late" }, { kind: "unsent" }]);
  expect(stream.write).toHaveBeenCalledTimes(1);
  expect(stream.end).not.toHaveBeenCalled();
  vi.advanceTimersByTime(2 * sessionIdleMs);
  expect(closed).toHaveBeenCalledTimes(1);
  expect(stream.end).toHaveBeenCalledTimes(1);
});

it("a busy session through a proxy moves to a new stream before the proxy limits its duration", () => {
  const streams: FullCall[] = [];
  const connection = {
    isProxied: true,
    call: () => streams[streams.push(new FullCall()) - 1],
  } as unknown as Connection;
  const ignore = (): void => {};
  const events = { heard: ignore, silent: ignore, doubted: ignore, draining: ignore, closed: ignore, ended: ignore };
  const open = (): Session =>
    new Session(nodePlatform, connection, {
      ...events,
      hinted: ignore,
      successor: () => (session = open()),
    });
  let session = open();
  for (let ms = 0; ms < 2.5 * proxiedStreamMsMax; ms += 500) {
    session.send(new Read(), 100);
    vi.advanceTimersByTime(500);
  }
  expect(streams).toHaveLength(3);
});
