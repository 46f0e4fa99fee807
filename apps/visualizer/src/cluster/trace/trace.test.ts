import { planOfSeed, planWith, runSeed } from "@quorate/simulator";
import { describe, expect, it } from "vitest";
import { rowCountOf } from "../../ui/space-time/model.ts";
import {
  type Filter,
  filterEvents,
  kindGroups,
  nodesOf,
  matchTransmissions,
  nodeStatesAt,
  buildTraceDiagram,
} from "./model.ts";
import { type TraceFile, readTrace } from "./read.ts";
import { rowOfStep } from "../diagram.ts";

const all: Filter = { node: "", key: "", kinds: kindGroups };

/** The file of a short run with faults, as the simulator writes it. */
async function simulateTraceFile(faults: Record<string, number>): Promise<TraceFile> {
  const plan = planWith(planOfSeed(3), { operations: 30, keys: 2, faults, storm: { crash: 3 }, stormMs: 30 });
  const { trace, timeline, ...result } = await runSeed(3, { plan, traceEvents: 100_000 });
  void timeline;
  return readTrace(JSON.stringify({ format: 1, ...result, events: trace }));
}

describe("trace viewer", () => {
  it("parses a trace written by the simulator", async () => {
    const file = await simulateTraceFile({});
    expect(file).toMatchObject({ seed: 3, violation: undefined });
    expect(file.events.length).toBeGreaterThan(100);
  });

  it.each([
    ["send", null],
    ["send", { address: 5 }],
    ["arrive", { address: "sim://n1", messages: null }],
    ["arrive", { address: "sim://n1", messages: [null] }],
    ["send", { from: "n1", seen: [] }],
    ["send", { seen: "n2" }],
    ["durable", { registers: [null] }],
    ["durable", { registers: [{ key: 7 }] }],
    ["durable", { registers: [{ key: "k", promised: { epoch: 1, counter: 2 } }] }],
  ])("rejects a %s event with malformed data: %j", (kind, data) => {
    const start = { atMs: 0, kind: "start", where: "n1", detail: "" };
    const events = [start, { atMs: 1, kind, where: "n1", detail: "", data }];
    expect(() => readTrace(JSON.stringify({ format: 1, events }))).toThrow("event 1 must have");
  });

  it("rejects a file that is not a valid trace with a descriptive error", () => {
    const wrong: readonly (readonly [string, RegExp])[] = [
      ["  12 ms  n1 send", /not valid JSON.*\.txt/],
      ["[1]", /not a trace/],
      ['{"format":2,"events":[]}', /format 1, got 2/],
      ['{"format":1,"events":[]}', /no events/],
      ['{"format":1,"events":[{"atMs":1,"kind":"send","where":"n1"}]}', /event 0 must have/],
    ];
    for (const [text, reason] of wrong) expect(() => readTrace(text)).toThrow(reason);
  });

  it("matches every arrival to its send event, including duplicates", async () => {
    const { events } = await simulateTraceFile({ loss: 0.1, duplicate: 0.3, reorder: 0.3 });
    const transmissions = matchTransmissions(events);
    const arrivals = events.filter(({ kind }) => kind === "arrive").length;
    expect(transmissions.filter(({ arrived }) => arrived !== undefined).length).toBe(arrivals);
    expect(transmissions.some(({ isCopy }) => isCopy)).toBe(true);
    expect(transmissions.some(({ arrived }) => arrived === undefined)).toBe(true);
    for (const { sent, arrived } of transmissions) {
      if (arrived === undefined) continue;
      const [from, to] = [events[sent], events[arrived]];
      expect(from?.kind).toBe("send");
      expect(arrived).toBeGreaterThan(sent);
      expect(to?.data).toEqual(from?.data);
    }
  });

  it("finds a key in the messages of a transaction", () => {
    const data = { messages: [{ body: { kind: "acceptAll", keys: ["alice", "bob"] } }] };
    const events = [{ atMs: 0, kind: "send", where: "n1", detail: "to sim://n2: @3 acceptAll#7", data }];
    expect(filterEvents(events, { ...all, key: "bob" })).toEqual([0]);
    expect(filterEvents(events, { ...all, key: "carol" })).toEqual([]);
  });

  it("draws one row per displayed event and maps events to their rows", async () => {
    const { events } = await simulateTraceFile({ loss: 0.1 });
    const transmissions = matchTransmissions(events);
    const shown = filterEvents(events, all);
    expect(shown.length).toBe(events.length);
    const diagram = buildTraceDiagram(events, transmissions, shown);
    expect(rowCountOf(diagram)).toBe(events.length);
    const known = new Set(diagram.processes.map(({ id }) => id));
    for (const { from, to } of diagram.arrows) expect([known.has(from), known.has(to)]).toEqual([true, true]);

    const one = filterEvents(events, { ...all, node: "n2", kinds: ["frames", "faults"] });
    expect(one.length).toBeGreaterThan(0);
    expect(one.length).toBeLessThan(shown.length);
    for (const index of one) expect(JSON.stringify(events[index])).toContain("n2");
    expect(rowCountOf(buildTraceDiagram(events, transmissions, one))).toBeLessThanOrEqual(one.length);
    expect(rowOfStep(one, one[5] ?? 0)).toBe(5);
    expect(rowOfStep(one, (one[5] ?? 0) - 1)).toBe(4);
  });

  it("shows a violation regardless of the filter, at the node of the preceding event", () => {
    const events = [
      { atMs: 0, kind: "start", where: "n1", detail: "" },
      { atMs: 1, kind: "durable", where: "n1", detail: "k=1.1/1" },
      { atMs: 1, kind: "violation", where: "one value per ballot", detail: "two" },
    ];
    const shown = filterEvents(events, { node: "n9", key: "none", kinds: [] });
    expect(shown).toEqual([2]);
    expect(buildTraceDiagram(events, [], shown).marks).toEqual([
      { process: "n1", at: 0, kind: "violation", label: "one value per ballot violation two" },
    ]);
  });

  it("reconstructs the state of each node at a given event", async () => {
    const { events } = await simulateTraceFile({});
    const last = nodeStatesAt(events, events.length - 1);
    expect(last.map(({ name }) => name)).toEqual(nodesOf(events));
    const index = events.findIndex(
      ({ kind, data }) => kind === "durable" && JSON.stringify(data).includes('"accepted":{"epoch"'),
    );
    const { where, data } = events[index] as {
      where: string;
      data: { registers: { key: string; accepted: unknown }[] };
    };
    const node = nodeStatesAt(events, index).find(({ name }) => name === where);
    for (const { key, accepted } of data.registers) {
      expect(node?.registers.find((register) => register.key === key)?.accepted).toEqual(accepted);
    }
    const crash = events.findIndex(({ kind }) => kind === "crash");
    const crashed = events[crash]?.where;
    expect(nodeStatesAt(events, crash).find(({ name }) => name === crashed)?.isUp).toBe(false);
    expect(nodeStatesAt(events, crash - 1).find(({ name }) => name === crashed)?.isUp).toBe(true);
  });

  it("clears the epoch and registers of a node whose disk was wiped", () => {
    const events = [
      { atMs: 0, kind: "start", where: "n1", detail: "" },
      {
        atMs: 1,
        kind: "durable",
        where: "n1",
        detail: "",
        data: { registers: [{ key: "k", promised: {}, accepted: {} }] },
      },
      { atMs: 2, kind: "crash", where: "n1", detail: "disk wiped" },
    ];
    expect(nodeStatesAt(events, 1)[0]?.registers.length).toBe(1);
    expect(nodeStatesAt(events, 2)[0]).toMatchObject({ isUp: false, epoch: 0, registers: [] });
  });

  it("matches an arrival to the right send event if two frames differ only in their peers' durable batch numbers", () => {
    const createFrame = (durable: number) => ({
      address: "sim://n2",
      from: { process: "p" },
      seen: [{ process: "q", durable }],
      messages: [],
    });
    const events = [
      { atMs: 0, kind: "send", where: "n1", detail: "", data: createFrame(1) },
      { atMs: 0, kind: "send", where: "n1", detail: "", data: createFrame(2) },
      { atMs: 1, kind: "arrive", where: "n2", detail: "", data: createFrame(2) },
    ];
    expect(matchTransmissions(events)).toEqual([
      { sent: 0, arrived: undefined, isCopy: false },
      { sent: 1, arrived: 2, isCopy: false },
    ]);
  });
});
