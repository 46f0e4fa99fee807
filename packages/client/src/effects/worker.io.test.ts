// @isolated: replaces globals
import { useEventLoopClock } from "@quorate/harness/clock";
import { beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { FakeNode, neverRespond } from "../fake-node.test-support.ts";
import { connect } from "../index.ts";
import { Runner } from "../operations/runner.ts";

beforeEach(useEventLoopClock);

it("a worker whose short polls keep failing reports the error and continues with long polls", async () => {
  const node = await FakeNode.start();
  const client = connect({ endpoints: [node.url] });
  onTestFinished(() => {
    client.close();
    node.kill();
    vi.restoreAllMocks();
  });
  const polls: string[] = [];
  const failure = new Error("timed out");
  vi.spyOn(Runner.prototype, "operate").mockImplementation(() => {
    polls.push("short");
    return Promise.reject(failure);
  });
  const done = new Promise<void>((resolve) => {
    vi.spyOn(Runner.prototype, "runLongPoll").mockImplementation(() => {
      const id = String(polls.push("long"));
      const effect = { id, effectId: id, claim: id, type: "mail", inputJson: "", attempt: 1, timeoutMs: 600_000 };
      if (polls.length < 9) return Promise.resolve({ response: { effects: [effect], cancelled: [] } } as never);
      resolve();
      return neverRespond();
    });
  });
  const onError = vi.fn<(error: unknown) => void>();
  client.work("job", { mail: neverRespond }, { concurrency: 100, ttlMs: 600_000, onError });
  await done;
  expect(polls.join(" ")).toBe("long short long short long short long long long");
  expect(onError.mock.calls.map(([error]) => error)).toEqual([failure]);
});
