import { type Contents, OperationError, type Resolution } from "@quorate/replica";
import { type ActorOptions, keyBytesMax, payloadBytesMax } from "./cluster.ts";
import { bytesOf, textOf } from "./text.ts";
import type { SimNode } from "./world/node.ts";

/** The bytes that a commit record needs for each write, in addition to three for each character of its key. */
const writeBytes = 16;

/** The number of transactions in a run. Each costs several rounds for every key. */
const transactions = 2;

/**
 * Writes `plan.largeKeys` keys in transactions whose writes fill the size limit, and checks that all keys always have
 * the same value (R23).
 */
export class LargeTransactions {
  readonly #options: ActorOptions;
  readonly #keys: readonly string[];
  /** Keys with values of the maximum size, which the transactions only read. They force the use of locks (M14). */
  readonly #paddingKeys: readonly string[];
  readonly #valueBytes: number;
  /** The values that the keys may have: the last acknowledged one, and those with an unknown outcome. */
  #possible = new Set<string | undefined>([undefined]);

  constructor(options: ActorOptions) {
    const { plan, stream } = options;
    const shareBytes = Math.floor(payloadBytesMax / Math.max(1, plan.largeKeys)) - writeBytes;
    const keyBytes = stream.pick([10, Math.min(keyBytesMax, Math.floor(shareBytes / 4))]);
    this.#options = options;
    this.#keys = Array.from({ length: plan.largeKeys }, (_, index) => `large-${index}`.padEnd(keyBytes, "k"));
    this.#valueBytes = shareBytes - 3 * keyBytes;
    // Two exceed the size limit of a proposal, and four also that of a promise.
    const paddingKeys = plan.largeKeys > 0 && plan.largeKeys <= 16 ? stream.pick([0, 0, 2, 4]) : 0;
    this.#paddingKeys = Array.from({ length: paddingKeys }, (_, index) => `padding-${index}`);
  }

  get isUsed(): boolean {
    return this.#keys.length > 0;
  }

  /** Runs the transactions one after another, and resolves when the last one has ended. */
  async run(): Promise<void> {
    const { plan, stream, time, cluster } = this.#options;
    for (let index = 0; index < transactions && this.isUsed; index++) {
      await time.sleep(stream.between(1, 20 * plan.thinkMs));
      const voters = cluster.nodes.filter((node) => node.isUp && node.isVoter);
      if (voters.length === 0) continue;
      if (index === 0) await this.#writePadding(stream.pick(voters));
      await this.#write(stream.pick(voters), `t${index};`.padEnd(this.#valueBytes, "v"));
    }
  }

  /** Checks the keys after the faults have stopped. A fault that was already in progress can still fail a read. */
  async audit(voters: () => Promise<readonly SimNode[]>): Promise<void> {
    const { plan, stream, cluster } = this.#options;
    for (;;) {
      const found = await cluster
        .call(stream.pick(await voters()), (replica, nowMs) =>
          Promise.all(this.#keys.map((key) => replica.read(key, nowMs + 10 * plan.deadlineMs))),
        )
        .catch(() => undefined);
      if (found !== undefined) return this.#checkValues(found.map((current) => current?.payload));
    }
  }

  /** If a write fails, the transactions are merely smaller. */
  async #writePadding(node: SimNode): Promise<void> {
    const { plan, cluster } = this.#options;
    const write = () => ({ kind: "write", payload: new Uint8Array(payloadBytesMax), output: undefined }) as const;
    const writes = this.#paddingKeys.map((key) =>
      cluster.call(node, (replica, nowMs) => replica.change(key, write, nowMs + plan.deadlineMs)),
    );
    await Promise.allSettled(writes);
  }

  async #write(node: SimNode, value: string): Promise<void> {
    const { plan, cluster, watch } = this.#options;
    const writes = new Map(this.#keys.map((key) => [key, bytesOf(value)]));
    const transform = (contents: Contents): Resolution<Contents> => ({ writes, output: contents });
    try {
      const before = await cluster.call(node, (replica, nowMs) =>
        replica.transact([...this.#keys, ...this.#paddingKeys], transform, nowMs + 2 * plan.deadlineMs),
      );
      this.#checkValues(this.#keys.map((key) => before.get(key)?.payload));
      this.#possible = new Set([value]);
      watch.reach("a transaction at the size limit was applied");
      const isPadded = this.#paddingKeys.filter((key) => before.get(key) !== undefined).length >= 2;
      if (isPadded) watch.reach("a transaction was too large for one accept");
    } catch (error) {
      if (!(error instanceof OperationError) || error.outcome === "unknown") this.#possible.add(value);
      else if (error.reason === "VALUE_TOO_LARGE" || error.reason === "INVALID_ARGUMENT") {
        watch.reportViolation("a transaction within the limits is accepted", "R23", error.message);
      }
    }
  }

  #checkValues(payloads: readonly (Uint8Array | undefined)[]): void {
    const values = [...new Set(payloads.map((payload) => payload && textOf(payload)))];
    if (values.length <= 1 && this.#possible.has(values[0])) return;
    const valueLabels = (all: Iterable<string | undefined>) =>
      [...all].map((value) => value?.split(";")[0] ?? "nothing");
    const detail = `the keys hold ${valueLabels(values).join(" and ")}, expected ${valueLabels(this.#possible).join(" or ")}`;
    this.#options.watch.reportViolation("large transactions are atomic", "R23", detail);
  }
}
