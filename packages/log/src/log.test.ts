// @isolated: uses the state of the process
import { setImmediate } from "node:timers/promises";
import type { ListOptions } from "@quorate/client";
import { eventually } from "@quorate/harness/wait";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { type Log, type LogEntry, openLog, type ReadOptions } from "./log.ts";
import { FakeCluster } from "./fake-cluster.test-support.ts";

type Note = string;

const createEvents = (count: number, from = 0): Note[] =>
  Array.from({ length: count }, (_, index) => `note ${from + index}`);

const readAll = <Event>(log: Log<Event>, options?: ReadOptions) => Array.fromAsync(log.read(options));

/** The expected entries if each event was appended in a batch of its own. */
const singleEventEntries = (events: readonly Note[], from = 0): LogEntry<Note>[] =>
  events.map((event, index) => ({ position: (from + index) * 1_000, event }));

/** The key of the batch with this number. */
const keyOf = (position: number): string => `log/notes/events/${String(position).padStart(16, "0")}`;

// The number of reads in an append depends on the time since the last one.
beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => void vi.useRealTimers());

describe("a log", () => {
  it("returns events in append order from any position", async () => {
    const log = openLog<Note>(new FakeCluster().client(), "notes");
    expect(await readAll(log)).toEqual([]);
    expect(await log.bounds()).toEqual({ begin: 0, end: 0 });
    expect(await log.append(createEvents(3))).toEqual({ position: 0 });
    expect(await log.append(createEvents(2, 3))).toEqual({ position: 1_000 });
    const entries = await readAll(log);
    expect(entries.map(({ event }) => event)).toEqual(createEvents(5));
    expect(entries.map(({ position }) => position)).toEqual([0, 1, 2, 1_000, 1_001]);
    for (const [index, { position }] of entries.entries()) {
      expect(await readAll(log, { from: position })).toEqual(entries.slice(index));
      expect(await readAll(log, { from: position + 1 })).toEqual(entries.slice(index + 1));
    }
    expect(await log.bounds()).toEqual({ begin: 0, end: 2_000 });
  });

  it("needs two round trips for an uncontended append, and batches concurrent appends into one write", async () => {
    const cluster = new FakeCluster();
    const log = openLog<Note>(cluster.client(), "notes");
    await log.append(["first"]);
    cluster.calls.length = 0;
    await log.append(["second"]);
    expect(cluster.calls).toEqual([`compareAndSet ${keyOf(1)}`, "get log/notes/bounds"]);
    cluster.calls.length = 0;
    const positions = await Promise.all(createEvents(100).map((note) => log.append([note])));
    expect(positions.map(({ position }) => position)).toEqual(createEvents(100).map((_, index) => 2_000 + index));
    expect(cluster.calls).toHaveLength(2);
  });

  it("does not read between the attempts of an append that conflicts with other writers on a slow cluster", async () => {
    const cluster = new FakeCluster();
    const [log, other] = [openLog<Note>(cluster.client(), "notes"), openLog<Note>(cluster.client(), "notes")];
    await log.append(["first"]);
    for (const note of createEvents(5)) await other.append([note]);
    cluster.calls.length = 0;
    cluster.beforeCall = () => void vi.advanceTimersByTime(500);
    expect(await log.append(["mine"])).toEqual({ position: 6_000 });
    const kinds = cluster.calls.map((call) => call.split(" ")[0]).join(" ");
    expect(kinds).toBe(`${"compareAndSet ".repeat(4)}update get list compareAndSet get`);
  });

  it("stores the events of concurrent writers exactly once and in each writer's order", async () => {
    const cluster = new FakeCluster();
    const writers = ["a", "b", "c"].map((name) => ({ name, log: openLog<string>(cluster.client(), "notes") }));
    await Promise.all(
      writers.map(async ({ name, log }) => {
        for (let turn = 0; turn < 50; turn++) await log.append([`${name}${turn}`, `${name}${turn}'`]);
      }),
    );
    const events = (await readAll(openLog<string>(cluster.client(), "notes"))).map(({ event }) => event);
    expect(events).toHaveLength(300);
    for (const { name } of writers) {
      const own = Array.from({ length: 50 }, (_, turn) => [`${name}${turn}`, `${name}${turn}'`]).flat();
      expect(events.filter((event) => event.startsWith(name))).toEqual(own);
    }
  });

  it.each(["lost-before", "lost-after"] as const)(
    "appends exactly once after a connection failure (%s)",
    async (fault) => {
      const cluster = new FakeCluster();
      const log = openLog<Note>(cluster.client(), "notes");
      await log.append(["first"]);
      let faults = 2;
      cluster.beforeCall = (call) => (call === `compareAndSet ${keyOf(1)}` && faults-- > 0 ? fault : undefined);
      expect(await log.append(["second"])).toEqual({ position: 1_000 });
      await log.append(["third"]);
      expect(await readAll(log)).toEqual(singleEventEntries(["first", "second", "third"]));
    },
  );

  it("retries at the next position if its write was lost and another writer took the position", async () => {
    const cluster = new FakeCluster();
    const [log, other] = [openLog<Note>(cluster.client(), "notes"), openLog<Note>(cluster.client(), "notes")];
    await log.append(["first"]);
    let isFirst = true;
    cluster.beforeCall = async (call) => {
      if (!isFirst || call !== `compareAndSet ${keyOf(1)}`) return undefined;
      isFirst = false;
      await other.append(["theirs"]);
      return "lost-before";
    };
    expect(await log.append(["mine"])).toEqual({ position: 2_000 });
    expect(await readAll(log)).toEqual(singleEventEntries(["first", "theirs", "mine"]));
  });

  it("finds its end without listing all batches", async () => {
    const cluster = new FakeCluster();
    const [log, writer] = [openLog<Note>(cluster.client(), "notes"), openLog<Note>(cluster.client(), "notes")];
    const late = openLog<Note>(cluster.client(), "notes");
    for (let turn = 0; turn < 2_500; turn++) await (turn === 0 ? late : writer).append([`note ${turn}`]);
    for (const log of [late, openLog<Note>(cluster.client(), "notes")]) {
      cluster.calls.length = 0;
      await log.append(["mine"]);
      expect(cluster.calls.length).toBeLessThan(10);
      expect(cluster.calls.filter((call) => call.startsWith("list"))).toEqual([`list ${keyOf(1_998)}`]);
    }
    expect((await log.bounds()).end).toBe(2_502_000);
  });

  it("splits batches if a node rejects them as too large", async () => {
    const cluster = new FakeCluster();
    cluster.valueBytesMax = 3_000;
    const log = openLog<string>(cluster.client(), "notes");
    const large = createEvents(20).map((note) => note.padEnd(1_000, "."));
    await Promise.all(large.map((note) => log.append([note])));
    expect((await readAll(log)).map(({ event }) => event)).toEqual(large);
    await expect(log.append(["x".repeat(3_000)])).rejects.toMatchObject({ reason: "VALUE_TOO_LARGE" });
  });

  it("is isolated from other logs whose names overlap or contain slashes", async () => {
    const client = new FakeCluster().client();
    const names = ["a", "a/events", "a/b", "a%2Fb", "log/a"];
    for (const name of names) await openLog<string>(client, name).append([name]);
    for (const name of names) expect(await readAll(openLog<string>(client, name))).toEqual(singleEventEntries([name]));
  });

  it("rejects invalid arguments without writing", async () => {
    const cluster = new FakeCluster();
    const log = openLog<unknown>(cluster.client(), "notes");
    const rejections: readonly [Promise<unknown>, string][] = [
      [log.append([]), "1 to 1000 events"],
      [log.append(createEvents(1_001)), "1 to 1000 events"],
      [log.append([{ at: Number.NaN }]), "NaN at events[0].at is not JSON-serializable"],
      [log.append(["a"], { timeoutMs: 0 }), "timeoutMs must be"],
      [readAll(log, { from: -1 }), "from must be"],
      [log.trim(0.5), "before must be"],
    ];
    for (const [rejected, message] of rejections) {
      await expect(rejected).rejects.toMatchObject({ reason: "INVALID_ARGUMENT", outcome: "not-applied" });
      await expect(rejected).rejects.toThrow(message);
    }
    expect(cluster.entries.size).toBe(0);
    await log.append(["a"]);
    await expect(log.trim(2_000)).rejects.toThrow(/at most 1000.*notes.*got 2000/);
    expect(() => openLog(cluster.client(), "")).toThrow(TypeError);
  });
});

