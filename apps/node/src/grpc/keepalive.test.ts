import { EventEmitter } from "node:events";
import type { ServerHttp2Session } from "node:http2";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { replaceKeepalive } from "./keepalive.ts";

const timeoutMs = 3_000;

class FakeSession extends EventEmitter {
  readonly socket = { bytesRead: 0, bytesWritten: 0 };
  destroyed = false;
  reply = (): void => {};

  ping(onReply: () => void): void {
    this.reply = onReply;
  }

  destroy(): void {
    this.destroyed = true;
  }
}

function openSession(): FakeSession {
  const session = new FakeSession();
  replaceKeepalive(session as unknown as ServerHttp2Session, timeoutMs);
  return session;
}

/** Lets a ping become due, and returns how long the connection survives without a reply. */
function measureSurvivalMs(session: FakeSession, onSecond: (elapsedMs: number) => void = () => {}): number {
  session.ping(() => {});
  let elapsedMs = 0;
  for (; !session.destroyed && elapsedMs < 600_000; elapsedMs += 1_000) {
    onSecond(elapsedMs);
    vi.advanceTimersByTime(1_000);
  }
  return elapsedMs;
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it("destroys an idle connection that does not answer a ping", () => {
  expect(measureSurvivalMs(openSession())).toBe(timeoutMs);
});

it("waits for as long as the data ahead of the ping takes at 1 Mbit/s", () => {
  const session = openSession();
  session.socket.bytesWritten = 1_000_000;
  expect(measureSurvivalMs(session)).toBe(timeoutMs + 8_000);
});

it("does not allow for data that an earlier reply has confirmed", () => {
  const session = openSession();
  session.socket.bytesWritten = 1_000_000;
  session.ping(() => {});
  session.reply();
  expect(measureSurvivalMs(session)).toBe(timeoutMs);
});

it("keeps a connection while an upload arrives ahead of the reply", () => {
  const session = openSession();
  const upload = (elapsedMs: number): void => void (elapsedMs < 30_000 && session.socket.bytesRead++);
  expect(measureSurvivalMs(session, upload)).toBe(30_000 + timeoutMs);
});
