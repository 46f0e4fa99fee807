import { messageOf } from "@quorate/primitives";
import type { FailureLog } from "@quorate/services/internal";
import type { Logger } from "../base/log.ts";
import { type CodeImage, emptyImage } from "./code-image.ts";
import { type LoadOptions, type LoadSupervisor, MachineProcess } from "./machine-process.ts";

/** A start may hang once it has taken this long, and `hungFactor` times as long as the first one. */
const hungMsMin = 6_000;
const hungFactor = 3;

export interface LauncherOptions {
  readonly files: readonly string[];
  /** The complete image of the files. If it is omitted, the first process reads them from disk. */
  readonly image?: CodeImage;
  /** How long the files may take to load. */
  readonly timeoutMs: number;
  readonly log: Logger;
  readonly failureLog: FailureLog;
}

/** Starts the processes of one load. The first builds the code image, and all others start from it. */
export class Launcher {
  /** Why the latest start failed; undefined if it succeeded. */
  failure: string | undefined;
  readonly #log: Logger;
  readonly #additions: Partial<CodeImage>[] = [];
  #options: LoadOptions;

  constructor({ files, image = emptyImage, timeoutMs, log, failureLog }: LauncherOptions) {
    this.#log = log;
    // A failed start is retried, and the failure log omits the repetitions.
    const processLog = {
      info: log.info.bind(log),
      warn: log.warn.bind(log),
      error: (message: unknown) => failureLog.error({}, String(message)),
    };
    this.#options = { files, timeoutMs, sources: image, log: processLog };
  }

  /** Loads the files. Rejects with the reason why they cannot be used. */
  async startFirst(supervisor: LoadSupervisor | undefined): Promise<MachineProcess> {
    const startedAt = performance.now();
    const first = new MachineProcess({ ...this.#options, supervisor }, this.#additions);
    const { sources: built } = await first.loaded;
    const sources = this.#options.sources === emptyImage ? built : this.#options.sources;
    const hungMs = Math.max(hungMsMin, hungFactor * (performance.now() - startedAt));
    this.#options = { ...this.#options, sources, hungMs };
    return first;
  }

  /** Starts a process from the image. */
  start(): MachineProcess {
    const child = new MachineProcess(this.#options, this.#additions);
    child.loaded.then(
      () => this.#recordStart(undefined),
      (error: unknown) => this.#recordStart(messageOf(error)),
    );
    return child;
  }

  #recordStart(failure: string | undefined): void {
    if (failure === undefined && this.failure !== undefined)
      this.#log.info("the sandbox for state machines has recovered");
    this.failure = failure;
  }
}