describe("a stalled append", () => {
  it("rejects on timeout or abort, with outcome unknown if it was sent and not-applied otherwise", async () => {
    const cluster = new FakeCluster();
    const log = openLog<Note>(cluster.client(), "notes");
    await log.append(["first"]);
    let unblock = (): void => {};
    const stuck = new Promise<undefined>((resolve) => {
      unblock = () => resolve(undefined);
    });
    cluster.beforeCall = (call) => (call.startsWith("compareAndSet") ? stuck : undefined);
    const stop = new AbortController();
    const [late, begun] = [log.append(["late"], { timeoutMs: 1 }), log.append(["b"], { signal: stop.signal })];
    await expect(late).rejects.toMatchObject({ reason: "DEADLINE", outcome: "unknown" });
    const waiting = log.append(["waiting"], { signal: stop.signal });
    stop.abort("enough");
    await expect(begun).rejects.toMatchObject({ reason: "CANCELLED", outcome: "unknown", cause: "enough" });
    await expect(waiting).rejects.toMatchObject({ reason: "CANCELLED", outcome: "not-applied" });
    unblock();
    expect(await log.append(["last"])).toEqual({ position: 2_000 });
    expect((await readAll(log)).map(({ event }) => event)).toEqual(["first", "late", "b", "last"]);
  });
});

