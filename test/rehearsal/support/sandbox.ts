import { globSync, readFileSync } from "node:fs";
import { type ManagedProcess, spawnProcess } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { type RunResult, run } from "../../../tools/run.ts";

/** Lists the cgroups of containers. They belong to the host, and outlive the sandbox. */
function listContainerCgroups(): ReadonlySet<string> {
  return new Set(globSync("/sys/fs/cgroup/{,*/}{docker,kubepods}"));
}

/** A sandbox with its own network, mount, PID and UTS namespaces. All of its processes end together. */
export class Sandbox {
  readonly #outer: ManagedProcess;
  readonly #inner: number;
  readonly #groupsBefore: ReadonlySet<string>;

  private constructor(outer: ManagedProcess, inner: number, before: ReadonlySet<string>) {
    this.#groupsBefore = before;
    this.#outer = outer;
    this.#inner = inner;
  }

  /** Starts the sandbox with a Bash script, which must keep running for as long as the sandbox is needed. */
  static async start(script: string, args: readonly string[]): Promise<Sandbox> {
    const before = listContainerCgroups();
    const own = ["--net", "--mount", "--pid", "--uts", "--fork", "--kill-child", "--mount-proc"];
    const outer = spawnProcess("unshare", [...own, "bash", script, ...args], { keptCharacters: 20_000 });
    const inner = await eventually("the machine", () => {
      const children = readFileSync(`/proc/${outer.pid}/task/${outer.pid}/children`, "utf8").trim();
      return children === "" ? undefined : Number(children.split(" ")[0]);
    });
    return new Sandbox(outer, inner, before);
  }

  /** The script's most recent output. */
  get log(): string {
    return this.#outer.output();
  }

  /** Runs a command in the sandbox. */
  run(args: readonly string[], deadlineMs: number, env: Readonly<Record<string, string>> = {}): Promise<RunResult> {
    const there = ["--target", String(this.#inner), "--net", "--mount", "--pid", "--uts", "--wd=/"];
    return run("nsenter", [...there, ...args], { deadlineMs, env });
  }

  async stop(): Promise<void> {
    try {
      process.kill(this.#inner, "SIGKILL");
    } catch {
      // The sandbox process has already exited.
    }
    await this.#outer.exited;
    const left = [...listContainerCgroups()].filter((group) => !this.#groupsBefore.has(group));
    if (left.length > 0) await run("find", [...left, "-depth", "-type", "d", "-delete"], { deadlineMs: hangMs });
  }
}
