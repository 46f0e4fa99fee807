import type { Operation } from "@quorate/linearizability";
import { describe, expect, it } from "vitest";
import type { Output } from "../watching/model.ts";
import type { Command } from "./command.ts";
import { type ClientRequest, checkClientHistory } from "./clients.ts";
import { applyAndWaitForIdle, applyCommand, openPlayback, operationCommand, put } from "./stage.test-support.ts";

const transfer = (from: string, to: string, amount = 5): Command => ({
  kind: "transfer",
  node: "n1",
  from,
  to,
  amount,
});

describe("transfers in an interactive simulation", () => {
  it("move an amount between two keys, and are refused if a key does not hold an integer", async () => {
    const playback = await openPlayback({ seed: 1 });
    await applyAndWaitForIdle(playback, put("n1", "colour", "blue"));
    await applyAndWaitForIdle(playback, transfer("b", "a"));
    await applyAndWaitForIdle(playback, transfer("a", "colour"));
    await applyAndWaitForIdle(playback, operationCommand("n2", "get", "a"));
    const results = playback.view.operations.slice(1).map(({ state, answer }) => `${state} ${answer}`);
    expect(results).toEqual(["applied b -5, a 5", "refused blue", "applied 5"]);
    expect(playback.view.violation).toBeUndefined();
  });

  it("need two different keys and a positive amount", async () => {
    const playback = await openPlayback();
    expect(await playback.do(transfer("a", "a"))).toBe("a transfer must have two different keys, got a twice");
    expect(() => playback.do(transfer("a", "b", 0))).toThrow("command.amount is invalid, got 0");
  });
});

describe("history check of an interactive simulation", () => {
  it("rejects a transfer with an unknown outcome that was applied to only one key", () => {
    const read = (key: string, content: string | undefined, call: number): Operation<ClientRequest, Output> => {
      const output = { done: true, content };
      return { client: "reader", input: { kind: "read", key }, output, call, return: call + 1, outcome: "applied" };
    };
    const input = { kind: "transfer", from: "a", to: "b", amount: 5 } as const;
    const history = [{ client: "writer", input, call: 0, outcome: "unknown" } as const, read("a", "-5", 1)];
    expect(checkClientHistory([...history, read("b", "5", 3)])).toBeUndefined();
    expect(checkClientHistory([...history, read("b", undefined, 3)])?.detail).toContain("read of b");
  });

  it("allows a read to return the value of a write whose client is still waiting", async () => {
    const playback = await openPlayback({ seed: 1 });
    await applyAndWaitForIdle(playback, put("n1", "colour", "blue"));
    await applyCommand(playback, { kind: "wall", from: ["n2", "n3"], to: ["n1"], isOneWay: true });
    await applyCommand(playback, put("n1", "colour", "red"));
    await playback.advance({ kind: "time", ms: 50 });
    await applyCommand(playback, operationCommand("n2", "get", "colour"));
    await playback.advance({ kind: "time", ms: 200 });
    expect(playback.view.operations.slice(1)).toMatchObject([
      { state: "waiting" },
      { state: "applied", answer: "red" },
    ]);
    expect(playback.view.violation).toBeUndefined();
  });
});