describe("a trimmed log", () => {
  it("begins at the batch that contains the trim position", async () => {
    const cluster = new FakeCluster();
    const log = openLog<Note>(cluster.client(), "notes");
    for (const from of [0, 3, 6]) await log.append(createEvents(3, from));
    const entries = await readAll(log);
    expect(await log.trim(1_001)).toEqual({ begin: 1_000 });
    expect(await readAll(log)).toEqual(entries.slice(3));
    expect(await log.trim(2_000)).toEqual({ begin: 2_000 });
    expect(await log.trim(0)).toEqual({ begin: 2_000 });
    expect(await log.trim(3_000)).toEqual({ begin: 3_000 });
    expect(await readAll(log)).toEqual([]);
    expect([...cluster.entries.keys()]).toEqual(["log/notes/bounds"]);
    expect(await log.bounds()).toEqual({ begin: 3_000, end: 3_000 });
    expect(await openLog<Note>(cluster.client(), "notes").append(["next"])).toEqual({ position: 3_000 });
  });

  it.each([
    ["bounds", (log: Log<Note>) => log.bounds(), { begin: 1_000, end: 1_000 }],
    ["trim", (log: Log<Note>) => log.trim(1_000), { begin: 1_000 }],
  ])("finds its end in %s while another client trims the last batch", async (_, call, expected) => {
    const cluster = new FakeCluster();
    const [client, other] = [cluster.client(), openLog<Note>(cluster.client(), "notes")];
    await other.append(createEvents(1));
    async function* listKeys(options?: ListOptions): AsyncGenerator<string, void> {
      await other.trim(1_000);
      yield* client.listKeys(options);
    }
    expect(await call(openLog<Note>({ ...client, listKeys }, "notes"))).toEqual(expected);
  });

  it("fails reads before its start with LOG_TRIMMED, including reads in progress", async () => {
    const log = openLog<Note>(new FakeCluster().client(), "notes");
    const large = "x".repeat(1_000_000);
    for (let turn = 0; turn < 12; turn++) await log.append([large]);
    const reading = log.read();
    expect((await reading.next()).value).toEqual({ position: 0, event: large });
    const next = log.follow({ from: 12_000 }).next();
    await log.trim(11_000);
    const error = { reason: "LOG_TRIMMED", outcome: "not-applied", metadata: { begin: "11000" } };
    await expect(readAll(log, { from: 10_999 })).rejects.toMatchObject(error);
    await expect(Array.fromAsync(reading)).rejects.toMatchObject(error);
    await log.append(["next"]);
    expect((await next).value).toEqual({ position: 12_000, event: "next" });
  });

  it("moves the append of a writer with a stale position to the new end", async () => {
    const cluster = new FakeCluster();
    const [sleeper, log] = [openLog<Note>(cluster.client(), "notes"), openLog<Note>(cluster.client(), "notes")];
    await sleeper.append(["first"]);
    for (let turn = 1; turn < 10; turn++) await log.append([`note ${turn}`]);
    await log.trim(10_000);
    expect(await sleeper.append(["late"])).toEqual({ position: 10_000 });
    expect(await readAll(log)).toEqual([{ position: 10_000, event: "late" }]);
    expect([...cluster.entries.keys()].toSorted()).toEqual(["log/notes/bounds", keyOf(10)]);
  });

  it("reports a delete that fails during a slow listing without an unhandled rejection", async () => {
    const cluster = new FakeCluster();
    const client = cluster.client();
    async function* listKeys(options?: ListOptions) {
      for await (const key of client.listKeys(options)) {
        yield key;
        // Node.js reports unhandled rejections between tasks.
        await setImmediate();
      }
    }
    const log = openLog<Note>({ ...client, listKeys }, "notes");
    for (const note of createEvents(3)) await log.append([note]);
    const onUnhandled = vi.fn<() => void>();
    process.on("unhandledRejection", onUnhandled);
    onTestFinished(() => void process.off("unhandledRejection", onUnhandled));

    cluster.beforeCall = (call) => (call === `delete ${keyOf(0)}` ? "lost-before" : undefined);
    await expect(log.trim(2_000)).rejects.toMatchObject({ reason: "OUTCOME_UNKNOWN" });
    expect(onUnhandled).not.toHaveBeenCalled();

    cluster.beforeCall = () => undefined;
    await log.trim(2_000);
    expect(cluster.entries.has(keyOf(0))).toBe(false);
  });

  it("confirms an append whose reply was lost and whose batch was trimmed before the retry", async () => {
    const cluster = new FakeCluster();
    const [log, other] = [openLog<Note>(cluster.client(), "notes"), openLog<Note>(cluster.client(), "notes")];
    await log.append(["first"]);
    let attempts = 0;
    cluster.beforeCall = async (call) => {
      if (call !== `compareAndSet ${keyOf(1)}`) return undefined;
      if (attempts++ === 0) return "lost-after";
      await other.append(["theirs"]);
      await other.trim(3_000);
      return undefined;
    };
    expect(await log.append(["mine"])).toEqual({ position: 1_000 });
    expect(await readAll(log)).toEqual([]);
    expect([...cluster.entries.keys()]).toEqual(["log/notes/bounds"]);
  });

  it("accepts an append from a writer that was idle during a long trim", async () => {
    const cluster = new FakeCluster();
    const [idle, log] = [openLog<Note>(cluster.client(), "notes"), openLog<Note>(cluster.client(), "notes")];
    await idle.append(["first"]);
    for (const note of createEvents(299)) await log.append([note]);
    await log.trim(300_000);
    vi.advanceTimersByTime(101);
    expect(await idle.append(["late"])).toEqual({ position: 300_000 });
    expect(cluster.entries.get("log/notes/bounds")?.value.length).toBeLessThan(4_096);
  });
});

