import { eventually, withTimeout } from "@quorate/harness/wait";
import { defineMachine } from "@quorate/machine";
import { describe, expect, it } from "vitest";
import { type DevProcess, Project } from "./dev-process.test-support.ts";

/**
 * Returns the source of a machine whose state lists the transitions that ran. Its `start` transition also returns
 * `work`.
 */
function machineSource(name: string, transitions: readonly string[], work = ""): string {
  const recording = transitions.map((each) => `${each}: { apply: (state) => ({ state: [...state, "${each}"] }) }`);
  return `export const ${name} = defineMachine({ name: "${name}", initial: [], transitions: {
    start: { apply: (state) => ({ state, ${work} }) }, ${recording.join(", ")} } });`;
}

const moduleSource = (...machines: readonly string[]): string =>
  `import { defineMachine } from "@quorate/machine";\n${machines.join("\n")}`;
const fetchState = async (dev: DevProcess, instance: string): Promise<unknown> =>
  (await dev.restRequest(`machines/${instance}`))["state"];
const fetchFailures = async (dev: DevProcess): Promise<unknown> => (await dev.restRequest("failures"))["failures"];
/** Waits for well below the 10 s interval at which work that waits for code is retried without a reload. */
const promptly = (assert: () => Promise<void>) => withTimeout("the waiting work to run", 3_000, eventually(assert));
const send = 'send: [{ machine: "b", id: "1", transition: "receive" }]';

/** Leaves a failed message of a/1 for the machine b, and then removes b. A retry makes the message wait for b. */
async function startWithFailedMessage(work: string): Promise<readonly [Project, DevProcess]> {
  const rejecting = machineSource("b", ["receive"]).replace(
    /receive: .*/,
    "receive: { apply: () => null.field } } });",
  );
  const project = new Project({ "m.ts": moduleSource(machineSource("a", ["ring"], work), rejecting) });
  const dev = await project.startDev("m.ts");
  await dev.execute("a/1", "start");
  await eventually(async () => expect(await fetchFailures(dev)).toHaveLength(1));
  project.write("m.ts", moduleSource(machineSource("a", ["ring"])));
  await dev.waitForOutput("loaded a\n");
  return [project, dev];
}

async function retryFailures({ client }: DevProcess): Promise<void> {
  for await (const { failureId } of client.failures.list()) await client.failures.retry(failureId);
}

