import type { ChildProcess } from "node:child_process";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Fence } from "@quorate/client";
import { spawnProcess } from "@quorate/harness";
import type { GuardResponse, GuardRequest, Values } from "./locker.ts";

interface Guarded {
  readonly fence: Fence;
  values: Values;
  /** The number of writes that passed the fencing check, and the number of all writes. */
  admitted: number;
  written: number;
}

/** The totals over all lock-protected numbers. */
export interface Totals {
  /** All completed writes, including those of stale lock holders. */
  readonly written: number;
  /** The writes that the fencing check rejected, because it had seen a higher token. */
  readonly late: number;
  /** The number of lost updates, with and without the fencing check. */
  readonly lost: { readonly checked: number; readonly unchecked: number };
}

/** Counters that only the holder of a lock may change, and the client processes that change them. */
export class GuardedNumbers {
  readonly #all = new Map<string, Guarded>();
  readonly #processes: ChildProcess[] = [];
  /** For each process, the number of lock holders that have read but not yet written. */
  readonly #midUpdate = new Map<ChildProcess, number>();

  /** Starts a process with this many clients. */
  start(endpoints: readonly string[], clients: number, names: number, ttlMs: number): ChildProcess {
    const args = [endpoints.join(), clients, names, ttlMs].map(String);
    const script = join(import.meta.dirname, "locker.ts");
    const { child } = spawnProcess(process.execPath, [...process.execArgv, script, ...args], {
      stdio: ["ignore", "inherit", "inherit", "ipc"],
    });
    this.#midUpdate.set(child, 0);
    child.on("message", (request: GuardRequest) => {
      this.#midUpdate.set(child, (this.#midUpdate.get(child) ?? 0) + (request.kind === "read" ? 1 : -1));
      if (child.connected) child.send(this.#handleRequest(request));
    });
    this.#processes.push(child);
    return child;
  }

  /** Stops a process with SIGSTOP while one of its lock holders is about to write. */
  async freeze(child: ChildProcess): Promise<void> {
    for (;;) {
      child.kill("SIGSTOP");
      // Wait for the messages that it sent before it stopped.
      await sleep(50);
      if ((this.#midUpdate.get(child) ?? 0) > 0) return;
      child.kill("SIGCONT");
      await sleep(50);
    }
  }

  /** Stops each process after its lock holders have finished. */
  async stop(): Promise<Totals> {
    await Promise.all(
      this.#processes.map(async (child) => {
        if (child.exitCode !== null) return;
        const exited = new Promise((resolve) => child.once("exit", resolve));
        child.send("stop");
        await exited;
      }),
    );
    return this.totals();
  }

  /** The totals so far. */
  totals(): Totals {
    const all = [...this.#all.values()];
    const sum = (of: (guarded: Guarded) => number): number => all.reduce((total, each) => total + of(each), 0);
    return {
      written: sum(({ written }) => written),
      late: sum(({ written, admitted }) => written - admitted),
      lost: {
        checked: sum(({ admitted, values }) => admitted - values.checked),
        unchecked: sum(({ written, values }) => written - values.unchecked),
      },
    };
  }

  kill(): void {
    for (const child of this.#processes) child.kill("SIGKILL");
  }

  #handleRequest({ id, kind, name, fence, values }: GuardRequest): GuardResponse {
    const guarded = this.#all.get(name) ?? {
      fence: new Fence(),
      values: { checked: 0, unchecked: 0 },
      admitted: 0,
      written: 0,
    };
    this.#all.set(name, guarded);
    // A read also presents its fencing token, because the holder will write based on what it reads.
    const isAdmitted = guarded.fence.admits(fence);
    if (kind === "write") {
      guarded.written++;
      if (isAdmitted) guarded.admitted++;
      guarded.values = {
        checked: isAdmitted ? values.checked : guarded.values.checked,
        unchecked: values.unchecked,
      };
    }
    return { id, values: guarded.values };
  }
}
