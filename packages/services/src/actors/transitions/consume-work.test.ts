import { expect, it } from "vitest";
import { effectRemoval } from "./consume-work.ts";
import type { PendingEffect } from "./tag.ts";

it("the result of a superseded attempt does not consume its effect", () => {
  const tag = { effects: [{ id: "e", attempt: 2 } as PendingEffect] };
  const removeAttempt = (number: number) => effectRemoval("e", ({ attempt }) => attempt === number)(tag);
  expect([removeAttempt(1), removeAttempt(2)]).toEqual([undefined, { effects: [] }]);
});
