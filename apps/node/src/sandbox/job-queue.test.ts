import { expect, it } from "vitest";
import { JobQueue } from "./job-queue.ts";
import type { Job } from "@quorate/services/runner";
import { type MachineProcess, memoryBytesMax } from "./machine-process.ts";

/** Fakes a machine process that never responds, and exceeds the memory limit in the job at `runningIndex`. */
function createLeakingProcess(runningIndex: number): MachineProcess {
  return {
    isLoaded: true,
    send: () => {},
    kill: () => {},
    readUsage: () => ({ cpuMs: 0, bytes: memoryBytesMax + 1, isWaiting: false }),
    runningJobIndex: async () => runningIndex,
  } as unknown as MachineProcess;
}

/** Fakes a machine process that completes every job. */
function createHealthyProcess(): MachineProcess {
  const child: Pick<MachineProcess, "events" | "send"> = {
    events: undefined,
    send: (jobs) =>
      queueMicrotask(() =>
        child.events?.done(
          jobs.map(() => ({ kind: "checked", results: [] })),
          0,
        ),
      ),
  };
  return child as MachineProcess;
}

it("JobQueue fails only the job that was running when a limit was exceeded, and reruns the rest of its batch", async () => {
  const queue = new JobQueue(
    {
      limits: { cpuMs: 60_000, waitingMs: 60_000, silentMs: 60_000 },
      jobsMax: 3,
      messagesMax: 1,
      start: createHealthyProcess,
      pauseMs: () => 0,
      queueTimeoutMs: 60_000,
      onFailure: () => {},
    },
    createLeakingProcess(1),
  );
  const blamed: string[] = [];
  const submit = (machine: string) =>
    queue.submit(
      { kind: "check", machine, steps: [] },
      { isOwn: true, submittedAt: performance.now(), blame: () => blamed.push(machine), isSuspect: () => false },
    );
  const results = await Promise.all(["before", "leaking", "after"].map(submit));
  expect(results.map(({ kind }) => kind)).toEqual(["checked", "stopped", "checked"]);
  expect(blamed).toEqual(["leaking"]);
});

/** Fakes a machine process that completes one job per call of `runNext`, and reports the given time for it. */
function createSteppedQueue(costsMs: Readonly<Record<string, number>>) {
  const received: Job[] = [];
  const child: Pick<MachineProcess, "events" | "send"> = { events: undefined, send: (jobs) => received.push(...jobs) };
  const limits = { cpuMs: 60_000, waitingMs: 60_000, silentMs: 60_000 };
  const options = { limits, jobsMax: 512, messagesMax: 2, queueTimeoutMs: 60_000, start: createHealthyProcess };
  const queue = new JobQueue({ ...options, pauseMs: () => 0, onFailure: () => {} }, child as MachineProcess);
  const client = { isOwn: true, submittedAt: performance.now(), blame: () => {}, isSuspect: () => false };
  return {
    received,
    submit: async (machine: string, count: number): Promise<void> => {
      for (let index = 0; index < count; index++) void queue.submit({ kind: "check", machine, steps: [] }, client);
      await Promise.resolve();
    },
    runNext: (): string | undefined => {
      const machine = received.shift()?.machine;
      if (machine !== undefined) child.events?.done([{ kind: "checked", results: [] }], costsMs[machine] ?? 0);
      return machine;
    },
  };
}

it.each([4, 30, 90])("JobQueue lets a job pass a backlog of jobs that take %i ms each", async (slowMs) => {
  const { submit, runNext } = createSteppedQueue({ slow: slowMs, quick: 0.01 });
  await submit("slow", 200);
  for (let index = 0; index < 10; index++) runNext();
  await submit("quick", 1);
  const order = Array.from({ length: 191 }, runNext);
  expect(order.filter((machine) => machine === "slow")).toHaveLength(190);
  expect(order).toContain("quick");
  expect(order.indexOf("quick") * slowMs).toBeLessThanOrEqual(Math.max(40, 3 * slowMs));
});

it("JobQueue sends quick jobs in full batches once it has measured one", async () => {
  const { received, submit, runNext } = createSteppedQueue({ quick: 0.01 });
  await submit("quick", 1);
  runNext();
  await submit("quick", 1_000);
  expect(received).toHaveLength(1_000);
});
