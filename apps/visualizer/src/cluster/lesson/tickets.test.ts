import type { MessageView, StageView } from "@quorate/simulator/stage";
import { beforeAll, describe, expect, it } from "vitest";
import { Controller } from "../controller.ts";
import { describeMessage } from "../labels.ts";
import { playScript } from "./play.test-support.ts";
import { registerOn } from "./script.ts";
import { counterKey, reservationsOn, ticketsScript } from "./tickets.ts";

const controller = new Controller();
/** The view after each step, starting with the initial one. */
let views: readonly StageView[] = [];
const viewAfter = (step: number): StageView => views[step] ?? expect.unreachable();

/** The messages of one kind that a node sent during these steps. */
function sent(sender: string, kind: string, ...steps: readonly number[]): readonly MessageView[] {
  const { paths } = controller.playback?.chronicle ?? expect.unreachable();
  return paths
    .filter(({ from, sentAt }) => from === sender && steps.includes(views.findIndex(({ step }) => sentAt <= step)))
    .flatMap(({ messages }) => messages.filter(({ what }) => what === kind));
}

const ticketOf = (node: string, step: number) => sent(node, "ticket", step)[0]?.ballot ?? expect.unreachable();

describe("ticket lesson", () => {
  beforeAll(async () => {
    views = await playScript(ticketsScript, controller);
  });

  it("draws no ticket before the first conflict", () => {
    expect([...sent("n1", "ticket", 1, 2), ...sent("n2", "ticket", 1, 2, 3)]).toEqual([]);
    expect(sent("n3", "conflict", 3)).toMatchObject([{ ballot: { by: "n2" } }]);
    expect(ticketOf("n1", 3).by).toBe("n1");
  });

  it("refuses an accept with the promised ballot because of another node's ticket", () => {
    expect(registerOn(viewAfter(4), "n3", counterKey)?.promised).toEqual(sent("n2", "accept", 2)[0]?.ballot);
    expect(sent("n3", "conflict", 4)).toMatchObject([{ ballot: ticketOf("n1", 3) }]);
  });

  it("makes the younger ticket wait until the older one is released", () => {
    expect(ticketOf("n2", 4).counter).toBeGreaterThan(ticketOf("n1", 3).counter);
    expect(sent("n2", "prepare", 3, 4, 5)).toEqual([]);
    expect(viewAfter(5).operations).toMatchObject([{ state: "applied" }, { state: "waiting" }]);
    const inFlight = viewAfter(5).frames.flatMap(({ messages }) => messages.map(describeMessage));
    expect(inFlight).toContainEqual(expect.stringMatching(/^release ticket \d+\.\d+ n1$/));
  });

  it.each([
    { step: 3, expected: ["n1", "", ""] },
    { step: 4, expected: ["n1", "n1 n2", "n1"] },
    { step: 6, expected: ["", "", ""] },
  ])("shows who has reserved the counter on each node after step $step", async ({ step, expected }) => {
    const partial = new Controller();
    await playScript({ ...ticketsScript, steps: ticketsScript.steps.slice(0, step) }, partial);
    const { paths } = partial.playback?.chronicle ?? expect.unreachable();
    expect(["n1", "n2", "n3"].map((node) => reservationsOn(node, paths).join(" "))).toEqual(expected);
  });

  it("applies each increment once, in ticket order, and violates no invariant", () => {
    expect(viewAfter(6).operations).toMatchObject([{ answer: "1" }, { answer: "2" }]);
    expect(viewAfter(6).violation).toBeUndefined();
  });
});
