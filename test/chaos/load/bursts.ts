import { gzipSync } from "node:zlib";
import { type Client, QuorateError } from "@quorate/client";
import { frame } from "@quorate/client/frames";
import { eventually, hangMs } from "@quorate/harness/wait";
import { messageOf } from "@quorate/primitives";
import { services } from "@quorate/protos";
import { withClient } from "../../cluster/support/cluster-fixture.ts";
import { callHttp2, connectHttp2 } from "../../cluster/support/http2-calls.ts";
import type { Random } from "../random.ts";
import { type ClientOptions, ClientLoops } from "./clients.ts";
import { WriteLog, checksumOf } from "./write-log.ts";

const prefix = "burst/";
const keys = Array.from({ length: 400 }, (_, index) => `${prefix}${index}`);
const pauseMs = 1_500;

/** A field that nodes skip. It makes a request large, and leaves its value small. */
function createPadding(bytes: number): Buffer {
  const tagAndLength = [0xc2, 0x3e, (bytes & 0x7f) | 0x80, ((bytes >> 7) & 0x7f) | 0x80, bytes >> 14];
  return Buffer.concat([Buffer.from(tagAndLength), Buffer.alloc(bytes)]);
}

const [padding, compressedPadding] = [createPadding(20_000), gzipSync(createPadding(300_000))];
const encoders = {
  plain: (message: Buffer) => frame(message),
  padded: (message: Buffer) => frame(Buffer.concat([message, padding])),
  gzip: (message: Buffer) => frame(gzipSync(message), 1),
  "padded gzip": (message: Buffer) => frame(Buffer.concat([gzipSync(message), compressedPadding]), 1),
};
const kinds = [...(Object.keys(encoders) as (keyof typeof encoders)[]), "session"] as const;

/**
 * Overloads one node at a time with a put of every key: plain, compressed or in a session. The keys are read before they
 * are written again, so that no later put hides one that was stored after `not-applied`.
 */
export class BurstLoad extends ClientLoops {
  readonly problems: string[] = [];
  /** Counts by kind of put, outcome and reason. */
  readonly outcomes: Map<string, number> = new Map();
  readonly #log = new WriteLog();
  #bursts = 0;

  constructor(options: ClientOptions) {
    super(options);
    this.repeat(pauseMs, (client, random) => this.#checkAndBurst(client, random));
  }

  /** Whether a node has refused a compressed put because of overload. */
  get hasOverloaded(): boolean {
    return this.outcomes.keys().some((name) => name.endsWith("gzip put not-applied OVERLOADED"));
  }

  /**
   * Sends bursts after {@link stop}, until a node has refused a compressed put. Under faults a slow host fits only a few
   * bursts into a run, and each may meet a node that cannot answer.
   */
  async overloadHealthyCluster(): Promise<void> {
    const { endpoints, random } = this.options;
    await withClient({ endpoints: endpoints() }, (client) =>
      eventually("a node to refuse a compressed put", async () => {
        // `eventually` would retry after an unexpected error, and so hide it.
        await this.#checkAndBurst(client, random).catch((error: unknown) => this.problems.push(messageOf(error)));
        return this.hasOverloaded;
      }),
    );
  }

  /** Checks the keys after {@link stop}. */
  async audit(): Promise<void> {
    await withClient({ endpoints: this.options.endpoints() }, (client) => eventually(() => this.#check(client)));
  }

  async #checkAndBurst(client: Client, random: Random): Promise<void> {
    try {
      await this.#check(client);
    } catch (error) {
      if (error instanceof QuorateError) return;
      throw error;
    }
    await this.#burst(client, random);
  }

  async #check(client: Client): Promise<true> {
    const fromMs = performance.now();
    const entries = await Array.fromAsync(client.list({ prefix }));
    const content = new Map(entries.map(({ key, value }) => [key, checksumOf(value)]));
    const problems = this.#log.checkContent(content, { fromMs, toMs: performance.now() });
    if (problems.length > 0) this.problems.push(`after a burst, ${problems[0]}; ${problems.length} keys are wrong`);
    return true;
  }

  async #burst(client: Client, random: Random): Promise<void> {
    const session = connectHttp2(random.pick(this.options.endpoints()));
    const value = Buffer.from(String(++this.#bursts));
    // With a short deadline, a wait for memory ends while earlier puts still run.
    const deadlineMs = Math.ceil(random.between(100, 1_500));
    const put = async (kind: (typeof kinds)[number], key: string): Promise<string> => {
      if (kind === "session") return await client.put(key, value, { timeoutMs: deadlineMs }).then(() => "ok", labelOf);
      const { path, requestSerialize } = services.KV.Put;
      const body = encoders[kind](requestSerialize({ key, value }));
      return await callHttp2(session, { path, body, deadlineMs }, hangMs / 10);
    };
    const puts = keys.map(async (key) => {
      const [kind, recordOutcome] = [random.pick(kinds), this.#log.recordCall(key, value)];
      const label = await put(kind, key);
      const [, reason] = /^(\w+) not-applied$/.exec(label) ?? [];
      const outcome = label === "ok" ? "applied" : reason === undefined ? "unknown" : "not-applied";
      recordOutcome(outcome);
      const name = `burst: ${kind} put ${outcome} ${reason ?? ""}`.trimEnd();
      this.outcomes.set(name, (this.outcomes.get(name) ?? 0) + 1);
    });
    await Promise.all(puts).finally(() => session.destroy());
  }
}

function labelOf(error: unknown): string {
  if (error instanceof QuorateError) return `${error.reason} ${error.outcome}`;
  throw error;
}
