import { setImmediate } from "node:timers/promises";
import { zeroBallot } from "@quorate/synod";
import { expect, it } from "vitest";
import { memberOf } from "../test-support/acceptor.test-support.ts";
import { TransferWindows } from "../ranges/transfer-windows.ts";
import { CopyTraffic } from "./copy-traffic.ts";

const roundTripMs = 100;

function createTraffic(isResponsive = () => true) {
  const clock = { nowMs: 0, now: () => clock.nowMs };
  const peers = { roundTripMsOf: () => roundTripMs, quorumRoundTripMs: () => roundTripMs };
  const windows = new TransferWindows({ now: () => clock.now(), after: () => () => {} }, { roundMs: 1_000 });
  const traffic = new CopyTraffic(
    { self: memberOf("a").store, clock, peers, windows, roundMs: 1_000, pageBytesMax: 1e6, isResponsive },
    100,
  );
  /** Reads pages that each take `tookMs`. Returns the registers requested in the last one, and the pause after it. */
  const scan = (name: string, pages: number, tookMs: number): unknown[] => {
    const { body, onPage } = traffic.requestPage({
      kind: "scan",
      epoch: 2,
      member: memberOf(name),
      after: undefined,
      values: false,
    });
    clock.nowMs += tookMs;
    onPage({ keys: [], ballots: [], values: undefined, end: undefined, total: 0 });
    return pages > 1 ? scan(name, pages - 1, tookMs) : [body.kind === "scan" && body.entriesMax, traffic.pauseMs];
  };
  /** The acknowledgements of the copies that were sent, and their recipients. */
  const sent: (readonly [name: string, onFilled: () => void])[] = [];
  /** Requests a copy that fills the window for each store. Resolves with all recipients so far. */
  const fill = async (batch: number, ...names: string[]): Promise<string[]> => {
    const copies = { keys: ["k"], ballots: [zeroBallot], values: [new Uint8Array(traffic.windowBytes)] };
    for (const name of names) {
      const effect = { kind: "fill", epoch: 2, member: memberOf(name), batch, copies } as const;
      void traffic.sendCopies(effect, (onFilled) => sent.push([name, onFilled]));
    }
    await setImmediate();
    return sent.map(([name]) => name);
  };
  return { clock, traffic, scan, sent, fill };
}

it("pages grow to their maximum while stores respond promptly, even distant ones", () => {
  const { scan } = createTraffic();
  expect(scan("b", 1, 3)).toEqual([128, 0]);
  expect(scan("c", 1, 200)).toEqual([128, 0]);
  expect(scan("b", 5, 3)).toEqual([1_024, 0]);
  expect(scan("c", 20, 220)).toEqual([1_024, 0]);
});

it("pages become small and infrequent while a store is busy, within limits", () => {
  const { scan } = createTraffic();
  scan("b", 5, 3);
  expect(scan("b", 2, 30)).toEqual([512, 17]);
  expect(scan("b", 100, 30)).toEqual([128, 17]);
  expect(scan("b", 1, 10_000)).toEqual([128, 100]);
  expect(scan("b", 1, 3)).toEqual([128, 0]);
});

it.each([
  [0, 1],
  [500, -1],
])("a copy that waits in a queue for %d ms changes the window in direction %d (R54)", async (queuedMs, direction) => {
  const { clock, traffic, sent, fill } = createTraffic();
  const windows: number[] = [];
  for (const [batch, delayMs] of [0, 0, queuedMs].entries()) {
    await fill(batch, "d");
    clock.nowMs += roundTripMs + delayMs;
    sent[batch]?.[1]();
    windows.push(traffic.windowBytes);
  }
  const [, before = 0, after = 0] = windows;
  expect(Math.sign(after - before)).toBe(direction);
});

it("the recipients of a large batch take turns, and only a copy that was sent is repeated (R54)", async () => {
  const { sent, fill } = createTraffic();
  expect(await fill(0, "d", "e")).toEqual(["d"]);
  expect(await fill(0, "d", "e")).toEqual(["d", "d"]);
  sent[1]?.[1]();
  expect(await fill(0)).toEqual(["d", "d", "e"]);
});

it("a copy that is overdue or no longer needed makes room for the next (R54)", async () => {
  const { clock, traffic, fill } = createTraffic();
  await fill(0, "d", "e", "f");
  await fill(1, "g");
  clock.nowMs += 2_000;
  traffic.retainBatches([0, 1]);
  expect(await fill(0)).toEqual(["d", "e"]);
  traffic.retainBatches([1]);
  expect(await fill(1)).toEqual(["d", "e", "g"]);
});

it("copies for silent stores take no room (R54)", async () => {
  expect(await createTraffic(() => false).fill(0, "d", "e")).toEqual(["d", "e"]);
});
