import { describe, expect, it } from "vitest";
import {
  applyCommand,
  deliverAll,
  applyAndWaitForIdle,
  storedValue,
  openPlayback,
  operationCommand,
  put,
} from "./stage.test-support.ts";

const five = ["n1", "n2", "n3", "n4", "n5"];

describe("membership changes in the interactive simulator", () => {
  it("grows from three to five nodes through a joint configuration and copies the keys, with frames delivered one at a time", async () => {
    const playback = await openPlayback({ mode: "held" });
    await applyCommand(playback, put("n1", "colour", "blue"));
    await deliverAll(playback);
    await applyCommand(playback, { kind: "change", node: "n1", target: five, replace: [] });
    const seen = new Set<string>();
    for (let turn = 0; turn < 1500 && playback.view.changes[0]?.state === "waiting"; turn++) {
      const frame = playback.view.frames.find(({ isArriving }) => !isArriving);
      if (frame === undefined) await playback.advance({ kind: "event" });
      else await applyCommand(playback, { kind: "deliver", frame: frame.id });
      await playback.advance({ kind: "consequences" });
      const { chain, nodes, progress } = playback.view;
      seen.add(`${chain.at(-1)?.kind} of ${chain.at(-1)?.members.length}`);
      if (progress !== undefined) seen.add(progress.phase);
      for (const { name, stage } of nodes) seen.add(`${name} ${stage}`);
    }
    const { view } = playback;
    expect(view.changes[0]).toMatchObject({ state: "done" });
    expect(view.chain.slice(-3).map(({ kind, old, members }) => `${kind} ${old.length} ${members.length}`)).toEqual([
      "stable 0 3",
      "joint 3 5",
      "stable 0 5",
    ]);
    for (const each of ["joint of 5", "stable of 5", "CATCH_UP", "n4 blank", "n5 joining", "n5 member"]) {
      expect(seen).toContain(each);
    }
    expect(view.nodes.filter(({ name }) => storedValue(view, name, "colour") === "blue").length).toBeGreaterThanOrEqual(
      3,
    );
    expect(view.violation).toBeUndefined();
  });

  it("does not wait for a node that was paused before it opened its store", async () => {
    const playback = await openPlayback();
    await applyCommand(playback, { kind: "kill", node: "n3" });
    await applyCommand(playback, { kind: "start", node: "n3", disk: "kept" });
    await applyCommand(playback, { kind: "pause", node: "n3" });
    await applyCommand(playback, { kind: "change", node: "n1", target: ["n1", "n2", "n3", "n4"], replace: [] });
    await playback.advance({ kind: "time", ms: 3000 });
    expect(playback.view.changes).toMatchObject([{ state: "done" }]);
  });

  it("retires a removed node, and adds it again with a new store", async () => {
    const playback = await openPlayback();
    const storeBefore = playback.view.nodes[2]?.store;
    await applyAndWaitForIdle(playback, { kind: "change", node: "n1", target: ["n1", "n2"], replace: [] });
    expect(playback.view.nodes[2]?.stage).toBe("retired");
    await applyAndWaitForIdle(playback, { kind: "change", node: "n1", target: ["n1", "n2", "n3"], replace: [] });
    expect(playback.view.changes.map(({ state }) => state)).toEqual(["done", "done"]);
    expect(playback.view.nodes[2]?.stage).toBe("member");
    expect(playback.view.nodes[2]?.store).not.toBe(storeBefore);
  });

  it("shows a node with a wiped disk as having lost its store until it is replaced", async () => {
    const playback = await openPlayback();
    await applyAndWaitForIdle(playback, put("n1", "colour", "blue"));
    await applyCommand(playback, { kind: "kill", node: "n3" });
    await applyAndWaitForIdle(playback, { kind: "start", node: "n3", disk: "wiped" });
    expect(playback.view.nodes[2]).toMatchObject({ stage: "blank", isStranger: true, adopted: undefined });
    await applyAndWaitForIdle(playback, { kind: "change", node: "n1", target: ["n1", "n2", "n3"], replace: ["n3"] });
    expect(playback.view.changes[0]).toMatchObject({ state: "done", detail: "" });
    expect(playback.view.nodes[2]).toMatchObject({ stage: "member", isStranger: false });
    await applyAndWaitForIdle(playback, operationCommand("n3", "get", "colour"));
    expect(playback.view.operations.at(-1)).toMatchObject({ state: "applied", answer: "blue" });
    expect(playback.view.violation).toBeUndefined();
  });

  it("keeps the old members if the change is aborted", async () => {
    const playback = await openPlayback({ mode: "held" });
    await applyCommand(playback, { kind: "change", node: "n1", target: five, replace: [] });
    for (let turn = 0; turn < 500 && playback.view.chain.at(-1)?.kind !== "joint"; turn++) {
      const frame = playback.view.frames.find(({ isArriving }) => !isArriving);
      if (frame === undefined) await playback.advance({ kind: "event" });
      else await applyCommand(playback, { kind: "deliver", frame: frame.id });
      await playback.advance({ kind: "consequences" });
    }
    expect(playback.view.chain.at(-1)).toMatchObject({ kind: "joint", members: five });
    await applyCommand(playback, { kind: "abort", node: "n1" });
    await deliverAll(playback);
    expect(playback.view.changes[0]?.state).toBe("failed");
    expect(playback.view.chain.at(-1)).toMatchObject({ kind: "stable", members: ["n1", "n2", "n3"] });
  });

  it("returns the reason for an invalid command and does not record the command", async () => {
    const playback = await openPlayback();
    const changeCommand = (target: readonly string[], replace: readonly string[] = []) =>
      playback.do({ kind: "change", node: "n1", target, replace });
    expect(await changeCommand([])).toMatch(/at least one member/);
    expect(await changeCommand(["n1", "n1"])).toMatch(/only once/);
    expect(await changeCommand(["n1", "n7"])).toMatch(/named n4, got n7/);
    expect(await changeCommand(["n1"], ["n2"])).toMatch(/n2 must be in the target/);
    expect(await playback.do({ kind: "kill", node: "n9" })).toMatch(/n9 does not exist/);
    await applyCommand(playback, { kind: "kill", node: "n2" });
    expect(await playback.do(put("n2", "colour", "blue"))).toMatch(/n2 is down/);
    expect(playback.run.commands.length).toBe(1);
  });
});
