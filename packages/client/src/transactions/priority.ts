import type { Txn, TxnStep } from "@quorate/protos/contract";
import type { CallOptions, Operator, ResponseTo } from "../operations/runner.ts";
import type { Platform } from "../platform.ts";
import { operationKindOf } from "./txn.ts";

/** The minimum allowance for the round trip between two attempts. */
const roundTripMsMin = 50;

/**
 * Sends the transactions of one read-modify-write. After a conflict it asks the node to reserve their keys, so that older
 * callers commit first (R39).
 */
export class PrioritySender {
  readonly #platform: Platform;
  readonly #operator: Operator;
  readonly #name: string;
  readonly #beganAt: number;
  #runBeganAt: number;
  /** Undefined until the first retry. */
  #id: string | undefined;
  /** The duration of the fastest request so far, as an estimate of the round trip to the node. */
  #fastestMs: number | undefined;
  /** The last request, if it caused the node to reserve the keys. */
  #reserving: Txn<TxnStep> | undefined;

  constructor(platform: Platform, operator: Operator, name: string) {
    this.#platform = platform;
    this.#operator = operator;
    this.#name = name;
    this.#beganAt = this.#runBeganAt = platform.now();
  }

  /** Must be called before each run but the first. */
  beginRetry(): void {
    this.#id ??= this.#platform.uuid();
    this.#runBeganAt = this.#platform.now();
  }

  async send(parts: Partial<Txn<TxnStep>>, options: CallOptions): Promise<ResponseTo<Txn<TxnStep>>> {
    const sentAt = this.#platform.now();
    let txn: Txn<TxnStep> = { kind: "txn", compare: [], success: [], failure: [], preview: false, ...parts };
    if (this.#id !== undefined && txn.compare.length > 0) {
      const roundTripMs = Math.max(roundTripMsMin, 2 * (this.#fastestMs ?? 0));
      const reserveMs = Math.ceil(roundTripMs + 2 * (sentAt - this.#runBeganAt));
      txn = { ...txn, retry: { id: this.#id, ageMs: Math.ceil(sentAt - this.#beganAt), reserveMs } };
    }
    const response = await this.#operator.operate(this.#name, operationKindOf(txn), txn, options);
    if (txn.retry !== undefined) this.#reserving = response.succeeded || txn.preview ? undefined : txn;
    this.#fastestMs = Math.min(this.#fastestMs ?? Number.POSITIVE_INFINITY, this.#platform.now() - sentAt);
    return response;
  }

  /**
   * Releases a reservation that no commit has used, by repeating its comparisons without the writes. The caller does not
   * wait, and errors are ignored, because a reservation also expires.
   */
  release(): void {
    if (this.#reserving === undefined) return;
    const txn = { ...this.#reserving, success: [], failure: [] };
    this.#operator
      .operate(this.#name, operationKindOf(txn), txn, { timeoutMs: txn.retry?.reserveMs })
      .catch(() => undefined);
  }
}
