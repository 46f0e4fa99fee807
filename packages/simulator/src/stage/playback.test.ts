import { describe, expect, it } from "vitest";
import { type Run, readRun } from "./command.ts";
import { Playback } from "./playback.ts";
import {
  applyCommand,
  jsonRoundTrip,
  applyAndWaitForIdle,
  openPlayback,
  operationCommand,
  put,
} from "./stage.test-support.ts";

/** Plays a run with operations, a partition, a membership change and both network modes. */
async function playMixedRun(): Promise<Playback> {
  const playback = await openPlayback();
  await applyAndWaitForIdle(playback, put("n1", "colour", "blue"));
  await applyCommand(playback, { kind: "wall", from: ["n3"], to: ["n1", "n2"], isOneWay: false });
  await applyAndWaitForIdle(playback, operationCommand("n2", "increment", "count"));
  await applyCommand(playback, { kind: "heal", wall: 0 });
  await applyCommand(playback, { kind: "change", node: "n2", target: ["n1", "n2", "n3", "n4"], replace: [] });
  await playback.advance({ kind: "arrival" });
  await applyCommand(playback, { kind: "network", mode: "held" });
  await applyCommand(playback, put("n1", "colour", "red"));
  await playback.advance({ kind: "consequences" });
  await applyCommand(playback, { kind: "network", mode: "flow" });
  await playback.advance({ kind: "quiet" });
  return playback;
}

describe("Playback of a recorded simulation", () => {
  it("reproduces the same view and history after the run is serialized to JSON", async () => {
    const first = await playMixedRun();
    const second = await Playback.open(readRun(jsonRoundTrip(first.run)), first.at);
    expect(second.view).toEqual(first.view);
    expect(second.chronicle).toEqual(first.chronicle);
    expect(second.last).toBe(first.last);
  });

  it("reproduces a run in which the event queue empties and a node is restarted later", async () => {
    const first = await Playback.open({ options: { seed: 609, nodes: 1, birth: "form", mode: "held" }, commands: [] });
    await applyCommand(first, { kind: "kill", node: "n1" });
    while (await first.advance({ kind: "event" }));
    const ended = { step: first.at, nowMs: first.view.nowMs };
    await first.goTo(0);
    await first.goTo(ended.step);
    expect(first.view.nowMs).toBe(ended.nowMs);
    await applyCommand(first, { kind: "start", node: "n1", disk: "kept" });
    await first.advance({ kind: "event" });
    const second = await Playback.open(readRun(jsonRoundTrip(first.run)), first.at);
    expect(second.view).toEqual(first.view);
    expect(second.chronicle).toEqual(first.chronicle);
  });

  it("shows the same view at each step when seeking backward and forward, with and without cached views", async () => {
    const playback = await playMixedRun();
    const { at } = playback;
    const end = playback.view;
    const fresh = await Playback.open(playback.run, at);
    for (const step of [at, at - 1, 30, 5, at - 7]) {
      await playback.goTo(step);
      await fresh.goTo(step);
      expect(playback.at).toBe(step);
      expect(fresh.view).toEqual(playback.view);
    }
    await playback.goTo(at);
    expect(playback.view).toEqual(end);
  });

  it("replays identically from an earlier step, and keeps the history of later steps", async () => {
    const playback = await playMixedRun();
    const { last, chronicle } = playback;
    await playback.goTo(last - 20);
    for (let left = 20; left > 0; left--) await playback.advance({ kind: "event" });
    expect(playback.at).toBe(last);
    const fresh = await Playback.open(playback.run, last);
    for (const each of [playback, fresh]) {
      await each.goTo(3);
      expect(each.last).toBe(last);
      expect(each.chronicle).toEqual(chronicle);
    }
  });

  it("saves a branch when a different command is issued at an earlier step, and can switch back to it", async () => {
    const playback = await playMixedRun();
    const { run, last } = playback;
    const end = playback.view;
    const at = run.commands[2]?.at ?? 0;
    await playback.goTo(at + 4);
    await playback.goTo(at);
    await applyCommand(playback, { kind: "kill", node: "n2" });
    expect(playback.run.commands).toEqual([...run.commands.slice(0, 2), { at, command: { kind: "kill", node: "n2" } }]);
    expect(playback.last).toBe(at + 1);
    expect(playback.branches).toEqual([{ run, last, leftAt: at }]);
    await playback.advance({ kind: "time", ms: 3_000 });
    await playback.goTo(at + 4);
    expect(playback.at).toBe(at + 4);
    expect(playback.view.nodes[1]?.stage).toBe("down");
    expect(playback.view).toEqual((await Playback.open(playback.run, at + 4)).view);

    const [branch] = playback.branches;
    if (branch === undefined) throw new Error("there is a branch");
    await playback.take(branch);
    expect(playback.at).toBe(at);
    expect(playback.run).toEqual(run);
    expect(playback.branches.map(({ last: followed }) => followed > at)).toEqual([true]);
    await playback.goTo(last);
    expect(playback.view).toEqual(end);
  });

  it("saves no branch when a command is issued after the run's last command", async () => {
    const playback = await openPlayback();
    await applyAndWaitForIdle(playback, put("n1", "colour", "blue"));
    await applyAndWaitForIdle(playback, put("n1", "colour", "red"));
    await playback.advance({ kind: "time", ms: 50 });
    await playback.goTo(playback.at - 1);
    await applyCommand(playback, { kind: "kill", node: "n2" });
    expect(playback.branches).toEqual([]);
  });

  it("serializes concurrent calls", async () => {
    const playback = await openPlayback();
    const all = [
      playback.do(put("n1", "colour", "blue")),
      playback.advance({ kind: "quiet" }),
      playback.goTo(4),
      playback.advance({ kind: "event" }),
    ];
    await Promise.all(all);
    expect(playback.at).toBe(5);
  });

  it("rejects a run with a command that cannot be applied at its step", async () => {
    const run: Run = {
      options: (await openPlayback()).run.options,
      commands: [{ at: 2, command: { kind: "lose", frame: 77 } }],
    };
    await expect(Playback.open(run)).rejects.toThrow(/lose command at step 2: frame 77 is not in flight/);
  });
});

