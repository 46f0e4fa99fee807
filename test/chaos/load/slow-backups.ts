import type { Client } from "@quorate/client";
import { sleepUnlessStopped } from "../faults/processes.ts";
import type { Random } from "../random.ts";
import { type ClientOptions, ClientLoops, countOutcome } from "./clients.ts";
import { overwritePrefix } from "./overwrites.ts";
import { type Checksum, type WriteLog, checksumOf } from "./write-log.ts";

/** Each backup starts a new epoch, so frequent backups would make most membership changes fail. */
const pauseMs = 3_000;
/** A longer backup is open during more compactions, but a fault is likely to end it before its content is checked. */
const stallMsMax = 15_000;
/** How long the last backup may take after the faults have ended. */
const graceMs = 20_000;

/** A client that reads backups slowly, so that the stores compact while they hold snapshots, and checks the content. */
export class SlowBackups extends ClientLoops {
  /** Counts by operation, outcome and reason. */
  readonly outcomes: Map<string, number> = new Map();
  readonly problems: string[] = [];
  readonly #log: WriteLog;
  readonly #cancel = new AbortController();

  /** `log` has the writes of an `OverwriteLoad`. */
  constructor(options: ClientOptions, log: WriteLog) {
    super(options);
    this.#log = log;
    this.repeat(pauseMs, (client, random) => countOutcome(this.outcomes, "slow backup", this.#read(client, random)));
  }

  override async stop(): Promise<void> {
    const timer = setTimeout(() => this.#cancel.abort(), graceMs);
    await super.stop().finally(() => clearTimeout(timer));
  }

  async #read(client: Client, random: Random): Promise<void> {
    const fromMs = performance.now();
    const { entries } = await client.backup({ signal: this.#cancel.signal });
    const period = { fromMs, toMs: performance.now() };
    // The node releases the snapshot once the last ten pages are buffered, so only an early delay keeps it open.
    await sleepUnlessStopped(stallMsMax * random.nextFloat() ** 2, this.signal);
    const content = new Map<string, Checksum>();
    for await (const page of entries) {
      for (const { key, value } of page) {
        if (key.startsWith(`kv/${overwritePrefix}`)) content.set(key.slice("kv/".length), checksumOf(value));
      }
    }
    for (const problem of this.#log.checkContent(content, period)) this.problems.push(`in a backup, ${problem}`);
  }
}
