import { createHash } from "node:crypto";
import type { MachineSource, Machines } from "@quorate/services/internal";
import type { MachineFacts } from "@quorate/services/runner";
import { messageOf } from "@quorate/primitives";
import { ExitCode } from "../base/exit-code.ts";
import { StartRefusal } from "../base/start-refusal.ts";
import { createHostedMachine } from "./hosted-machines.ts";
import type { LoadSupervisor } from "./machine-process.ts";
import { loadMs } from "./messages.ts";
import { type RunnerOptions, Runner } from "./runner.ts";
import { decodeBundle } from "./bundle-format.ts";

/** A reload is assumed to be in an endless loop once it has used this much CPU time. */
const cpuMsMax = 5_000;
/** Replaced code keeps its processes this long, so that an operation in flight need not wait for one to start. */
const drainMs = 5_000;
/** How often the idle processes of replaced code are killed. */
const releaseMs = 1_000;
/** Replaced code may receive jobs for this many request timeouts, from operations that began before the reload. */
const lingerTimeouts = 10;

/** The state machine files of a node. Each load runs in its own processes, from its own code image. */
export class MachineFiles implements MachineSource {
  /** Receives the paths that the following loads depend on. */
  onDependency: LoadSupervisor["onDependency"] = () => {};
  readonly #options: RunnerOptions;
  readonly #runners = new WeakMap<Machines, Runner>();
  readonly #imageHash: string | undefined;

  /** `imageHash` identifies `options.image`, for which the sandbox computes no fingerprints. */
  constructor(options: Omit<RunnerOptions, "timeoutMs">, imageHash?: string) {
    this.#imageHash = imageHash;
    this.#options = { ...options, timeoutMs: loadMs };
  }

  /** Loads the files when a node starts. Throws a {@link StartRefusal} that names the file. */
  async open(): Promise<Machines> {
    try {
      return this.#host(await Runner.open(this.#options));
    } catch (cause) {
      throw new StartRefusal(ExitCode.error, "INVALID_MACHINES", (cause as Error).message, { cause });
    }
  }

  async load(signal: AbortSignal = new AbortController().signal): Promise<Machines> {
    return this.#host(await Runner.open(this.#options, { signal, cpuMsMax, onDependency: this.onDependency }));
  }

  release(machines: Machines, isUnused = false): void {
    const runner = this.#runners.get(machines);
    if (runner === undefined) return;
    if (isUnused) runner.releaseIfIdle();
    const drainedAt = performance.now() + drainMs;
    const endAt = performance.now() + lingerTimeouts * this.#options.operationMs;
    const timer = setInterval(() => {
      if (performance.now() < drainedAt) return;
      if (runner.releaseIfIdle() && performance.now() > endAt) clearInterval(timer);
    }, releaseMs).unref();
  }

  #identify(facts: MachineFacts): MachineFacts {
    if (this.#imageHash === undefined) return facts;
    const digest = createHash("sha256").update(`${this.#imageHash} ${facts.fingerprint}`).digest("base64url");
    return { ...facts, fingerprint: digest.slice(0, facts.fingerprint.length) };
  }

  #host(runner: Runner): Machines {
    const machines = new Map(
      runner.machines.map((facts) => [facts.name, createHostedMachine(this.#identify(facts), runner)]),
    );
    this.#runners.set(machines, runner);
    return machines;
  }
}

/** Returns a source that runs a deployed bundle in the sandbox, without writing it to disk. */
export function createBundleSource(
  bundle: Uint8Array,
  hash: string,
  options: Pick<RunnerOptions, "operationMs" | "log" | "failureLog">,
): MachineSource {
  let files: MachineFiles | undefined;
  return {
    async load(signal) {
      files ??= new MachineFiles({ ...options, ...decodeBundle(bundle) }, hash);
      return await files.load(signal).catch((cause: unknown) => {
        throw new Error(messageOf(cause).replace(/^--machines:? /, ""), { cause });
      });
    },
    release: (machines, isUnused) => files?.release(machines, isUnused),
  };
}
