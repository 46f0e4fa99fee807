import { defineMachine } from "@quorate/machine";
import { describe, expect, it } from "vitest";
import { type DevProcess, Project } from "./dev-process.test-support.ts";

/**
 * Returns the source of a machine whose state lists the transitions that ran. Its `start` transition also returns
 * `work`.
 */
function machine(name: string, transitions: readonly string[], work = ""): string {
  const recording = transitions.map((each) => `${each}: { apply: (state) => ({ state: [...state, "${each}"] }) }`);
  return `export const ${name} = defineMachine({ name: "${name}", initial: [], transitions: {
    start: { apply: (state) => ({ state, ${work} }) }, ${recording.join(", ")} } });`;
}

const file = (...machines: readonly string[]): string =>
  `import { defineMachine } from "@quorate/machine";\n${machines.join("\n")}`;
const stateOf = async (dev: DevProcess, instance: string): Promise<unknown> =>
  (await dev.rest(`machines/${instance}`))["state"];
const failuresOf = async (dev: DevProcess): Promise<unknown> => (await dev.rest("failures"))["failures"];
const send = 'send: [{ machine: "b", id: "1", transition: "receive" }]';
/** A timeout well below the 10 s interval at which work that waits for code is retried without a reload. */
const promptly = { timeout: 3_000 };

/** Leaves a failed message of a/1 for the machine b, and then removes b. A retry makes the message wait for b. */
async function withFailedMessage(work: string): Promise<readonly [Project, DevProcess]> {
  const rejecting = machine("b", ["receive"]).replace(/receive: .*/, "receive: { apply: () => null.field } } });");
  const project = new Project({ "m.ts": file(machine("a", ["ring"], work), rejecting) });
  const dev = await project.dev("m.ts");
  await dev.execute("a/1", "start");
  await expect.poll(() => failuresOf(dev)).toHaveLength(1);
  project.write("m.ts", file(machine("a", ["ring"])));
  await dev.next("loaded a\n");
  return [project, dev];
}

async function retryFailures({ client }: DevProcess): Promise<void> {
  for await (const { failureId } of client.failures.list()) await client.failures.retry(failureId);
}

describe("pending work under quorate dev", { timeout: 120_000 }, () => {
  it("survives a reload", async () => {
    const [project, dev] = await withFailedMessage(
      `${send}, alarms: { later: { afterMs: 3_600_000, transition: "ring" } }, effects: { mail: { type: "email" } }`,
    );
    await retryFailures(dev);
    const pending = await dev.rest("machines/a/1/pending");
    expect(pending).toMatchObject({
      alarms: [{ name: "later" }],
      messages: [{ machine: "b" }],
      effects: [{ name: "mail" }],
    });
    project.write("m.ts", file(machine("a", ["ring", "other"])));
    await dev.next("loaded a\n");
    expect(await dev.rest("machines/a/1/pending")).toEqual(pending);
  });

  it("delivers a waiting message as soon as its receiver is loaded", async () => {
    const [project, dev] = await withFailedMessage(send);
    // The message starts to wait just before the load ends, so its next retry is 10 s away however slow the load is.
    const gate = `import { existsSync } from "node:fs";
      console.log("loading");
      while (!existsSync(${JSON.stringify(project.path("gate"))})) await new Promise((done) => setTimeout(done, 20));`;
    project.write("m.ts", file(machine("a", ["ring"]), machine("b", ["receive"]), gate));
    await dev.next("loading");
    await retryFailures(dev);
    expect(await dev.rest("machines/a/1/pending")).toMatchObject({ messages: [{ machine: "b" }] });
    project.write("gate", "");
    await dev.next("loaded a, b");
    await expect.poll(() => stateOf(dev, "b/1"), promptly).toEqual(["receive"]);
  });

  it("fires an overdue alarm as soon as a file that was broken at startup is fixed", async () => {
    // The alarm repeats, so that it is pending however long the first node takes to stop.
    const ticking = (label: string): string =>
      file(`export default defineMachine({ name: "a", initial: "", transitions: {
        tick: { apply: () => ({ state: "${label}", alarms: { next: { afterMs: 100, transition: "tick" } } }) } } });`);
    const project = new Project({ "m.ts": ticking("first") });
    const first = await project.dev("m.ts", "--data-dir", "data");
    await first.execute("a/1", "tick");
    await first.interrupt();
    project.write("m.ts", "{");
    const dev = await project.dev("m.ts", "--data-dir", "data");
    // A slow load gives the node time to postpone the alarm.
    project.write("m.ts", `${ticking("fixed")}\nawait new Promise((resolve) => setTimeout(resolve, 2_000));`);
    await dev.next("loaded a");
    await expect.poll(() => stateOf(dev, "a/1"), promptly).toBe("fixed");
  });

  it("keeps a worker connected, and applies the result of a running effect with the new code", async () => {
    const work = 'effects: { mail: { type: "email", onDone: "mailed" } }';
    const project = new Project({ "m.ts": file(machine("a", ["mailed"], work)) });
    const dev = await project.dev("m.ts");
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
    await expect.poll(() => attempts.length).toBe(2);

    project.write("m.ts", file(machine("a", ["mailed"], work).replace('"mailed"]', '"new code"]')));
    await dev.next("loaded a");
    attempts.shift()?.();
    const states = () => Promise.all(["a/1", "a/2"].map((instance) => stateOf(dev, instance)));
    await expect.poll(states).toContainEqual(["new code"]);

    project.write("m.ts", file(machine("a", [], 'effects: { mail: { type: "email" } }')));
    await dev.next("loaded a");
    attempts.shift()?.();
    await expect.poll(() => failuresOf(dev)).toMatchObject([{ kind: "effect", reason: "UNKNOWN_TRANSITION" }]);
    await dev.execute("a/3", "start");
    await expect.poll(() => attempts.length).toBe(1);
    attempts.shift()?.();
    expect(errors).toEqual([]);
  });

  it("reports work whose transition was removed as a failure, which can be retried after another reload", async () => {
    const [project, dev] = await withFailedMessage(send);
    await retryFailures(dev);
    project.write("m.ts", file(machine("a", []), machine("b", ["renamed"])));
    await dev.next("failed with UNKNOWN_TRANSITION");
    await expect.poll(() => failuresOf(dev)).toMatchObject([{ kind: "message", reason: "UNKNOWN_TRANSITION" }]);
    project.write("m.ts", file(machine("b", ["receive"]), machine("a", []), machine("c", [])));
    await dev.next("loaded a, b, c");
    await retryFailures(dev);
    await expect.poll(() => stateOf(dev, "b/1")).toEqual(["receive"]);
  });
});