describe("pending alarms, messages and effects under quorate dev", () => {
  it("survive a code reload", async () => {
    const [project, dev] = await startWithFailedMessage(
      `${send}, alarms: { later: { afterMs: 3_600_000, transition: "ring" } }, effects: { mail: { type: "email" } }`,
    );
    await retryFailures(dev);
    const pending = await dev.restRequest("machines/a/1/pending");
    expect(pending).toMatchObject({
      alarms: [{ name: "later" }],
      messages: [{ machine: "b" }],
      effects: [{ name: "mail" }],
    });
    project.write("m.ts", moduleSource(machineSource("a", ["ring", "other"])));
    await dev.waitForOutput("loaded a\n");
    expect(await dev.restRequest("machines/a/1/pending")).toEqual(pending);
  });

  it("a waiting message is delivered as soon as the receiving state machine is loaded", async () => {
    const [project, dev] = await startWithFailedMessage(send);
    // The message starts to wait just before the load ends, so its next retry is 10 s away however slow the load is.
    const gate = `import { existsSync } from "node:fs";
      console.log("loading");
      while (!existsSync(${JSON.stringify(project.path("gate"))})) await new Promise((done) => setTimeout(done, 20));`;
    project.write("m.ts", moduleSource(machineSource("a", ["ring"]), machineSource("b", ["receive"]), gate));
    await dev.waitForOutput("loading");
    await retryFailures(dev);
    expect(await dev.restRequest("machines/a/1/pending")).toMatchObject({ messages: [{ machine: "b" }] });
    project.write("gate", "");
    await dev.waitForOutput("loaded a, b");
    await promptly(async () => expect(await fetchState(dev, "b/1")).toEqual(["receive"]));
  });

  it("an overdue alarm fires as soon as a file that was broken at startup is fixed", async () => {
    // The alarm repeats, so that it is pending however long the first node takes to stop.
    const tickingMachineSource = (label: string): string =>
      moduleSource(`export default defineMachine({ name: "a", initial: "", transitions: {
        tick: { apply: () => ({ state: "${label}", alarms: { next: { afterMs: 100, transition: "tick" } } }) } } });`);
    const project = new Project({ "m.ts": tickingMachineSource("first") });
    const first = await project.startDev("m.ts", "--data-dir", "data");
    await first.execute("a/1", "tick");
    await first.interrupt();
    project.write("m.ts", "{");
    const dev = await project.startDev("m.ts", "--data-dir", "data");
    // A slow load gives the node time to postpone the alarm.
    project.write(
      "m.ts",
      `${tickingMachineSource("fixed")}\nawait new Promise((resolve) => setTimeout(resolve, 2_000));`,
    );
    await dev.waitForOutput("loaded a");
    await promptly(async () => expect(await fetchState(dev, "a/1")).toBe("fixed"));
  });

  it("a worker stays connected during a reload, and the result of its running effect is applied with the new code", async () => {
    const work = 'effects: { mail: { type: "email", onDone: "mailed" } }';
    const project = new Project({ "m.ts": moduleSource(machineSource("a", ["mailed"], work)) });
    const dev = await project.startDev("m.ts");
    const attempts: (() => void)[] = [];
    const errors: unknown[] = [];
    const handlers = { email: () => new Promise<void>((resolve) => attempts.push(resolve)) };
    const definition = defineMachine({
      name: "a",
      initial: [],
      transitions: { start: { apply: (state) => ({ state }) } },
    });
    await using _worker = dev.client.work(definition, handlers, {
      onError: (error) => void errors.push(error),
    });
    for (const id of ["1", "2"]) await dev.execute(`a/${id}`, "start");
    await eventually(() => expect(attempts.length).toBe(2));

    project.write("m.ts", moduleSource(machineSource("a", ["mailed"], work).replace('"mailed"]', '"new code"]')));
    await dev.waitForOutput("loaded a");
    attempts.shift()?.();
    const readStates = () => Promise.all(["a/1", "a/2"].map((instance) => fetchState(dev, instance)));
    await eventually(async () => expect(await readStates()).toContainEqual(["new code"]));

    project.write("m.ts", moduleSource(machineSource("a", [], 'effects: { mail: { type: "email" } }')));
    await dev.waitForOutput("loaded a");
    attempts.shift()?.();
    await eventually(async () =>
      expect(await fetchFailures(dev)).toMatchObject([{ kind: "effect", reason: "UNKNOWN_TRANSITION" }]),
    );
    await dev.execute("a/3", "start");
    await eventually(() => expect(attempts.length).toBe(1));
    attempts.shift()?.();
    expect(errors).toEqual([]);
  });

  it("work whose transition was removed is reported as a failure, which can be retried after another reload", async () => {
    const [project, dev] = await startWithFailedMessage(send);
    await retryFailures(dev);
    project.write("m.ts", moduleSource(machineSource("a", []), machineSource("b", ["renamed"])));
    await dev.waitForOutput("failed with UNKNOWN_TRANSITION");
    await eventually(async () =>
      expect(await fetchFailures(dev)).toMatchObject([{ kind: "message", reason: "UNKNOWN_TRANSITION" }]),
    );
    project.write(
      "m.ts",
      moduleSource(machineSource("b", ["receive"]), machineSource("a", []), machineSource("c", [])),
    );
    await dev.waitForOutput("loaded a, b, c");
    await retryFailures(dev);
    await eventually(async () => expect(await fetchState(dev, "b/1")).toEqual(["receive"]));
  });
});
