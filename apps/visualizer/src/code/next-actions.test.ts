import { describe, expect, it } from "vitest";
import { depthOf } from "../language/index.ts";
import { presets } from "../texts/presets.ts";
import {
  hashPair,
  nextActionOf,
  pickRandomAction,
  parseSeed,
  actionsForStepOver,
  actionsUntilOperationReturns,
  actionsUntilNextMessage,
} from "./next-actions.ts";
import { scenarioOf } from "./page.ts";
import { Session } from "./session.ts";

function newSession(): Session {
  const [preset] = presets;
  if (preset === undefined) throw new Error("no preset");
  return new Session(scenarioOf(preset));
}

describe("multi-step debugger commands", () => {
  it("step over stops inside a call that waits for messages", () => {
    const session = newSession();
    session.perform({ kind: "start", general: 0 });
    const lines: number[] = [];
    for (let count = 0; count < 4; count++) {
      session.performAll(actionsForStepOver(session.compiled.value, session.world.value, 0));
      const { thread } = session.world.value.generals[0] ?? {};
      if (thread !== undefined) lines.push(depthOf(thread));
      if (session.world.value.generals[0]?.phase === "waiting") break;
    }
    // Step over stops when the call waits for messages.
    expect(session.world.value.generals[0]?.phase).toBe("waiting");
    expect(lines.at(-1)).toBe(3);
  });

  it("run to next message stops once the requests are sent, and does nothing while waiting", () => {
    const session = newSession();
    session.perform({ kind: "start", general: 0 });
    const actions = actionsUntilNextMessage(session.compiled.value, session.world.value, 0);
    expect(actions.length).toBeGreaterThan(3);
    session.performAll(actions);
    expect(session.world.value.network).toHaveLength(3);
    expect(actionsUntilNextMessage(session.compiled.value, session.world.value, 0)).toEqual([]);
  });
});

describe("running an operation to completion", () => {
  it("delivers all of the operation's messages and leaves the client ready for its next statement", () => {
    const session = newSession();
    session.performAll(actionsUntilOperationReturns(session.compiled.value, session.world.value, 0));
    expect(session.world.value.operations).toMatchObject([{ general: 0, result: { signed: ["Lee"] } }]);
    expect(session.world.value.network).toEqual([]);
    expect(session.world.value.generals[0]?.phase).toBe("ready");
  });

  it("leaves the operation pending when a majority of acceptors is down", () => {
    const session = newSession();
    session.performAll([0, 1].map((acceptor) => ({ kind: "crash-acceptor", acceptor })));
    session.performAll(actionsUntilOperationReturns(session.compiled.value, session.world.value, 0));
    expect(session.world.value.generals[0]?.phase).toBe("waiting");
    expect(session.world.value.operations[0]?.returned).toBeUndefined();
  });
});

describe("running a single client", () => {
  it("runs the client to its end while the other stays idle", () => {
    const session = newSession();
    session.performWhile(1000, (world) => nextActionOf(world, 1));
    expect(session.world.value.generals.map(({ phase }) => phase)).toEqual(["idle", "ended"]);
    expect(session.world.value.generals[1]?.result).toBe("signed off");
  });

  it("stops in the waiting state when a majority of acceptors is down", () => {
    const session = newSession();
    session.performAll([0, 1].map((acceptor) => ({ kind: "crash-acceptor", acceptor })));
    session.performWhile(1000, (world) => nextActionOf(world, 0));
    expect(session.world.value.generals[0]?.phase).toBe("waiting");
  });
});

describe("random run", () => {
  const runRandomly = (seed: number, hasFaults: boolean): Session => {
    const session = newSession();
    session.performWhile(3000, (world) => pickRandomAction(world, seed, hasFaults));
    return session;
  };

  it("is identical for the same seed and differs for another seed", () => {
    expect(runRandomly(7, true).run.value.moments).toEqual(runRandomly(7, true).run.value.moments);
    expect(runRandomly(7, true).run.value.moments).not.toEqual(runRandomly(8, true).run.value.moments);
  });

  it("finishes every client program when faults are disabled", () => {
    for (const seed of [1, 2, 3, 4, 5]) {
      const { world } = runRandomly(seed, false);
      expect(world.value.generals.map(({ phase }) => phase)).toEqual(["ended", "ended"]);
      expect(world.value.generals.map(({ result }) => result)).toContain("launched");
    }
  });

  it("finishes every client program and drains the network when faults are enabled", () => {
    const { world, run } = runRandomly(7, true);
    expect(world.value.generals.map(({ phase }) => phase)).toEqual(["ended", "ended"]);
    expect(world.value.network).toEqual([]);
    expect(run.value.moments.length).toBeLessThan(3000);
  });

  it("accepts only integers from 0 to 999999 as seeds", () => {
    expect(["0", "7", "999999", "1e3"].map(parseSeed)).toEqual([0, 7, 999_999, 1000]);
    for (const text of ["", "-3", "1e9", "1.5", "seven"]) expect(parseSeed(text)).toBeUndefined();
  });

  it("draws uniformly distributed random numbers", () => {
    const tenths = Array.from({ length: 10 }, () => 0);
    for (let count = 0; count < 10_000; count++) {
      const tenth = Math.floor((hashPair(42, count) / 2 ** 32) * 10);
      tenths[tenth] = (tenths[tenth] ?? 0) + 1;
    }
    for (const found of tenths) expect(Math.abs(found - 1000)).toBeLessThan(150);
  });
});
