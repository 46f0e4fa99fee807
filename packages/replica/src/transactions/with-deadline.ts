import type { Clock } from "../api/ports.ts";

/** Settles like `task`, or rejects with `timeoutError()` at the deadline. The task is not cancelled. */
export function withDeadline<Result>(
  clock: Clock,
  deadline: number,
  task: Promise<Result>,
  timeoutError: () => Error,
): Promise<Result> {
  if (deadline === Number.POSITIVE_INFINITY) return task;
  return new Promise((resolve, reject) => {
    const cancel = clock.after(Math.max(0, deadline - clock.now()), () => reject(timeoutError()));
    task.finally(cancel).then(resolve, reject);
  });
}
