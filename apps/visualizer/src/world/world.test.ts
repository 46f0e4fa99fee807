import { describe, expect, it } from "vitest";
import { replaceOnce, findPreset } from "../texts/presets.ts";
import { possibleActions, compileScenario, initialWorld } from "./index.ts";
import { keyOfWorld } from "./key.test-support.ts";
import { TestRun, compileWith } from "./stage.test-support.ts";

const engine = findPreset("launch")?.engine ?? "";

describe("simulated proposer", () => {
  it("sends requests to all acceptors, waits for a majority, and finishes with its program's result", () => {
    const play = new TestRun(compileWith()).start(0);
    expect(play.titles).toStrictEqual(["prepare 100 · Lee → A0", "prepare 100 · Lee → A1", "prepare 100 · Lee → A2"]);
    expect(play.rejectionReason({ kind: "step", general: 0 })).toBe("Lee is waiting for messages");
    play.deliverRoundTrip("prepare 100", "Lee", "A2");
    expect(play.world.generals[0]?.phase).toBe("waiting");
    play.deliverRoundTrip("prepare 100", "Lee", "A0");
    expect(play.world.generals[0]?.phase).toBe("ready");
    play.run(0).deliverRoundTrip("accept 100", "Lee", "A0", "A1").run(0);
    expect(play.world.generals[0]).toMatchObject({ phase: "ended", result: "signed off" });
    const slot = { promised: 200, accepted: 100, value: { signed: ["Lee"], launched: false } };
    expect(play.world.acceptors.map(({ disk }) => disk)).toStrictEqual([
      { launch: slot },
      { launch: slot },
      { launch: { promised: 100, accepted: 0, value: undefined } },
    ]);
  });

  it("fails the round once a quorum is impossible, and retries above the conflicting ballot", () => {
    const play = new TestRun(compileWith()).start(0).start(1);
    play.deliverRoundTrip("prepare 101", "Ross", "A0", "A1").run(1);
    play.deliver("prepare 100 · Lee → A0", "refusal of prepare 100 · A0 → Lee");
    expect(play.world.generals[0]?.phase).toBe("waiting");
    play.deliver("prepare 100 · Lee → A1", "refusal of prepare 100 · A1 → Lee").run(0);
    expect(play.titles).toContain("prepare 200 · Lee → A0");
    expect(play.events).toContainEqual({
      kind: "decided",
      general: 0,
      handler: "promise",
      names: ["A0", "A1"],
      as: "refused",
    });
  });

  it("ignores a response to an earlier request and a second response from the same acceptor", () => {
    const play = new TestRun(compileWith()).start(0).perform({ kind: "duplicate", message: 1 });
    play.deliver("prepare 100 · Lee → A0", "prepare 100 · Lee → A0");
    play.deliver("promise 100 · A0 → Lee", "refusal of prepare 100 · A0 → Lee");
    expect(play.events.at(-1)).toMatchObject({ kind: "delivered", counted: false });
    play.perform({ kind: "give-up", general: 0 }).run(0).deliver("prepare 100 · Lee → A1");
    play.deliver("promise 100 · A1 → Lee");
    expect(play.world.generals[0]?.pendingRequest).toMatchObject({ attempt: 2, answers: [] });
  });

  it("reports an unknown outcome when the accept phase times out", () => {
    const play = new TestRun(compileWith()).start(0).deliverRoundTrip("prepare 100", "Lee", "A0", "A1").run(0);
    play.deliverRoundTrip("accept 100", "Lee", "A0").perform({ kind: "give-up", general: 0 }).run(0);
    expect(play.world.operations).toMatchObject([
      { general: 0, key: "launch", action: "sign", message: "Lee", result: "unknown" },
      { general: 0, returned: undefined },
    ]);
  });

  it("loses its memory in a crash and restarts with a new proposer id (R1)", () => {
    const play = new TestRun(compileWith()).start(0).deliverRoundTrip("prepare 100", "Lee", "A0", "A1").run(0);
    play.perform({ kind: "crash-general", general: 0 });
    expect(play.rejectionReason({ kind: "start", general: 0 })).toBe("Lee has crashed and must be restarted first");
    expect(play.world.operations).toMatchObject([{ returned: undefined }]);
    play.perform({ kind: "restart-general", general: 0 });
    expect(play.world.generals[0]).toMatchObject({ phase: "idle", memory: { id: 2, counter: 0, ready: {} } });
    play.start(0);
    expect(play.titles).toContain("prepare 102 · Lee → A0");
    // The new process does not receive responses to the old process's requests.
    play.deliver("accept 100 · Lee → A0", "accepted 100 · A0 → Lee");
    expect(play.events.at(-1)).toMatchObject({ kind: "delivered", counted: false });
  });

  it("reports the position of a runtime error and can be started again", () => {
    const machine = "const x = { y: undefined };\nasync function general(name: string) {\n  return x.y.z;\n}\n";
    const play = new TestRun(compileWith({ machine })).start(0);
    expect(play.world.generals[0]?.failure?.position).toMatchObject({ source: "machine", line: 3 });
    expect(play.events.at(-1)).toMatchObject({ kind: "failed", process: "Lee" });
    expect(play.perform({ kind: "start", general: 0 }).world.generals[0]?.phase).toBe("ready");
  });

  it.each([
    ['ask(["A7"], promise, {}, isQuorum)', "unknown acceptor A7; the acceptors are A0, A1, A2"],
    ['ask(["A0", "A0"], promise, {}, isQuorum)', "the acceptor names passed to `ask` must be unique"],
    [
      "ask(acceptors, 7, {}, isQuorum)",
      "the second argument of `ask` must be the function that acceptors run, such as `promise`",
    ],
    [
      "ask(acceptors, promise, {}, 7)",
      "the last argument of `ask` must be a function that tests whether a list of names is a quorum",
    ],
  ])("fails with a descriptive error for the invalid call %s", (call, message) => {
    const machine = `async function general(name: string) {\n  await ${call};\n}\n`;
    const play = new TestRun(compileWith({ machine })).start(0);
    expect(play.world.generals[0]?.failure).toMatchObject({ message, position: { source: "machine", line: 2 } });
  });
});

