import type { ActorOptions } from "./cluster.ts";

/** Advances virtual time until the script ends or an invariant is violated. Returns true if there was no violation. */
export async function runPhase(
  { time, watch }: Pick<ActorOptions, "time" | "watch">,
  name: string,
  limitMs: number,
  script: () => Promise<void>,
): Promise<boolean> {
  let isOver = false;
  let failure: unknown;
  script().then(
    () => (isOver = true),
    (error: unknown) => {
      failure = error;
      isOver = true;
    },
  );
  const isDone = () => isOver || watch.violation !== undefined;
  const ended = await time.run(isDone, time.nowMs + limitMs);
  if (failure !== undefined) watch.reportViolation("the run ends", "simulator", describeError(failure));
  if (!ended) watch.reportViolation("everything pending ends", "liveness", `the ${name} phase did not finish`);
  return watch.violation === undefined;
}

function describeError(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
