import { expect, it } from "vitest";
import { JobQueue } from "./job-queue.ts";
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
    send: (jobs) => queueMicrotask(() => child.events?.done(jobs.map(() => ({ kind: "checked", results: [] })))),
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
