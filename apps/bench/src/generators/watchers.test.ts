import { hangMs } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import type { Driver, OnChange, WatchTarget } from "./driver.ts";
import { withTimestamp } from "./timestamps.ts";
import { assignWatchRanges, startWatchers } from "./watchers.ts";

const keys = { prefix: "k", count: 1_000, digits: 3 };

describe("assignWatchRanges", () => {
  it("assigns each watcher all keys, a prefix or one key, depending on the number of watchers", () => {
    expect(assignWatchRanges(keys, 1)).toEqual(["k/"]);
    expect(assignWatchRanges(keys, 100).slice(0, 13)).toEqual(
      Array.from({ length: 13 }, (_, n) => `k/${n < 10 ? "0" : ""}${n}`),
    );
    const many = assignWatchRanges(keys, 10_000);
    expect([many[0], many[999], many[1_000]]).toEqual(["k/000", "k/999", "k/000"]);
    expect(new Set(many).size).toBe(1_000);
  });
});

describe("startWatchers", () => {
  it("counts the events of each watcher and measures their delivery latency", async () => {
    const { driver, put, onChange } = fakeStore();
    const watchers = await startWatchers(driver, { keys, watchers: 10_000, withinMs: hangMs });
    const load = sleepBriefly().then(async () => {
      put("k/007");
      await sleepBriefly();
      onChange();
    });
    const report = await watchers.record(0, load);
    expect(report).toMatchObject({ operations: 10, errors: {} });
    expect(report.latencies.p50Ms).toBeGreaterThan(5);
  });

  it("waits for the final value of each key, but not for older values", async () => {
    const { driver, put, onChange } = fakeStore();
    const watchers = await startWatchers(driver, { keys, watchers: 1, withinMs: hangMs });
    put("k/007");
    onChange();
    put("k/007");
    const report = watchers.record(0, Promise.resolve());
    await sleepBriefly();
    onChange();
    expect(await report).toMatchObject({ operations: 1, errors: {} });
  });

  it("counts each final value that a watcher never received as a failure", async () => {
    const { driver, put } = fakeStore();
    const watchers = await startWatchers(driver, { keys, watchers: 10_000, withinMs: hangMs }, 20);
    put("k/007");
    put("k/008");
    const report = await watchers.record(0, Promise.resolve());
    expect(report).toMatchObject({ operations: 0, errors: { "final state not delivered": 20 } });
  });
});

/** A fake store that sends its current entries to its watchers whenever `onChange` is called. */
function fakeStore(): {
  readonly driver: Driver;
  readonly put: (key: string) => void;
  readonly onChange: () => void;
} {
  const entries = new Map<string, Uint8Array>([["k/000", Buffer.from("of another load")]]);
  const watches: { readonly what: WatchTarget; readonly onChange: OnChange }[] = [];
  const noop = async (): Promise<void> => undefined;
  return {
    driver: {
      put: noop,
      get: noop,
      modify: async () => 0,
      prepare: noop,
      transfer: async () => 0,
      list: async () => [...entries].map(([key, value]) => ({ key, value })),
      watch: async (what, onChange) => void watches.push({ what, onChange }),
      close: () => undefined,
    },
    put: (key) => void entries.set(key, withTimestamp(Buffer.alloc(8))),
    onChange() {
      for (const { what, onChange } of watches) {
        for (const [key, value] of entries) {
          if (key !== "k/000" && ("key" in what ? key === what.key : key.startsWith(what.prefix))) onChange(key, value);
        }
      }
    },
  };
}

function sleepBriefly(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, 10));
}
