import { readdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { backoffMs } from "@quorate/primitives";
import { handleSignals, killOnParentExit } from "./supervision.ts";
import { tryOrUndefined, tryReadFile } from "../base/try.ts";

/** The processes of a command that was started as the leader of a new group. */
export class ProcessGroup {
  readonly #id: number;

  constructor(id: number) {
    this.#id = id;
  }

  /**
   * Sends a signal to the group. Returns whether the group has any process, possibly a zombie or another user's
   * process.
   */
  signal(name: NodeJS.Signals | 0): boolean {
    try {
      return process.kill(-this.#id, name);
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === "EPERM";
    }
  }

  /** Resolves when no process of the group is running. Polls, because only direct children report their exit. */
  async waitForExit(): Promise<void> {
    for (let polls = 0; this.signal(0) && !this.#hasOnlyZombies(); polls++) await sleep(backoffMs(10, polls, 250));
  }

  /**
   * Until the returned function is called, the group is suspended together with this process and killed if this process
   * dies. This is needed because signals from the terminal or a supervisor do not reach another process group.
   */
  bindToThisProcess(): () => void {
    const cancelKillOnDeath = killOnParentExit(-this.#id);
    const stopForwarding = handleSignals({
      SIGTSTP: () => {
        this.signal("SIGSTOP");
        process.kill(process.pid, "SIGSTOP");
      },
      SIGCONT: () => this.signal("SIGCONT"),
      SIGWINCH: () => this.signal("SIGWINCH"),
    });
    return () => {
      stopForwarding();
      cancelKillOnDeath();
    };
  }

  /** In a container without an init process, orphans are never reaped and stay in their group. */
  #hasOnlyZombies(): boolean {
    const states = tryOrUndefined(() => readdirSync("/proc"))?.flatMap((entry) => {
      const stat = /^\d+$/.test(entry) ? tryReadFile(`/proc/${entry}/stat`) : undefined;
      const [state, , group] = stat?.slice(stat.lastIndexOf(")") + 2).split(" ") ?? [];
      return Number(group) === this.#id ? [state] : [];
    });
    return states !== undefined && states.length > 0 && states.every((state) => state === "Z");
  }
}