describe("simulated acceptor", () => {
  it("keeps its disk across a crash unless it is wiped, and drops messages while it is down", () => {
    const play = new TestRun(compileWith()).start(0).deliver("prepare 100 · Lee → A0", "prepare 100 · Lee → A1");
    play.perform({ kind: "crash-acceptor", acceptor: 0 }, { kind: "crash-acceptor", acceptor: 1 });
    play.perform({ kind: "crash-acceptor", acceptor: 2 }).deliver("prepare 100 · Lee → A2");
    expect(play.events.at(-1)).toMatchObject({ kind: "lost", why: "down" });
    play.perform({ kind: "restart-acceptor", acceptor: 0, disk: "kept" });
    play.perform({ kind: "restart-acceptor", acceptor: 1, disk: "wiped" });
    expect(play.world.acceptors[0]?.disk).toMatchObject({ launch: { promised: 100 } });
    expect(play.world.acceptors[1]?.disk).toStrictEqual({});
    expect(play.rejectionReason({ kind: "restart-acceptor", acceptor: 0, disk: "kept" })).toBe(
      "A0 is up; crash it first",
    );
  });

  it("sends no response, keeps its disk and reports the position if its handler throws", () => {
    const broken = replaceOnce(
      engine,
      "  const slot = disk[key] ?? blank;\n  if (ballot <= slot",
      "  const slot = disk[key];\n  if (ballot <= slot",
    );
    const play = new TestRun(compileWith({ engine: broken })).start(0).deliver("prepare 100 · Lee → A0");
    expect(play.world.acceptors[0]?.failure?.position).toMatchObject({ source: "engine", line: 6 });
    expect(play.world.acceptors[0]?.disk).toStrictEqual({});
    expect(play.titles).not.toContain("promise 100 · A0 → Lee");
  });

  it("records the source lines that the last request executed", () => {
    const play = new TestRun(compileWith()).start(0).deliver("prepare 100 · Lee → A0");
    expect(play.world.acceptors[0]?.ran.map(({ line }) => line)).toStrictEqual([5, 6, 7, 8]);
  });
});

describe("simulated network", () => {
  it("drops, duplicates and reorders messages on command", () => {
    const play = new TestRun(compileWith()).start(0);
    play.perform(
      { kind: "lose", message: 1 },
      { kind: "duplicate", message: 2 },
      { kind: "move", message: 3, before: 2 },
    );
    expect(play.world.network.map(({ id, copyOf }) => [id, copyOf])).toStrictEqual([
      [3, undefined],
      [2, undefined],
      [4, 2],
    ]);
    play.perform({ kind: "move", message: 3, before: undefined });
    expect(play.world.network.map(({ id }) => id)).toStrictEqual([2, 4, 3]);
    expect(play.rejectionReason({ kind: "deliver", message: 1 })).toBe("message 1 is not in flight");
    expect(play.rejectionReason({ kind: "move", message: 2, before: 2 })).toBe(
      "message 2 must be a different message in flight",
    );
  });
});

describe("simulation state", () => {
  it("is deterministic and does not modify the initial state", () => {
    const compiled = compileWith();
    const start = initialWorld(compiled);
    const text = JSON.stringify(start);
    const worlds = [1, 2].map(
      () => new TestRun(compiled).start(0).deliverRoundTrip("prepare 100", "Lee", "A0", "A1").run(0).world,
    );
    expect(worlds[0]).toStrictEqual(worlds[1]);
    expect(JSON.stringify(initialWorld(compiled))).toBe(text);
  });

  it("has the same fingerprint after messages are reordered, and a different one after a message is dropped", () => {
    const play = new TestRun(compileWith()).start(0);
    const key = keyOfWorld(play.world);
    play.perform({ kind: "move", message: 3, before: 1 });
    expect(keyOfWorld(play.world)).toBe(key);
    play.perform({ kind: "lose", message: 3 });
    expect(keyOfWorld(play.world)).not.toBe(key);
  });

  it("lists only actions that can be applied", () => {
    const play = new TestRun(compileWith()).start(0).perform({ kind: "crash-acceptor", acceptor: 1 });
    play.deliver("prepare 100 · Lee → A0");
    const possible = possibleActions(play.world);
    expect(possible.length).toBeGreaterThan(10);
    for (const action of possible) expect(play.rejectionReason(action)).toBeUndefined();
  });

  it.each([
    [{ generals: 4 }, "the number of generals must be from 1 to 3, got 4"],
    [{ acceptors: 2 }, "the number of acceptors must be from 3 to 5, got 2"],
    [{ generals: 1.5 }, "the number of generals must be from 1 to 3, got 1.5"],
  ])("cannot be created with the process counts %o", (counts, message) => {
    const { texts } = compileWith().scenario;
    expect(() => compileScenario({ texts, generals: 2, acceptors: 3, ...counts })).toThrow(message);
  });

  it("cannot be created if a required function is missing, and the error names it", () => {
    const { texts } = compileWith().scenario;
    const compileResult = compileScenario({
      texts: { ...texts, machine: "const nobody = 1;\n" },
      generals: 2,
      acceptors: 3,
    });
    expect(compileResult).toMatchObject({
      kind: "problems",
      problems: [
        {
          position: { source: "machine" },
          message: "the function `general` must be defined: it is the program that each general runs",
        },
      ],
    });
  });
});
