import { describe, expect, it } from "vitest";
import { TestRun, compileWith } from "../world/stage.test-support.ts";
import { describeBallot, describePhase } from "./describe.ts";
import { describeMessage } from "./sentences.ts";

/** The displayed descriptions of the in-flight messages. */
function messageDescriptions({ world }: TestRun): readonly string[] {
  return world.network.map(describeMessage);
}

describe("describeMessage", () => {
  it("describes prepare, promise, accept and rejection messages in the terms of the CASPaxos paper", () => {
    const play = new TestRun(compileWith({}, 2, "plain")).start(0).start(1);
    play.deliver("prepare 100 · Lee → A0");
    expect(messageDescriptions(play).at(-1)).toBe("A0 promises 100, has accepted nothing");
    play.deliver("promise 100 · A0 → Lee").deliverRoundTrip("prepare 100", "Lee", "A1").run(0);
    expect(messageDescriptions(play).at(-1)).toBe('{ signed: ["Lee"], launched: false }');
    play.deliver("accept 100 · Lee → A0");
    expect(messageDescriptions(play).at(-1)).toBe("A0 has accepted 100");
    play.deliver("prepare 101 · Ross → A0");
    expect(messageDescriptions(play).at(-1)).toBe(
      'A0 promises 101, has accepted { signed: ["Lee"], launched: false } at 100',
    );
    play.deliver("prepare 101 · Ross → A1", "accept 100 · Lee → A1");
    expect(messageDescriptions(play).at(-1)).toBe("A1 refuses: it has promised 101");
  });

  it("mentions the next ballot when an accept carries a piggybacked prepare", () => {
    const play = new TestRun(compileWith()).start(0).deliverRoundTrip("prepare 100", "Lee", "A0", "A1").run(0);
    expect(messageDescriptions(play).at(-1)).toBe(
      '{ signed: ["Lee"], launched: false }, and requests a promise for 200',
    );
    play.deliver("accept 100 · Lee → A0");
    expect(messageDescriptions(play).at(-1)).toBe("A0 has accepted 100, and promises 200");
  });
});

describe("proposer status text", () => {
  const phaseOf = ({ compiled, world, events }: TestRun, index: number): string => {
    const general = world.generals[index] ?? expect.unreachable();
    const last = events.findLast((each) => each.kind === "decided" && each.general === index);
    return describePhase(compiled, world, general, last);
  };

  it("describes the prepare quorum, the wait for accepts and the accept quorum", () => {
    const play = new TestRun(compileWith({}, 2, "plain")).start(0).deliverRoundTrip("prepare 100", "Lee", "A0", "A1");
    expect(phaseOf(play, 0)).toBe("A0 and A1 promised: Lee may propose");
    expect(phaseOf(play.run(0), 0)).toBe("waiting for 2 more to accept");
    expect(phaseOf(play.deliverRoundTrip("accept 100", "Lee", "A0", "A1"), 0)).toBe(
      "A0 and A1 accepted: Lee considers the value chosen",
    );
  });

  it("reports that no message in flight can complete the quorum", () => {
    const play = new TestRun(compileWith()).start(0).perform({ kind: "crash-acceptor", acceptor: 2 });
    play.perform({ kind: "lose", message: play.findMessageId("prepare 100 · Lee → A1") });
    play.deliverRoundTrip("prepare 100", "Lee", "A0");
    expect(phaseOf(play, 0)).toBe(
      "waiting for 1 more promise. No message in flight can complete the quorum: restart a crashed acceptor, or press Time out",
    );
  });
});

describe("ballot description", () => {
  it("names the attempt, the proposer and, if there is one, the epoch", () => {
    const { world } = new TestRun(compileWith());
    expect(describeBallot(301, [0, 1], world)).toBe("attempt 3 of proposer 1 (Ross); the higher ballot wins");
    const { world: changing } = new TestRun(compileWith({}, 2, "joint"));
    expect(describeBallot(30_101, [0, 1], changing)).toBe(
      "epoch 3, attempt 1 of proposer 1 (Ross); the higher ballot wins",
    );
  });
});
