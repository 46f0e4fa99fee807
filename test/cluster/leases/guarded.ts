import { type ChildProcess, fork } from "node:child_process";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Fence } from "@quorate/client";
import type { Answered, Asked, Values } from "./locker.ts";

interface Guarded {
  readonly fence: Fence;
  values: Values;
  /** How many writes the check let pass, and how many there were. */
  admitted: number;
  written: number;
}

/** What came of the numbers that locks protect. */
export interface Account {
  /** Writes that were answered, of late holders too. */
  readonly written: number;
  /** Refused by the check, because a later holder had been there. */
  readonly late: number;
  /** Updates that are missing where holders' numbers are checked, and where they are not. */
  readonly lost: { readonly checked: number; readonly unchecked: number };
}

/** Numbers that only the holder of a lock may change, and processes that do so. */
export class GuardedNumbers {
  readonly #all = new Map<string, Guarded>();
  readonly #processes: ChildProcess[] = [];
  /** The holders of each process that have read and not written yet. */
  readonly #atWork = new Map<ChildProcess, number>();

  /** Starts a process with so many clients. */
  start(endpoints: readonly string[], clients: number, names: number, ttlMs: number): ChildProcess {
    const words = [endpoints.join(), clients, names, ttlMs].map(String);
    const child = fork(join(import.meta.dirname, "locker.ts"), words);
    this.#atWork.set(child, 0);
    child.on("message", (asked: Asked) => {
      this.#atWork.set(child, (this.#atWork.get(child) ?? 0) + (asked.kind === "read" ? 1 : -1));
      if (child.connected) child.send(this.#answer(asked));
    });
    this.#processes.push(child);
    return child;
  }

  /** Freezes a process while one of its holders is about to write. */
  async freeze(child: ChildProcess): Promise<void> {
    for (;;) {
      child.kill("SIGSTOP");
      // What it said before still arrives.
      await sleep(50);
      if ((this.#atWork.get(child) ?? 0) > 0) return;
      child.kill("SIGCONT");
      await sleep(50);
    }
  }

  /** Ends all processes, each when its holders are done. */
  async stop(): Promise<Account> {
    await Promise.all(
      this.#processes.map(async (child) => {
        if (child.exitCode !== null) return;
        const exited = new Promise((resolve) => child.once("exit", resolve));
        child.send("stop");
        await exited;
      }),
    );
    return this.account();
  }

  /** The totals so far. */
  account(): Account {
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

  #answer({ id, kind, name, fence, values }: Asked): Answered {
    const guarded = this.#all.get(name) ?? {
      fence: new Fence(),
      values: { checked: 0, unchecked: 0 },
      admitted: 0,
      written: 0,
    };
    this.#all.set(name, guarded);
    // Also who reads shows its number: what it reads is what it is going to change.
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
