import { once } from "node:events";
import type { Lock } from "@quorate/client";
import { type Command, Option } from "commander";
import { parseDurationArgument } from "../arguments.ts";
import { exitCodeOfSignal } from "../execute.ts";
import { ExitCode } from "../../base/exit-code.ts";
import { escapeControls, writeReport } from "../output.ts";
import type { Shell } from "../shell.ts";
import { READ, type Session, type CommandKind, runWithClient, defineCommand, failUsage } from "../command.ts";

const ttlMsDefault = 10_000;

/**
 * A command is killed when this fraction of the TTL remains, which allows for late timers and clocks that run at
 * different rates (R24). It gets SIGTERM when the client gives up the lease, at twice this fraction.
 */
const killTtlFraction = 1 / 16;

/** `lock` and `elect` wait indefinitely unless `--timeout` is set. */
const WAIT: CommandKind = { effect: "write", timeoutMs: Number.POSITIVE_INFINITY, connectTimeoutMs: 5_000 };

interface Flags {
  readonly ttl?: number;
}

interface LockFlags extends Flags {
  readonly try?: true;
  readonly foreground?: true;
}

/** `quorate lock NAME [-- COMMAND]`. */
export function lockCommand(shell: Shell): Command {
  const command = defineCommand(
    "lock",
    "acquire a distributed lock, then run a command or hold the lock until Ctrl-C",
    [
      "lock nightly-report -- ./report.sh   # the fencing token is in QUORATE_FENCE",
      "lock nightly-report                  # prints the fencing token",
      "lock nightly-report --timeout 1s -- ./report.sh",
      "lock nightly-report --try -- ./report.sh   # exits with 4 if the lock is held",
    ],
  );
  return command
    .argument("<name>", "the lock name, 1 to 512 bytes of UTF-8")
    .argument(
      "[command...]",
      "the command to run, after --; the lock is held until it and its descendants exit, and they are killed before the lease can expire",
    )
    .addOption(ttlOption())
    .addOption(new Option("--try", "exit with code 4 instead of waiting if the lock is held").conflicts("timeout"))
    .option("--foreground", "allow the command to read from the terminal (/dev/tty)")
    .action(async (name: string, program: readonly string[], flags: LockFlags) => {
      const { ttl: ttlMs = ttlMsDefault, foreground: isForeground = false } = flags;
      if (isForeground && program.length === 0) failUsage(command, "--foreground requires a command");
      await runWithClient(command, shell, WAIT, `lock ${name}`, async (session) => {
        const { client, writeOut } = session;
        const timeoutMs = flags.try === true ? 0 : session.timeoutMs;
        const stop = shell.interruption();
        await withLock(shell, stop, client.lock(name, { ttlMs, timeoutMs, signal: stop }), async (lock) => {
          if (program.length > 0)
            return await runProgramWithLock(session, lock, program, stop, { ttlMs, isForeground });
          writeReport(shell.stdout, writeOut, { name, fence: lock.fence }, `${lock.fence}\n`);
          await holdUntilStoppedOrLost(shell, lock, stop);
        });
      });
    });
}

/** `quorate elect NAME [PROPOSAL]`. */
export function electCommand(shell: Shell): Command {
  const command = defineCommand(
    "elect",
    "campaign in a leader election and lead until Ctrl-C, or observe the election with --listen",
    ["elect scheduler http://10.0.0.7:8080", "elect scheduler --listen              # prints each leader's proposal"],
  );
  return command
    .argument("<name>", "the election name, 1 to 512 bytes of UTF-8; the leader holds the lock of this name")
    .argument("[proposal]", "the value that observers see while this process leads, such as its address", "")
    .addOption(new Option("--listen", "print the proposal of the current leader and of each new one"))
    .addOption(ttlOption())
    .action(async (name: string, proposal: string, flags: Flags & { readonly listen?: true }) => {
      const { ttl: ttlMs = ttlMsDefault, listen } = flags;
      if (listen === true && (proposal !== "" || flags.ttl !== undefined)) {
        failUsage(command, "--listen only observes the election, so it takes neither a proposal nor --ttl");
      }
      await runWithClient(command, shell, listen === true ? READ : WAIT, `election ${name}`, async (session) => {
        const { client, timeoutMs } = session;
        const stop = shell.interruption();
        if (listen === true) return await observeElection(session, name, stop);
        const acquisition = client.lock(name, { ttlMs, timeoutMs, value: proposal, signal: stop });
        await withLock(shell, stop, acquisition, async (lock) => {
          writeLeader(session, { fence: lock.fence, proposal });
          await holdUntilStoppedOrLost(shell, lock, stop);
        });
      });
    });
}

