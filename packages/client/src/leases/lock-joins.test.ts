import { setImmediate as nextTurn } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { nodePlatform } from "../platform.ts";
import { JoinLimiter } from "./lock-joins.ts";

/** Starts one join per name. Each stays in flight until the test finishes it. */
function startJoins(names: readonly string[]) {
  const limiter = new JoinLimiter(nodePlatform);
  const started: { readonly name: string; readonly finish: () => void }[] = [];
  const all = names.map((name) =>
    limiter.run(name, 60_000, undefined, () => new Promise<void>((finish) => void started.push({ name, finish }))),
  );
  const finishAll = async (): Promise<void> => {
    for (const { finish } of started) {
      finish();
      await nextTurn();
    }
    await Promise.all(all);
  };
  return { started, finishAll };
}

describe("JoinLimiter", () => {
  it("limits the concurrent joins of distinct locks", async () => {
    const { started, finishAll } = startJoins(Array.from({ length: 100 }, (_, index) => `lock/${index}`));
    await nextTurn();
    expect(started).toHaveLength(40);
    await finishAll();
    expect(started).toHaveLength(100);
  });

  it("does not queue a lock behind all the joins of another", async () => {
    const { started, finishAll } = startJoins([...Array.from({ length: 100 }, () => "busy"), "other"]);
    await finishAll();
    expect(started.findIndex(({ name }) => name === "other")).toBe(32);
  });
});
