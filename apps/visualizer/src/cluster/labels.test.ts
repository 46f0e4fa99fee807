import { describe, expect, it } from "vitest";
import { clusterKeyOf, clusterKeys } from "./keys.ts";
import { rules } from "./rules.ts";
import { runCommands, put } from "./view.test-support.ts";
import {
  formatConfiguration,
  describeEvent,
  describeFrame,
  frameStyleOf,
  describeNode,
  describeOutcome,
  validateText,
} from "./labels.ts";
import { changePhases } from "../ui/labels.ts";

describe("cluster page labels", () => {
  it("describe a complete membership change without exposing internal step names", async () => {
    const playback = await runCommands([put, { kind: "change", node: "n1", target: ["n1", "n2", "n4"], replace: [] }]);
    const feed = playback.chronicle.entries.map(describeEvent);
    expect(feed.join("\n")).not.toMatch(/reconfig-|link\/|undefined/);
    expect(feed).toContain("n1 copies the keys to the new set (R6, R7)");
    expect(feed.some((line) => /^n4 adopted epoch 5 \(R3, R4\)$/.test(line))).toBe(true);
    expect(formatConfiguration(playback.view.chain.at(-2) as never)).toBe("epoch 4, joint: n1 n2 n3 and n1 n2 n4");
    expect(playback.view.nodes.map(describeNode)).toContain("n3: retired, epoch 5");
    for (const path of playback.chronicle.paths)
      expect(`${frameStyleOf(path)} ${describeFrame(path)}`).not.toMatch(/undefined/);
  });

  it("classify the confirm message of a read as a read, not as a membership change", async () => {
    const playback = await runCommands([
      put,
      { kind: "operate", node: "n1", operation: "get", key: "colour", value: "" },
    ]);
    const descriptions = playback.chronicle.paths.map((path) => `${frameStyleOf(path)} ${describeFrame(path)}`);
    expect(descriptions.some((description) => description.startsWith("read confirm"))).toBe(true);
    expect(descriptions.some((description) => description.startsWith("change confirm"))).toBe(false);
  });

  it("describe the messages and the record of a transaction", async () => {
    const playback = await runCommands([{ kind: "transfer", node: "n1", from: "a", to: "b", amount: 1 }], { seed: 1 });
    await playback.advance({ kind: "time", ms: 100 });
    const { paths, entries } = playback.chronicle;
    const requests = paths
      .filter(({ to }) => to === "n2")
      .map((path) => `${frameStyleOf(path)}: ${describeFrame(path)}`);
    expect(requests).toEqual([
      expect.stringMatching(/^prepare: prepareAll a, b \d+\.\d+ n1$/),
      "accept: acceptAll a, b",
      "commit: commit a, b",
      "forget: forget",
    ]);
    expect(entries.map(describeEvent)).toContain("n2 synced to disk: transaction record (R18)");
    expect(playback.view.nodes.map(describeNode)).toContain("n2: member, epoch 3, record: committed");
  });

  it("show a frame as a ticket notice only if it carries nothing else", () => {
    const ballot = { epoch: 3, counter: 6, by: "n1" };
    const ticket = { isAnswer: false, what: "ticket", key: undefined, ballot, why: undefined };
    const frames = [[ticket], [ticket, { ...ticket, what: "accept", key: "k" }]].map((messages) => ({
      messages,
      isCopy: false,
    }));
    expect(frames.map(frameStyleOf)).toEqual(["ticket", "accept"]);
    expect(frames.map(describeFrame)).toEqual(["ticket 3.6 n1", "accept k 3.6 n1 and 1 more"]);
  });

  it("include an explanation of every cited rule and every membership change phase", async () => {
    const playback = await runCommands([put]);
    await playback.do({ kind: "change", node: "n1", target: ["n1", "n2", "n4"], replace: [] });
    const phases = new Set<string>();
    for (let count = 0; count < 400; count++) {
      await playback.advance({ kind: "event" });
      if (playback.view.progress !== undefined) phases.add(playback.view.progress.phase);
    }
    expect(phases.size).toBeGreaterThan(2);
    for (const phase of phases) expect(changePhases[phase]).toMatch(/^[A-Z][a-z-]+: /);
    const named = new Set(playback.chronicle.entries.flatMap((entry) => describeEvent(entry).match(/\bR\d+\b/g) ?? []));
    expect(named.size).toBeGreaterThan(5);
    for (const rule of named) expect(rules).toHaveProperty(rule);
  });

  it("name the first non-ASCII character in an invalid key or value", () => {
    expect(validateText("Key", "colour ~ 1")).toBeUndefined();
    expect(validateText("Key", "città")).toMatch(/^Key: .*“à”/);
    expect(validateText("Value", "blu ✓")).toMatch(/^Value: .*“✓”/);
  });

  it("distinguish an unknown outcome from an operation that was not applied", () => {
    const operation = { id: 1, node: "n1", key: "k", asked: "put a", answer: "the node died" } as const;
    expect(describeOutcome({ ...operation, state: "unknown" })).toBe("outcome unknown: the node died");
    expect(describeOutcome({ ...operation, state: "not-applied" })).toMatch(/^not applied/);
  });

  it("bind each shortcut key to one command, and ignore Ctrl combinations", () => {
    const keys = clusterKeys.flatMap((binding) => binding.keys);
    expect(new Set(keys).size).toBe(keys.length);
    const press = { altKey: false, ctrlKey: false, metaKey: false };
    expect(clusterKeyOf({ ...press, key: "D" })).toBe("deliver");
    expect(clusterKeyOf({ ...press, key: "d", ctrlKey: true })).toBeUndefined();
    expect(clusterKeyOf({ ...press, key: "z" })).toBeUndefined();
  });
});
