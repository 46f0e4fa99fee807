// @isolated: replaces globals
import { eventually } from "@quorate/harness/wait";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { scenarioFor } from "../run/runs.test-support.ts";
import { ViolationSearch } from "./violation-search.ts";
import { Player } from "./player.ts";
import { Session } from "./session.ts";

/** A worker whose messages the test scripts. */
class FakeWorker extends EventTarget {
  static readonly all: FakeWorker[] = [];
  isTerminated = false;

  constructor() {
    super();
    FakeWorker.all.push(this);
  }

  postMessage(): void {
    this.isTerminated = false;
  }

  terminate(): void {
    this.isTerminated = true;
  }

  emitMessage(data: unknown): void {
    this.dispatchEvent(new MessageEvent("message", { data }));
  }
}

const progress = { states: 5, transitions: 6, depth: 2, queue: 3, walks: 0, elapsedMs: 200 };
const none = {
  kind: "none",
  ended: "fixpoint",
  scope: "a scope.",
  finished: "a scope.",
  undecided: undefined,
  progress,
};

interface Fixture {
  readonly session: Session;
  readonly player: Player;
  readonly violationSearch: ViolationSearch;
  readonly worker: FakeWorker;
}

function startViolationSearch(): Fixture {
  const session = new Session(scenarioFor("launch"));
  const player = new Player(session);
  const violationSearch = new ViolationSearch(session, player);
  violationSearch.toggle();
  return { session, player, violationSearch, worker: FakeWorker.all.at(-1) as FakeWorker };
}

function editSource(session: Session): void {
  const { machine } = session.drafts.value;
  session.drafts.value = { ...session.drafts.value, machine: machine.replace(">= 2", ">= 1") };
  session.applyDrafts();
}

describe("ViolationSearch", () => {
  beforeEach(() => {
    vi.stubGlobal("Worker", FakeWorker);
    vi.stubGlobal("requestAnimationFrame", () => 1);
    vi.stubGlobal("cancelAnimationFrame", () => undefined);
  });
  afterEach(() => vi.unstubAllGlobals());

  it("terminates the worker when the source is edited during a search", () => {
    const { session, violationSearch, worker } = startViolationSearch();
    expect(violationSearch.state.value.kind).toBe("running");
    editSource(session);
    expect(worker.isTerminated).toBe(true);
    expect(violationSearch.state.value).toEqual({ kind: "idle" });
  });

  it("discards a finished result when the source is edited, but not when the run advances", async () => {
    const { session, violationSearch, worker } = startViolationSearch();
    worker.emitMessage({ kind: "result", result: none });
    await eventually(() => expect(violationSearch.state.value.kind).toBe("ended"));
    session.perform({ kind: "start", general: 0 });
    expect(violationSearch.state.value.kind).toBe("ended");
    editSource(session);
    expect(violationSearch.state.value).toEqual({ kind: "idle" });
  });

  it("replaces the current run with the counter-example, stops playback and keeps the run for Undo", async () => {
    const { session, violationSearch, player, worker } = startViolationSearch();
    player.toggle({ kind: "all" });
    session.perform({ kind: "start", general: 1 });
    const earlier = session.run.value;
    const actions = [{ kind: "start", general: 0 }];
    worker.emitMessage({
      kind: "result",
      result: { kind: "violation", actions, words: "Lee's sign is lost.", progress },
    });
    await eventually(() => expect(violationSearch.state.value).toMatchObject({ isViolation: true }));
    expect(session.run.value.moments).toHaveLength(2);
    // Otherwise the active playback would continue in the new run.
    expect(player.isPlaying.value).toBe(false);
    session.undoEdit();
    expect(session.run.value).toBe(earlier);
  });

  it("reports that some histories could not be checked when no violation was found", async () => {
    const { violationSearch, worker } = startViolationSearch();
    worker.emitMessage({ kind: "result", result: { ...none, undecided: "No verdict: sign failed." } });
    await eventually(() => expect(violationSearch.state.value.kind).toBe("ended"));
    expect(violationSearch.state.value).toMatchObject({
      words: expect.stringContaining("could not be checked. No verdict: sign"),
    });
  });
});
