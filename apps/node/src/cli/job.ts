import { readdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { backoffMs } from "@quorate/primitives";
import { tryOrUndefined, tryReadFile } from "../base/try.ts";

/** What another process needs to find the processes of a job. */
export interface JobIdentity {
  /** The process that was started. */
  readonly pid: number;
  /** Whether it leads a new session and process group. */
  readonly isDetached: boolean;
  /** The name of an environment variable that only the job has. */
  readonly marker: string;
  /** Undefined on a system without /proc. */
  readonly leader: ProcessStatus | undefined;
}

interface ProcessStatus {
  readonly pid: number;
  readonly isZombie: boolean;
  readonly parent: number;
  readonly group: number;
  readonly session: number;
  /** In ticks since the system started. It tells apart processes that have had the same ID. */
  readonly startedAt: number;
}

/**
 * A command and all its descendants. Programs such as `timeout` and `setsid` leave the process group, and an orphan
 * loses its parent, so descendants are also recognized by their session and environment. That needs /proc; without it,
 * the job is the command's process group.
 */
export class Job {
  readonly identity: JobIdentity;
  /** The start times of the processes found so far, which stay in the job when their parent exits. */
  #known = new Map<number, number>();

  constructor(identity: JobIdentity) {
    this.identity = identity;
    if (identity.leader !== undefined) this.#known.set(identity.pid, identity.leader.startedAt);
  }

  /** Call this directly after starting the command, before it can be reaped. */
  static of(pid: number, isDetached: boolean, marker: string): Job {
    return new Job({ pid, isDetached, marker, leader: readStatus(pid) });
  }

  /** Sends a signal once to every process. Returns whether any was running. */
  signal(name: NodeJS.Signals | 0): boolean {
    const { pid, isDetached, leader } = this.identity;
    if (leader === undefined) return kill(isDetached ? -pid : pid, name);
    const running = this.#findRunning();
    // A signal to the group also reaches a child that has started since the search.
    if (isDetached) kill(-pid, name);
    for (const each of running) if (!isDetached || each.group !== pid) kill(each.pid, name);
    return running.length > 0;
  }

  /** Whether a process other than a daemon is running. A daemon has left the command's session. */
  isWorking(): boolean {
    const { leader } = this.identity;
    if (leader === undefined) return this.signal(0);
    return this.#findRunning().some(({ session }) => session === leader.session);
  }

  /** Resolves when no process is left. The signal is repeated, because a process can fork just before it arrives. */
  kill(): Promise<void> {
    return pollWhile(() => this.signal("SIGKILL"));
  }

  #findRunning(): readonly ProcessStatus[] {
    const { pid, isDetached, marker, leader } = this.identity;
    const ids = (tryOrUndefined(() => readdirSync("/proc")) ?? []).map(Number).filter(Number.isInteger);
    const recent = ids
      .flatMap((id) => readStatus(id) ?? [])
      .filter((each) => each.startedAt >= (leader?.startedAt ?? 0));
    const found = new Set(
      recent.filter(
        (each) =>
          (isDetached && each.session === pid) ||
          this.#known.get(each.pid) === each.startedAt ||
          tryReadFile(`/proc/${each.pid}/environ`)?.includes(`${marker}=`),
      ),
    );
    const children = Map.groupBy(recent, ({ parent }) => parent);
    for (const each of found) for (const child of children.get(each.pid) ?? []) found.add(child);
    this.#known = new Map([...found].map((each) => [each.pid, each.startedAt]));
    // In a container without an init process, orphans are never reaped.
    return [...found].filter(({ isZombie }) => !isZombie);
  }
}

/** Resolves once the condition is false. Only direct children report their exit, so the others are polled. */
export async function pollWhile(condition: () => boolean): Promise<void> {
  for (let polls = 0; condition(); polls++) await sleep(backoffMs(10, polls, 250));
}

/** Returns whether the process or group exists, possibly as another user's. */
function kill(target: number, name: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(target, name);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}

function readStatus(pid: number): ProcessStatus | undefined {
  const stat = tryReadFile(`/proc/${pid}/stat`);
  if (stat === undefined) return undefined;
  // The fields of proc_pid_stat(5) that follow the program's name, which may contain any character.
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const [, parent = 0, group = 0, session = 0] = fields.map(Number);
  return { pid, isZombie: fields[0] === "Z", parent, group, session, startedAt: Number(fields[19]) };
}
