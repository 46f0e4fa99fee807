import { etcdError } from "../../wire/errors.ts";

/** At about 0.1 s for each hash, this is more than clients wait for. */
const jobsMax = 1_024;

interface Job {
  readonly compute: () => Promise<string>;
  readonly callers: Set<PromiseWithResolvers<string>>;
}

/** Computes one hash at a time, because each takes 32 MiB, and a member's disk writes need the other threads of the pool. */
export class HashQueue {
  /** In order of arrival, starting with the running job. */
  readonly #jobs = new Map<string, Job>();
  #running: Job | undefined;

  /** Calls with the same ID share a job. It is dropped if all of them are cancelled before it starts. */
  async run(id: string, compute: Job["compute"], signal: AbortSignal | undefined): Promise<string> {
    signal?.throwIfAborted();
    if (!this.#jobs.has(id) && this.#jobs.size >= jobsMax) throw etcdError("tooManyRequests");
    const job: Job = this.#jobs.get(id) ?? { compute, callers: new Set() };
    const caller = Promise.withResolvers<string>();
    const cancel = (): void => {
      caller.reject(signal?.reason);
      if (job.callers.delete(caller) && job.callers.size === 0 && job !== this.#running) this.#jobs.delete(id);
    };
    job.callers.add(caller);
    this.#jobs.set(id, job);
    signal?.addEventListener("abort", cancel);
    if (this.#running === undefined) void this.#drain();
    return await caller.promise.finally(() => signal?.removeEventListener("abort", cancel));
  }

  async #drain(): Promise<void> {
    for (const [id, job] of this.#jobs) {
      this.#running = job;
      const result = job.compute();
      await result.catch(() => undefined);
      this.#jobs.delete(id);
      for (const caller of job.callers) caller.resolve(result);
      job.callers.clear();
    }
    this.#running = undefined;
  }
}