describe("an append that races with a trim", () => {
  /** A producer that has appended once, and a consumer that reads and trims everything. */
  async function createProducerAndConsumer() {
    const cluster = new FakeCluster();
    const [producer, other] = [openLog<Note>(cluster.client(), "notes"), openLog<Note>(cluster.client(), "notes")];
    await producer.append(["first"]);
    const consumed: Note[] = [];
    const consume = async (): Promise<void> => {
      for (const { event } of await readAll(other)) consumed.push(event);
      await other.trim((await other.bounds()).end);
    };
    /** Runs `action` once, before the next call that equals `wanted`. */
    const runBeforeCall = (wanted: string, action: () => Promise<unknown>): void => {
      cluster.beforeCall = async (call) => {
        if (call !== wanted) return undefined;
        cluster.beforeCall = () => undefined;
        await action();
        return undefined;
      };
    };
    const countCopies = async (): Promise<number> => {
      await consume();
      return consumed.filter((event) => event === "mine").length;
    };
    return { memory: cluster, producer, other, consume, before: runBeforeCall, copies: countCopies };
  }

  it.each([0, 99])(
    "is applied once if its batch and %i later ones are read and trimmed before it is confirmed",
    async (later) => {
      const {
        producer,
        other,
        consume,
        before: runBeforeCall,
        copies: countCopies,
      } = await createProducerAndConsumer();
      runBeforeCall("get log/notes/bounds", async () => {
        for (const note of createEvents(later)) {
          await other.append([note]);
          if (note.endsWith("0")) await consume();
        }
        await consume();
      });
      expect(await producer.append(["mine"])).toEqual({ position: 1_000 });
      expect(await countCopies()).toBe(1);
    },
  );

  it("is retried if another writer's batch was trimmed from its position first", async () => {
    const { producer, other, consume, before: runBeforeCall, copies: countCopies } = await createProducerAndConsumer();
    runBeforeCall(`compareAndSet ${keyOf(1)}`, () => other.append(["theirs"]).then(consume));
    expect(await producer.append(["mine"])).toEqual({ position: 2_000 });
    expect(await countCopies()).toBe(1);
  });

  it("is not mistaken for applied when a second, slower trim reads its delayed write", async () => {
    const { memory: cluster, producer, other, consume, copies: countCopies } = await createProducerAndConsumer();
    await other.append(["theirs"]);
    const [listing, written] = [Promise.withResolvers<undefined>(), Promise.withResolvers<undefined>()];
    let lists = 0;
    // The first list finds the end of the log; the second reads the ids.
    cluster.beforeCall = (call) => {
      if (!call.startsWith("list") || ++lists < 2) return undefined;
      cluster.beforeCall = () => undefined;
      listing.resolve(undefined);
      return written.promise;
    };
    const slowTrim = openLog<Note>(cluster.client(), "notes").trim(2_000);
    await listing.promise;
    await consume();
    cluster.beforeCall = (call) => {
      if (call !== "get log/notes/bounds") return undefined;
      written.resolve(undefined);
      return slowTrim.then(() => undefined);
    };
    expect(await producer.append(["mine"])).toEqual({ position: 2_000 });
    expect(await countCopies()).toBe(1);
  });

  it("has an unknown outcome, and is not repeated, once the log no longer records its batch ID", async () => {
    const { producer, other, consume, before: runBeforeCall, copies: countCopies } = await createProducerAndConsumer();
    runBeforeCall("get log/notes/bounds", async () => {
      for (const note of createEvents(100)) await other.append([note]);
      await consume();
    });
    await expect(producer.append(["mine"])).rejects.toMatchObject({ reason: "OUTCOME_UNKNOWN", outcome: "unknown" });
    expect(await producer.append(["next"])).toEqual({ position: 102_000 });
    expect(await countCopies()).toBe(1);
  });

  it("has an unknown outcome if it was trimmed and the bounds have no batch IDs", async () => {
    const { memory: cluster, producer, before: runBeforeCall } = await createProducerAndConsumer();
    runBeforeCall("get log/notes/bounds", () =>
      cluster.client().update("log/notes/bounds", () => ({ begin: 2, reached: 0, late: 0 })),
    );
    await expect(producer.append(["mine"])).rejects.toMatchObject({ outcome: "unknown" });
    expect(await readAll(producer)).toEqual([]);
  });
});

