import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { atExit } from "./cleanup.ts";

/** A child of this process's cgroup. Disposing of it, or the exit of this process, returns its processes to the parent. */
export interface Cgroup extends Disposable {
  readonly version: 1 | 2;
  /** A wrapper command that execs a program in the cgroup. */
  readonly by: readonly string[];
  /** Moves a running process into the cgroup. The memory that it already has is not charged. */
  add(pid: number): void;
  /** The number after `name` in one of the cgroup's files, or 0. */
  read(file: string, name: string): number;
}

/** The values of a controller's files in each version. Files of the swap controller may be absent. */
type Settings = Readonly<Record<1 | 2, Readonly<Record<string, number | string>>>>;

const mountPoint = "/sys/fs/cgroup";
/** Short, so that a throttled process resembles a slow one, and not one that pauses. */
const cpuPeriodMicros = 20_000;

/** Creates a cgroup whose memory the kernel limits, without swap. Undefined if this process may not create one. */
export function createMemoryCgroup(limitMiB: number): Cgroup | undefined {
  const bytes = limitMiB * 2 ** 20;
  return createCgroup("memory", {
    1: { "memory.limit_in_bytes": bytes, "memory.swappiness": 0 },
    2: { "memory.max": bytes, "memory.swap.max": 0 },
  });
}

/** Creates a cgroup with a CPU quota of at least 0.05 cores. Undefined if this process may not create one. */
export function createCpuCgroup(cores: number): Cgroup | undefined {
  const quotaMicros = Math.round(cores * cpuPeriodMicros);
  return createCgroup("cpu", {
    1: { "cpu.cfs_period_us": cpuPeriodMicros, "cpu.cfs_quota_us": quotaMicros },
    2: { "cpu.max": `${quotaMicros} ${cpuPeriodMicros}` },
  });
}

function createCgroup(controller: string, settings: Settings): Cgroup | undefined {
  using steps = new DisposableStack();
  try {
    const { version, parent, home } = steps.use(openParent(controller));
    const path = createChild(steps, parent, home);
    for (const [file, value] of Object.entries(settings[version]))
      if (!file.includes(".swap.") || existsSync(join(path, file))) writeFileSync(join(path, file), String(value));
    const owned = steps.move();
    owned.defer(atExit(() => owned.dispose()));
    return {
      version,
      by: ["sh", "-c", 'echo $$ > "$0" && exec "$@"', join(path, "cgroup.procs")],
      add: (pid) => writeFileSync(join(path, "cgroup.procs"), String(pid)),
      read: (file, name) =>
        Number(new RegExp(`^${name} (\\d+)`, "m").exec(readFileSync(join(path, file), "utf8"))?.[1] ?? 0),
      [Symbol.dispose]: () => owned.dispose(),
    };
  } catch (error) {
    if (/^(EACCES|EPERM|EROFS|ENOENT|EBUSY|ENOTSUP)$/.test((error as NodeJS.ErrnoException).code ?? ""))
      return undefined;
    throw error;
  }
}

/** This process's cgroup, and the one that holds its processes. */
interface Parent extends Disposable {
  readonly version: 1 | 2;
  readonly parent: string;
  readonly home: string;
}

/** The cgroup v2 of this process while it has children. */
let unified: { parent: string; home: string; users: number; steps: DisposableStack } | undefined;

function openParent(controller: string): Parent {
  const groups = readFileSync("/proc/self/cgroup", "utf8");
  const [, own] = new RegExp(`^\\d+:(?:.*,)?${controller}(?:,.*)?:(.*)$`, "m").exec(groups) ?? [];
  if (own === undefined) return openUnifiedParent(controller, join(mountPoint, /^0::(.*)$/m.exec(groups)?.[1] ?? ""));
  const parent = join(mountPoint, controller, own);
  return { version: 1, parent, home: parent, [Symbol.dispose]: () => undefined };
}

/** A cgroup v2 that passes a controller to its children must have no processes, so these wait in a child without limits. */
function openUnifiedParent(controller: string, own: string): Parent {
  using attempt = new DisposableStack();
  const shared = (unified ??= { parent: own, home: own, users: 0, steps: new DisposableStack() });
  shared.users++;
  attempt.defer(() => {
    if (--shared.users > 0) return;
    unified = undefined;
    shared.steps.dispose();
  });
  const control = join(shared.parent, "cgroup.subtree_control");
  if (!readFileSync(control, "utf8").split(/\s/).includes(controller)) {
    if (shared.home === shared.parent) {
      shared.home = createChild(shared.steps, shared.parent, shared.parent);
      moveProcesses(shared.parent, shared.home);
    }
    writeFileSync(control, `+${controller}`);
    shared.steps.defer(() => writeFileSync(control, `-${controller}`));
  }
  const steps = attempt.move();
  return { version: 2, parent: shared.parent, home: shared.home, [Symbol.dispose]: () => steps.dispose() };
}

function createChild(steps: DisposableStack, parent: string, home: string): string {
  const path = join(parent, `quorate-${process.pid}-${randomUUID()}`);
  removeAbandoned(parent);
  mkdirSync(path);
  steps.defer(() => {
    // A killed process stays in its cgroup for a moment, and cannot be moved.
    for (const deadline = performance.now() + 5_000; ;) {
      try {
        moveProcesses(path, home);
        return rmdirSync(path);
      } catch (error) {
        if (performance.now() > deadline) throw error;
      }
    }
  });
  return path;
}

/** Removes the empty cgroups that a killed process has left. */
function removeAbandoned(parent: string): void {
  for (const name of readdirSync(parent)) {
    const [, pid] = /^quorate-(\d+)-[\da-f-]{36}$/.exec(name) ?? [];
    try {
      if (pid !== undefined && !existsSync(`/proc/${pid}`)) rmdirSync(join(parent, name));
    } catch {
      // It still has processes, or another process has removed it.
    }
  }
}

function moveProcesses(from: string, to: string): void {
  for (const pid of readFileSync(join(from, "cgroup.procs"), "utf8").match(/\d+/g) ?? []) {
    try {
      writeFileSync(join(to, "cgroup.procs"), pid);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
    }
  }
}
