// @isolated: leaves its machine process running
import { fileURLToPath } from "node:url";
import { type Logger, pino } from "pino";
import { hangMs } from "@quorate/harness/wait";
import { beforeAll, describe, expect, it } from "vitest";
import { FailureLog } from "@quorate/services/actors/transitions/failure-log";
import { withUncheckedInput } from "@quorate/services/actors/transitions/job";
import type { RunnerResult } from "@quorate/services/internal";
import type { Step } from "@quorate/services/runner";
import { Runner, type Subject } from "./runner.ts";
import { realClock } from "@quorate/services/testing/platform.test-support";

const untidy = fileURLToPath(new URL("./untidy.test-support.ts", import.meta.url));

describe("the sandboxed state machine Runner", () => {
  let runner: Runner;
  const log: Logger = pino({ level: "silent" });
  /** A job ends early if the host is slow. Like a node, this resubmits the remaining steps. */
  const runSteps = async (
    id: string,
    state: string | undefined,
    steps: readonly Step[],
  ): Promise<readonly RunnerResult[]> => {
    const results = await runner.run(createSubject(id), { state, version: 1 }, steps);
    const last = results.at(-1);
    if (results.length === steps.length || last?.kind !== "applied") return results;
    return [...results, ...(await runSteps(id, last.isDeleted ? undefined : last.state, steps.slice(results.length)))];
  };
  const runInInstance = (id: string, ...transitions: readonly string[]) => {
    const steps = transitions.map((name) => [name] as const);
    return runSteps(id, undefined, steps);
  };
  const run = (...transitions: readonly string[]) => runInInstance("a", ...transitions);

  beforeAll(async () => {
    const failureLog = new FailureLog(realClock, log);
    runner = await Runner.open({
      files: [untidy],
      timeoutMs: hangMs,
      operationMs: hangMs,
      log,
      failureLog,
    });
  });

  it("rejects a state that contains a rejected promise as not serializable", async () => {
    const message = "an instance of Promise at state is not JSON-serializable";
    await expect(run("promiseInside")).resolves.toEqual([{ kind: "rejected", message, isMistake: true }]);
  });

  it("keeps running after an asynchronous error in a completed transition", async () => {
    await expect(run("throwsLater", "add")).resolves.toEqual([
      { kind: "applied", state: "1", output: '"done"' },
      { kind: "applied", state: "2", output: "2" },
    ]);
    await expect(run("add")).resolves.toEqual([{ kind: "applied", state: "1", output: "1" }]);
  });

  it("kills an endless transition without failing the others in its batch, and blocks it for a while", async () => {
    const instances = ["a", "b", "c", "d", "e", "f"];
    // All jobs are sent in one message, with the terminating ones first.
    const good = instances.map((id) => runInInstance(`${id}-good`, "add"));
    const endless = instances.map((id) => runInInstance(id, "loop"));
    expect(await Promise.all(good)).toEqual(instances.map(() => [{ kind: "applied", state: "1", output: "1" }]));
    const results = (await Promise.all(endless)).flat();
    const messages = results.map((result) => String(result.kind === "rejected" && result.message));
    // The remaining instances were not run, so their alarms would stay pending.
    expect(results.filter((result) => "isUntried" in result && result.isUntried)).toHaveLength(instances.length - 1);
    const isKillMessage = (message: string) => message === "it exceeded the CPU time limit of 500ms and was killed";
    expect(messages.filter(isKillMessage)).toHaveLength(1);
    const known = "it was killed recently for exceeding a limit, and is blocked for up to 10s";
    expect(messages.filter((message) => !isKillMessage(message))).toEqual(instances.slice(1).map(() => known));
  });

  it("validates inputs in batches, and individually if one validation never ends", async () => {
    const checkInput = (input: unknown) => runner.checkInput(createSubject("a"), ["take", JSON.stringify(input)]);
    const [even, odd, text] = await Promise.all([checkInput(4), checkInput(5), checkInput("6")]);
    expect([even, text]).toEqual([
      { kind: "ok", input: "4" },
      { kind: "ok", input: "6" },
    ]);
    expect(odd).toMatchObject({ kind: "invalid-input" });
    await runner.run(createSubject("a"), { state: undefined, version: 1 }, [["take", "4"]]);
    const [before, endless, behind] = await Promise.all([checkInput(2), checkInput(0), checkInput(8)]);
    expect([before, behind]).toEqual([
      { kind: "ok", input: "2" },
      { kind: "ok", input: "8" },
    ]);
    expect(endless).toMatchObject({ message: "it exceeded the CPU time limit of 500ms and was killed" });
    const many = await Promise.all(Array.from({ length: 1_000 }, (_, index) => checkInput(2 * index + 2)));
    expect(many.map((each) => each.kind === "ok" && each.input)).toEqual(many.map((_, index) => `${2 * index + 2}`));
  });

  it("passes the instance ID, returns messages, and continues from the initial state after a deletion", async () => {
    const steps = ["add", "leave", "add"].map((name) => [name, null, 1, 1] as const);
    await expect(runSteps("x7", "5", steps)).resolves.toMatchObject([
      { state: "6" },
      { isDeleted: true, send: [{ machine: "untidy", id: "after x7", transition: "add" }] },
      { state: "1" },
    ]);
  });

  it("allows forwarding a transition only after it has completed locally", async () => {
    const mayForward = (transition: string) => runner.mayForward(createSubject("a"), [transition]);
    expect(mayForward("once")).toBe(false);
    await run("once");
    expect(mayForward("once")).toBe(true);
    const invalid = withUncheckedInput(["take", "5"], 1);
    const results = await runner.run(createSubject("a"), { state: undefined, version: 1 }, [invalid]);
    expect([results, mayForward("take")]).toMatchObject([[{ isInvalidInput: true }], false]);
  });

  it("rejects an output above the length limit without sending it to the node", async () => {
    const message = `the state, the output, and the inputs of alarms, messages and effects must each be at most ${16 * 1024 ** 2} characters, got ${17 * 1024 ** 2 + 2}`;
    await expect(run("hugeOutput")).resolves.toEqual([{ kind: "rejected", message, isMistake: true }]);
  });
});

function createSubject(id: string): Subject {
  return { machine: "untidy", id, isForwarded: false, submittedAt: performance.now() };
}