describe("following a log", () => {
  it("yields the existing events and then new ones, until the loop exits", async () => {
    const log = openLog<Note>(new FakeCluster().client(), "notes");
    for (const note of createEvents(2)) await log.append([note]);
    const seen: LogEntry<Note>[] = [];
    const over = (async () => {
      for await (const entry of log.follow({ from: 1_000 })) if (seen.push(entry) === 4) return;
    })();
    await eventually(() => expect(seen.length).toBe(1));
    for (const note of createEvents(2, 2)) await log.append([note]);
    await log.append(["last"]);
    await over;
    expect(seen).toEqual(singleEventEntries([...createEvents(4), "last"]).slice(1));
  });

  it("rejects when its signal is aborted or the awaited position is trimmed", async () => {
    const cluster = new FakeCluster();
    const log = openLog<Note>(cluster.client(), "notes");
    const stop = new AbortController();
    const stopped = log.follow({ signal: stop.signal }).next();
    const behind = log.follow().next();
    await eventually(() => expect(cluster.calls.filter((call) => call.startsWith("list")).length).toBe(2));
    stop.abort();
    await expect(stopped).rejects.toMatchObject({ reason: "CANCELLED" });
    // The follower sees only the new bounds, not the trimmed batches.
    await cluster.client().update("log/notes/bounds", () => ({ begin: 7, reached: 7, late: 0 }));
    await expect(behind).rejects.toMatchObject({ reason: "LOG_TRIMMED" });
  });
});
