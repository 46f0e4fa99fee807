import { describe, expect, it } from "vitest";
import type { StoreId } from "@quorate/synod";
import { ManualClock } from "../test-support/manual-clock.test-support.ts";
import { type Priority, TransferWindows } from "./transfer-windows.ts";

const [kibibyte, mebibyte] = [1024, 1024 ** 2];

function createWindow(waitingBytesMax?: number) {
  let nowMs = 0;
  const windows = new TransferWindows({ now: () => nowMs, after: () => () => {} }, { roundMs: 1_000, waitingBytesMax });
  const stores = ["b" as StoreId];
  const window = {
    get bytes() {
      return windows.bytesOf(stores);
    },
    begin: (bytes: number) => windows.begin(stores, bytes),
    admit: (bytes: number) => windows.admit(stores, bytes),
  };
  /** Sends a fraction of the window over a link with a round trip of 20 ms, and returns the window afterwards. */
  const send = (tookMs: number, fraction = 1): number => {
    const end = window.begin(fraction * window.bytes);
    nowMs += tookMs;
    end({ idleMs: 20 });
    return window.bytes;
  };
  return { window, send, pause: (ms: number) => (nowMs += ms) };
}

describe("a transfer window (R54)", () => {
  it("doubles in each round trip while nothing queues, and halves when much does", () => {
    const { send } = createWindow();
    expect([20, 20, 20, 145, 500, 500, 500].map((ms) => send(ms) / kibibyte)).toEqual([
      128, 256, 512, 512, 256, 128, 128,
    ]);
  });

  it.each([
    [undefined, 8 * mebibyte],
    [4 * mebibyte, 2 * mebibyte],
  ])("with a receiver's queue of %s bytes, ends at %d", (waitingBytesMax, expected) => {
    const { send } = createWindow(waitingBytesMax);
    expect(Array.from({ length: 10 }, () => send(20)).at(-1)).toBe(expected);
  });

  it("starts small again when nothing has arrived for a round timeout", () => {
    const { window, send, pause } = createWindow();
    expect([send(20), send(20)]).toEqual([128 * kibibyte, 256 * kibibyte]);
    const endLost = window.begin(1);
    pause(1_001);
    endLost();
    expect([window.bytes, send(20)]).toEqual([32 * kibibyte, 128 * kibibyte]);
  });

  it("falls to its first size once the usual one has queued for half a round timeout, and recovers", () => {
    const { send } = createWindow();
    expect([send(20, 0.01), send(600), send(20)]).toEqual([128 * kibibyte, 32 * kibibyte, 128 * kibibyte]);
  });

  it("stays small on a link of 1 Mbit/s", () => {
    const { window, send } = createWindow();
    const sizes = Array.from({ length: 10 }, () => send(20 + window.bytes / 125));
    expect(Math.max(...sizes)).toBeLessThan(64 * kibibyte);
  });

  it("does not grow while it is mostly unused", () => {
    expect(createWindow().send(20, 0.25)).toBe(128 * kibibyte);
  });

  it("grows although every sync of the receiver is slow", () => {
    const { send } = createWindow();
    expect(send(320, 0.25)).toBe(128 * kibibyte);
    expect(send(320)).toBeGreaterThan(200 * kibibyte);
  });

  it("does not grow if a single value fills a narrow link", () => {
    const { send } = createWindow();
    expect([send(860, 32), send(860, 8)]).toEqual([128 * kibibyte, 128 * kibibyte]);
  });

  it("admits transfers in order, and a lost one makes room too", async () => {
    const { window } = createWindow();
    const endFirst = await window.admit(mebibyte);
    const admitted: number[] = [];
    for (const bytes of [mebibyte, 1]) void window.admit(bytes).then(() => admitted.push(bytes));
    await Promise.resolve();
    expect(admitted).toEqual([]);
    endFirst();
    await Promise.resolve();
    expect(admitted).toEqual([mebibyte]);
  });
});

describe("the windows of a node (R54)", () => {
  /** Each transfer fills the windows of its stores, whose names are letters. */
  function createWindows() {
    const windows = new TransferWindows(new ManualClock(), { roundMs: 1_000 });
    const running = new Map<string, () => void>();
    const settled = async () => (await Promise.resolve(), [...running.keys()]);
    const admit = (name: string, stores: string, priority?: Priority) => {
      void windows.admit(stores.split("") as StoreId[], mebibyte, priority).then((end) => running.set(name, end));
      return settled();
    };
    const end = (name: string) => (running.get(name)?.(), running.delete(name), settled());
    return { admit, end };
  }

  it("hold up only the transfers of their own stores, which do not overtake each other", async () => {
    const { admit, end } = createWindows();
    await admit("first", "b");
    expect(await admit("other", "c")).toEqual(["first", "other"]);
    await admit("round", "bc");
    await admit("later", "c");
    expect(await end("other")).toEqual(["first"]);
    expect(await end("first")).toEqual(["round"]);
  });

  it("let a client pass the background, which still has one transfer", async () => {
    const { admit, end } = createWindows();
    await admit("copy", "b");
    await admit("next copy", "b");
    expect(await admit("list", "b", "client")).toEqual(["copy", "list"]);
    expect(await admit("next list", "b", "client")).toEqual(["copy", "list"]);
    expect(await end("copy")).toEqual(["list", "next copy"]);
  });
});

it("a transfer waits for a full window no longer than its caller's deadline", async () => {
  const [clock, stores] = [new ManualClock(), ["b" as StoreId]];
  const windows = new TransferWindows(clock, { roundMs: 1_000 });
  windows.begin(stores, mebibyte, "client");
  const startedAtMs = clock.now();
  await clock.run(windows.admit(stores, kibibyte, "client", startedAtMs + 500));
  expect(clock.now() - startedAtMs).toBe(500);
});
