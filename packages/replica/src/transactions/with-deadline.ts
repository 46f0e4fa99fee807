import type { Clock } from "../api/ports.ts";

/** The end of a task, unless the deadline comes first: then the task goes on for nobody. */
export function withDeadline<Result>(
  clock: Clock,
  deadline: number,
  task: Promise<Result>,
  late: () => Error,
): Promise<Result> {
  if (deadline === Number.POSITIVE_INFINITY) return task;
  return new Promise((resolve, reject) => {
    const cancel = clock.after(Math.max(0, deadline - clock.now()), () => reject(late()));
    task.finally(cancel).then(resolve, reject);
  });
}
