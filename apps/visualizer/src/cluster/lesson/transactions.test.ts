import type { FramePath, StageView } from "@quorate/simulator/stage";
import { beforeAll, describe, expect, it } from "vitest";
import { Controller } from "../controller.ts";
import { describeRecord } from "../labels.ts";
import { isHeartbeat } from "../roles.ts";
import { playScript } from "./play.test-support.ts";
import { registerOn } from "./script.ts";
import { accounts, transactionsScript } from "./transactions.ts";

const controller = new Controller();
/** The view after each step, starting with the initial one. */
let views: readonly StageView[] = [];
const viewAfter = (step: number): StageView => views[step] ?? expect.unreachable();

/** The balances and transaction records on each disk. */
function disksAfter(step: number): readonly string[] {
  const view = viewAfter(step);
  return view.nodes.map(({ name, records = [] }) =>
    [...accounts.map((key) => registerOn(view, name, key)?.value), ...records.map(describeRecord)].join(" "),
  );
}

/** The frames that one node sent to another during a step. */
function framesIn(step: number, sender: string, receiver: string): readonly FramePath[] {
  const [first, last] = [viewAfter(step - 1).step, viewAfter(step).step];
  const { paths } = controller.playback?.chronicle ?? expect.unreachable();
  return paths.filter(({ from, to, sentAt }) => from === sender && to === receiver && sentAt > first && sentAt <= last);
}

/** The messages of those frames, without heartbeats. */
function messagesIn(step: number, sender: string, receiver: string): readonly string[] {
  return framesIn(step, sender, receiver)
    .flatMap((frame) => (isHeartbeat(frame) ? [] : frame.messages))
    .map(({ what, key, keys }) => `${what} ${keys?.join(" ") ?? key ?? ""}`.trim());
}

describe("transaction lesson", () => {
  beforeAll(async () => {
    views = await playScript(transactionsScript, controller);
  });

  it("answers the client after one accept for both keys, before any record is marked", () => {
    expect(disksAfter(1)).toEqual(["100 100", "100 100", "100 100"]);
    expect(messagesIn(2, "n1", "n2")).toEqual(["acceptAll alice bob", "commit alice bob"]);
    expect(viewAfter(2).operations.at(-1)).toMatchObject({ state: "applied", answer: "alice 90, bob 110" });
    const stored = disksAfter(2).filter((disk) => disk !== "100 100");
    expect(stored.length).toBeGreaterThanOrEqual(2);
    expect(new Set(stored)).toEqual(new Set(["90 110 accepted: alice was 100, bob was 100"]));
  });

  it("marks the records committed, and then sends a forget notice that gets no response", () => {
    expect(disksAfter(3)).toEqual(Array(3).fill("90 110 committed: alice, bob"));
    expect(messagesIn(3, "n1", "n2")).toEqual(["forget"]);
    expect(messagesIn(4, "n2", "n1").filter((message) => !message.startsWith("committed"))).toEqual([
      "accepted alice bob",
    ]);
  });

  it("leaves a chosen transfer unmarked while its proposer gets no responses", () => {
    expect(disksAfter(4)).toEqual(Array(3).fill("70 130 accepted: alice was 90, bob was 110"));
    expect(viewAfter(4).operations.at(-1)?.state).toBe("waiting");
  });

  it("completes that transfer before another node's write, without waiting for a timeout", () => {
    const messages = messagesIn(5, "n2", "n3");
    expect(messages.slice(0, messages.indexOf("prepareAll alice bob"))).toContain("ticket");
    expect(messages.filter((message) => message !== "forget" && message !== "ticket")).toEqual([
      "prepare bob",
      "prepareAll alice bob",
      "acceptAll alice bob",
      "commit alice bob",
      "accept bob",
    ]);
    expect(disksAfter(5).slice(1)).toEqual(Array(2).fill(expect.stringMatching(/^70 131/)));
    expect(viewAfter(5).operations.slice(-2)).toMatchObject([
      { state: "unknown" },
      { state: "applied", answer: "131" },
    ]);
    // The shortest timeout is that of a round, 400 ms.
    expect(viewAfter(5).nowMs - viewAfter(4).nowMs).toBeLessThan(400);
  });

  it("overwrites one key of a transfer that only one acceptor has stored", () => {
    const stranded = "70 130 accepted: alice was 100, bob was 100";
    expect(disksAfter(6)).toEqual(["100 100", "100 100", "100 100"]);
    expect(disksAfter(7)).toEqual([stranded, "100 100", "100 100"]);
    expect(disksAfter(8)).toEqual([stranded, "100 101", "100 101"]);
    const counterOn = (name: string) => registerOn(viewAfter(8), name, "alice")?.accepted?.counter ?? Number.NaN;
    expect(counterOn("n1")).toBeGreaterThan(counterOn("n2"));
  });

  it("rolls that transfer back when a read finds its record", () => {
    const messages = messagesIn(9, "n2", "n1");
    expect(messages).toEqual(expect.arrayContaining(["prepareAll alice bob", "accept alice"]));
    expect(messages).not.toContain("acceptAll alice bob");
    expect(disksAfter(9)).toEqual(["100 101", "100 101", "100 101"]);
    expect(viewAfter(9).operations.slice(-2)).toMatchObject([{ answer: "100" }, { answer: "101" }]);
  });

  it("violates no invariant", () => {
    expect(viewAfter(transactionsScript.steps.length).violation).toBeUndefined();
  });
});