/**
 * The timeout for releasing a lock. It does not inherit a long --timeout, because the lease expires anyway if the
 * release fails.
 */
const releaseMs = 5_000;

/** Waits for a lock, uses it and releases it. If a signal ends the wait, the exit code is 128 plus the signal number. */
async function withLock(
  shell: Shell,
  stop: AbortSignal,
  acquisition: Promise<Lock>,
  use: (lock: Lock) => Promise<void>,
): Promise<void> {
  const lock = await acquisition.catch((error: unknown) => {
    if (!stop.aborted) throw error;
    shell.exitCode = exitCodeOfSignal(stop.reason) as ExitCode;
  });
  if (lock === undefined) return;
  try {
    await use(lock);
  } finally {
    // A script learns of a loss from the exit of this process, which must come before another client can hold the lock.
    const waitMs = lock.signal.aborted ? 0 : releaseMs;
    await Promise.race([lock.release().catch(() => undefined), once(AbortSignal.timeout(waitMs), "abort")]);
  }
}

function ttlOption(): Option {
  return new Option(
    "--ttl <duration>",
    "the lease TTL: how long the lock stays held if this process dies (default 10s)",
  ).argParser(parseDurationArgument);
}

async function observeElection(session: Session, name: string, stop: AbortSignal): Promise<void> {
  const { client, shell } = session;
  try {
    for await (const leader of client.election(name).observe({ signal: stop })) {
      if (shell.stdoutClosed?.aborted === true) return;
      if (leader !== undefined) writeLeader(session, leader);
    }
  } catch (error) {
    if (!stop.aborted) throw error;
  }
}

function writeLeader(
  { shell, writeOut }: Session,
  { fence, proposal }: { readonly fence: number; readonly proposal: string },
): void {
  writeReport(shell.stdout, writeOut, { fence, proposal }, `${escapeControls(proposal)}\n`);
}

/** Waits until a signal arrives or the lock is lost. */
async function holdUntilStoppedOrLost(shell: Shell, { signal, name }: Lock, stop: AbortSignal): Promise<void> {
  if (!signal.aborted && !stop.aborted) await Promise.race([once(signal, "abort"), once(stop, "abort")]);
  if (signal.aborted) reportLockLost(shell, name);
}

async function runProgramWithLock(
  { shell }: Session,
  lock: Lock,
  program: readonly string[],
  stop: AbortSignal,
  { ttlMs, isForeground }: { readonly ttlMs: number; readonly isForeground: boolean },
): Promise<void> {
  const variables = { QUORATE_FENCE: String(lock.fence), QUORATE_LOCK: lock.name };
  const [terminate, interrupt] = [new AbortController(), new AbortController()];
  const forwardSignal = (): void => (stop.reason === "SIGINT" ? interrupt : terminate).abort();
  if (stop.aborted) forwardSignal();
  else stop.addEventListener("abort", forwardSignal);
  const end = AbortSignal.any([lock.signal, terminate.signal]);
  const timeLeftMs = (): number => (lock.remainingMs ?? 0) - killTtlFraction * ttlMs;
  const code = await shell.runTo(program, variables, { end, interrupt: interrupt.signal, timeLeftMs, isForeground });
  if (lock.signal.aborted) reportLockLost(shell, lock.name);
  else shell.exitCode = code as ExitCode;
}

function reportLockLost(shell: Shell, name: string): void {
  shell.stderr.write(`quorate: the lock ${escapeControls(name)} was lost; another client may hold it now\n`);
  shell.exitCode = ExitCode.outcomeUnknown;
}
