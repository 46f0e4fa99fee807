// @isolated: replaces globals
import { eventually, hangMs } from "@quorate/harness/wait";
import { pino } from "pino";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { InFlight } from "@quorate/services/store/base/in-flight";
import { createDaemonHost, stopOnSignals } from "./daemon.ts";
import { ShutdownController, type ShutdownOptions } from "./shutdown-controller.ts";

// The real function replaces the process.
vi.mock("./exit.ts", () => ({ exitWithoutWaiting: (code: number) => process.exit(code) }));

const signals = ["SIGTERM", "SIGINT"] as const;
let codes: (number | string | null | undefined)[];
let now: number;

beforeEach(() => {
  now = 0;
  codes = [];
  vi.spyOn(process, "exit").mockImplementation((code) => {
    codes.push(code);
    return undefined as never;
  });
});

afterEach(() => {
  vi.restoreAllMocks();
  for (const signal of signals) process.removeAllListeners(signal);
});

function setUpRemovedNode(close: () => Promise<void>): void {
  const log = pino({ level: "silent" });
  const clock = { now: () => now, after: () => () => {} };
  const exits = new ShutdownController({
    name: "n1",
    replica: () => undefined,
    log,
    host: createDaemonHost(log),
    health: { stop: () => undefined },
    inFlight: new InFlight(),
    watchers: { drain: () => {} },
    stop: () => {},
    transport: { close },
    grpc: { drain: () => {}, stop: () => Promise.resolve() },
    http: { stop: () => Promise.resolve() },
    limiter: { waitUntilClosed: () => Promise.resolve() },
    clock,
  } as unknown as ShutdownOptions);
  stopOnSignals(exits, clock, log);
  // Extends the grace period beyond the deadline of any wait, so that only a signal can end it.
  exits.stopAfterRemoval(-10 * hangMs);
}

describe("a removed node during its grace period", () => {
  it("shuts down gracefully, without waiting, on the first signal", async () => {
    setUpRemovedNode(() => Promise.resolve());
    process.emit("SIGTERM", "SIGTERM");
    await eventually(() => expect(codes).toEqual([0]));
  });

  it("exits immediately with code 1 on a second signal", async () => {
    setUpRemovedNode(() => new Promise(() => {}));
    process.emit("SIGTERM", "SIGTERM");
    expect(codes).toEqual([]);
    now += 100;
    process.emit("SIGTERM", "SIGTERM");
    expect(codes[0]).toBe(1);
  });

  it("treats a duplicate signal within 100 ms, as `timeout` sends it, as one signal", async () => {
    setUpRemovedNode(() => new Promise(() => {}));
    process.emit("SIGTERM", "SIGTERM");
    now += 99;
    process.emit("SIGTERM", "SIGTERM");
    expect(codes).toEqual([]);
    process.emit("SIGINT", "SIGINT");
    expect(codes[0]).toBe(1);
  });
});
