import { type Exit, type NodeProcess, spawnNode } from "@quorate/harness";
import type { Disk } from "./disk.ts";

/** The last known state of a node's process. */
export type ProcessState = "off" | "running" | "paused";

/** An unexpected process exit. */
export interface UnexpectedExit {
  readonly node: string;
  readonly end: string;
  readonly logs: readonly string[];
}

export interface SlotOptions {
  readonly name: string;
  readonly port: number;
  /** The URL of its proxy, which peers and clients use. */
  readonly url: string;
  readonly disk: Disk;
  readonly flags: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** A wrapper command that execs the node; see `NodeOptions`. */
  readonly by: readonly string[];
  readonly onEnd: (slot: Slot, exit: Exit) => void;
}

/** A node's name, address and disk, which persist across process restarts. */
export class Slot {
  readonly name: string;
  readonly port: number;
  readonly url: string;
  readonly disk: Disk;
  readonly #options: SlotOptions;
  #process: NodeProcess | undefined;
  #killed = false;
  #ready = false;
  /** Whether the node should be running, so that its process is restarted after an exit. */
  enlisted = false;
  /** The earliest restart time, on the `performance.now()` clock. */
  restartAt = 0;
  /** The bootstrap flags of a restart. */
  restartFlags: readonly string[] = ["--standby"];
  diskIsFull = false;
  /** Whether the code that stopped the process is responsible for restarting it. */
  held = false;
  /** Whether the node is a wiped member that has not been replaced yet. */
  lost = false;

  constructor(options: SlotOptions) {
    this.name = options.name;
    this.port = options.port;
    this.url = options.url;
    this.disk = options.disk;
    this.#options = options;
  }

  get condition(): ProcessState {
    if (this.#process === undefined || !this.#process.running()) return "off";
    return this.#process.paused() ? "paused" : "running";
  }

  /** Whether the process is running, not paused, and ready to serve. */
  get isServing(): boolean {
    return this.#ready && this.condition === "running";
  }

  get pid(): number | undefined {
    return this.#process?.running() ? this.#process.pid : undefined;
  }

  /** The node's direct URL, which bypasses network faults. */
  get directUrl(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  /** Whether the test killed the process that exited last. */
  get wasKilled(): boolean {
    return this.#killed;
  }

  /** The last lines of the log of the process started last. */
  logs(): readonly string[] {
    return this.#process?.logs() ?? [];
  }

  /** Starts a process. `bootstrapFlags` apply only if the data directory is empty. */
  start(bootstrapFlags: readonly string[]): NodeProcess {
    if (this.condition !== "off") throw new Error(`${this.name} runs already`);
    const urls = ["--listen-url", this.directUrl, "--advertise-url", this.url];
    const flags = [...urls, ...this.#options.flags, ...bootstrapFlags];
    const { by, env } = this.#options;
    const started = spawnNode({ name: this.name, directory: this.disk.directory, flags, by, env });
    this.#process = started;
    this.#killed = false;
    this.#ready = false;
    const markReady = (): void => {
      if (this.#process === started) this.#ready = true;
    };
    started.ready.then(markReady, () => undefined);
    void started.exited.then((exit) => {
      if (this.#process === started) this.#options.onEnd(this, exit);
    });
    return started;
  }

  /** Sends SIGKILL, and resolves when the process has exited. */
  async kill(): Promise<void> {
    if (this.condition === "off") return;
    this.#killed = true;
    await this.#process?.kill();
  }

  pause(): void {
    this.#process?.pause();
  }

  resume(): void {
    this.#process?.resume();
  }

  /** Sends SIGTERM, and resolves when the process has exited. */
  async stop(): Promise<void> {
    this.#killed = true;
    await this.#process?.stop();
  }
}
