import { describe, expect, it } from "vitest";
import { layoutOf, rowCountOf } from "../ui/space-time/model.ts";
import { ReplayCache } from "./replay-cache.ts";
import { RunBuilder, generateRandomRun, compilePreset } from "./runs.test-support.ts";
import { type RunDiagram, rowAt, buildDiagram } from "./space-time.ts";
import { currentBranch, appendAction, withCursorAt } from "./tree.ts";
import type { Run } from "./types.ts";

const compiled = compilePreset("launch");

function diagramOf(run: Run): RunDiagram {
  return buildDiagram(run, new ReplayCache(compiled), currentBranch(run));
}

function markerLabelsOf(run: Run): readonly string[] {
  return diagramOf(run).diagram.marks.map(({ process, kind, label }) => `${process} ${kind}: ${label}`);
}

describe("the space-time diagram of a run", () => {
  it("has a line for every proposer and every acceptor", () => {
    const { diagram } = diagramOf(new RunBuilder(compiled).run);
    expect(diagram.processes.map(({ label }) => label)).toEqual(["Lee", "Ross", "A0", "A1", "A2"]);
    expect(diagram.marks).toEqual([]);
    expect(rowCountOf(diagram)).toBe(0);
  });

  it("marks the call, disk writes, quorums and result of a complete round", () => {
    const player = new RunBuilder(compiled).start(0).deliverRoundTrip("Lee", ["A0", "A2"]);
    player.deliver("Lee", "A1").deliverRoundTrip("Lee", ["A0", "A2"]);
    expect(markerLabelsOf(player.run)).toEqual([
      "Lee started: starts",
      'Lee called: calls sign("Lee") on launch',
      "A0 wrote: writes launch: promised 100, nothing accepted",
      "A2 wrote: writes launch: promised 100, nothing accepted",
      "Lee decided-quorum: a quorum promised: A0, A2",
      "A1 wrote: writes launch: promised 100, nothing accepted",
      'A0 wrote: writes launch: { signed: ["Lee"], launched: false } accepted at 100, promised 200',
      'A2 wrote: writes launch: { signed: ["Lee"], launched: false } accepted at 100, promised 200',
      "Lee decided-quorum: a quorum accepted: A0, A2",
      'Lee returned: receives { signed: ["Lee"], launched: false }',
      "Lee ended: finishes",
    ]);
    const quorums = diagramOf(player.run).diagram.marks.filter(({ isQuorum }) => isQuorum);
    expect(quorums).toHaveLength(2);
  });

  it("draws an arrow for each delivered, lost, in-flight and duplicated message", () => {
    const player = new RunBuilder(compiled).start(0).deliver("Lee", "A0").deliver("A0", "Lee");
    player.perform({ kind: "lose", message: player.findMessage("Lee", "A1") });
    player.perform({ kind: "duplicate", message: player.findMessage("Lee", "A2") });
    const { diagram } = diagramOf(player.run);
    const arrows = diagram.arrows.map(({ from, fromAt, to, toAt, label, state }) => [
      from,
      fromAt,
      to,
      toAt,
      label,
      state,
    ]);
    const sent = arrows[0]?.[1];
    expect(arrows).toEqual([
      ["Lee", sent, "A0", Number(sent) + 1, "prepare 100", "delivered"],
      ["Lee", sent, "A1", undefined, "prepare 100", "lost"],
      ["Lee", sent, "A2", undefined, "prepare 100", "waiting"],
      ["A0", Number(sent) + 1, "Lee", Number(sent) + 2, "promise 100", "delivered"],
      ["Lee", sent, "A2", undefined, "prepare 100", "duplicate"],
    ]);
  });

  it("marks late responses and rejections", () => {
    const player = new RunBuilder(compiled).start(0).start(1);
    player.deliver("Ross", "A0").deliver("Lee", "A0").deliver("A0", "Lee");
    player.deliverRoundTrip("Lee", ["A1", "A2"]).deliver("Ross", "A1").deliver("A0", "Ross").deliver("A1", "Ross");
    player.deliver("Ross", "A2");
    player.deliver("A2", "Ross");
    const { arrows } = diagramOf(player.run).diagram;
    expect(arrows.filter(({ label }) => label.startsWith("refusal")).map(({ from, to }) => `${from} ${to}`)).toEqual([
      "A0 Lee",
    ]);
    expect(arrows.filter(({ kind }) => kind === "late-answer").map(({ from, to }) => `${from} ${to}`)).toEqual([
      "A2 Ross",
    ]);
  });

  it("omits rows for steps without events, and maps between rows and steps", () => {
    const player = new RunBuilder(compiled).start(0);
    const found = diagramOf(player.run);
    const { moments, diagram } = found;
    expect(rowCountOf(diagram)).toBe(moments.length);
    expect(moments.length).toBeLessThan(player.run.moments.length);
    expect(moments[0]).toBe(0);
    for (const [row, moment] of moments.entries())
      expect(rowAt(found, currentBranch(player.run).indexOf(moment))).toBe(row);
    const last = player.run.moments.length - 1;
    expect(rowAt(found, last)).toBe(moments.length - 1);
    expect(rowAt(found, last - 1)).toBe(moments.length - 2);
  });

  it("marks crashes and restarts", () => {
    const player = new RunBuilder(compiled).start(0);
    player.perform({ kind: "crash-general", general: 0 });
    player.perform({ kind: "restart-general", general: 0 });
    player.perform({ kind: "crash-acceptor", acceptor: 1 });
    player.perform({ kind: "restart-acceptor", acceptor: 1, disk: "wiped" });
    expect(markerLabelsOf(player.run).slice(-4)).toEqual([
      "Lee crashed: crashes",
      "Lee restarted: restarts",
      "A1 crashed: crashes",
      "A1 restarted: restarts with an empty disk",
    ]);
  });

  it("ends before the first action that cannot be replayed, and reports it", () => {
    const { run } = new RunBuilder(compiled).start(0);
    const broken = appendAction(appendAction(run, { kind: "deliver", message: 99 }), { kind: "step", general: 0 });
    const found = diagramOf(broken);
    expect(found.impossible?.message).toBe(
      `event ${run.moments.length} of this run cannot be replayed: message 99 is not in flight`,
    );
    expect(found.rows).toHaveLength(run.moments.length);
    expect(found.diagram).toEqual(diagramOf(run).diagram);
    expect(rowAt(found, broken.moments.length - 1)).toBe(found.moments.length - 1);
  });

  it("shows only the current branch, with marks sorted by row", () => {
    const { run } = generateRandomRun(compiled, 11, 300);
    const other = generateRandomRun(compiled, 12, 200, withCursorAt(run, 150)).run;
    for (const shown of [other, withCursorAt(other, 300)]) {
      const { diagram, moments } = diagramOf(shown);
      expect(moments.every((moment) => currentBranch(shown).includes(moment))).toBe(true);
      expect(diagram.marks.map(({ at }) => at)).toEqual(diagram.marks.map(({ at }) => at).toSorted((a, b) => a - b));
      const window = layoutOf(diagram, { widthPx: 600, rowPx: 20 }, { first: 0, last: 50 });
      expect(window.marks.length).toBeGreaterThan(0);
    }
  });
});