describe("readRun", () => {
  const options = { seed: 1, nodes: 3, birth: "form", mode: "flow" };
  const good = { options, commands: [{ at: 0, command: { kind: "kill", node: "n1" } }] };

  it("returns a valid run unchanged", () => {
    expect(readRun(good)).toEqual(good);
  });

  it("throws an error that names the invalid field", () => {
    const command = (value: unknown) => ({ options, commands: [{ at: 0, command: value }] });
    const wrong: readonly (readonly [unknown, RegExp])[] = [
      [undefined, /run must be an object, got undefined/],
      [{ options, commands: "no" }, /commands must be an array/],
      [{ ...good, options: { ...options, nodes: 9 } }, /options\.nodes is invalid, got 9/],
      [{ ...good, options: { ...options, seed: -1 } }, /options\.seed is invalid, got -1/],
      [{ ...good, options: { ...options, more: 1 } }, /options has no field more/],
      [
        { options, commands: [...good.commands, ...good.commands] },
        /commands\[1\]\.at must be an integer above 0 .*, got 0/,
      ],
      [command({ kind: "explode" }), /kind must be one of operate, kill.*, got "explode"/],
      [command({ kind: "toString" }), /kind must be one of .*, got "toString"/],
      [command({ kind: "kill", node: "<b>" }), /node is invalid, got "<b>"/],
      [command({ kind: "operate", node: "n1", operation: "put", key: "", value: "a" }), /key is invalid, got ""/],
      [command({ kind: "operate", node: "n1", operation: "put", key: "ä", value: "a" }), /key is invalid, got "ä"/],
      [
        command({ kind: "operate", node: "n1", operation: "put", key: "k", value: "x".repeat(41) }),
        /value is invalid, got/,
      ],
      [command({ kind: "wall", from: ["n1"], to: "n2", isOneWay: false }), /to is invalid, got "n2"/],
    ];
    for (const [value, reason] of wrong) expect(() => readRun(value)).toThrow(reason);
  });
});
