import { describe, expect, it } from "vitest";
import type { AnswerBody, FencedBody, Told } from "../api/frame.ts";
import { ballotOf, startMember } from "../test-support/acceptor.test-support.ts";

const follow = (number: number, from = "", end?: string): FencedBody => ({ kind: "follow", from, end, number });
const accept = (key: string, counter: number): FencedBody => ({
  kind: "accept",
  key,
  ballot: ballotOf(counter),
  value: Uint8Array.of(counter),
  next: undefined,
});

/** What was told, each with the row of batches that it stands for. */
function rowOf(answers: readonly AnswerBody[]): readonly Told[] {
  return answers.flatMap((answer) => (answer.kind === "told" ? [answer] : []));
}

describe("a store that tells what it accepts", () => {
  it("names a batch for all that it tells, so that whatever is lost leaves a hole", async () => {
    const test = await startMember();
    const first = test.ask(follow(1), test.first);
    await test.clock.settle();
    // All in one batch: the question comes between what is told.
    test.ask(accept("a", 5), test.first);
    const second = test.ask(follow(2), test.first);
    test.ask(accept("b", 6), test.first);
    await test.clock.settle();
    const told = [...rowOf(first), ...rowOf(second)];
    expect(told.flatMap(({ keys }) => keys)).toEqual(["a", "b"]);
    expect(told.filter(({ keys, after, upTo }) => keys.length > 0 && after >= upTo)).toEqual([]);
  });

  it("tells all that is wanted though an earlier question for less arrives late", async () => {
    const test = await startMember();
    test.ask(follow(2), test.first);
    await test.clock.settle();
    const late = test.ask(follow(1, "a", "b"), test.first);
    await test.clock.settle();
    test.ask(accept("x", 5), test.first);
    await test.clock.settle();
    expect(rowOf(late).flatMap(({ keys }) => keys)).toEqual(["x"]);
  });
});
