import { type Member, storesIn } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import type { Applied } from "../api/change.ts";
import type { ResponseBody } from "../api/frame.ts";
import type { TransactionStep } from "../operations/operation.ts";
import { type Requester, sendToMembers } from "./requests.ts";

/** The timeout of one round that rewrites a key's value unchanged. After it, the coordinator requests the key again. */
const roundMs = 5_000;

/** Runs a round that reads a key's value from a quorum and writes it back. */
export interface IdentityRounds {
  runStep<Output>(key: string, step: TransactionStep<Output>, deadline: number): Promise<Applied<Output>>;
}

export interface CopyRoundsOptions extends Requester {
  readonly proposer: IdentityRounds;
  /** How long to wait for the new members to confirm that they have a key's value. */
  readonly confirmTimeoutMs: number;
  readonly onCopied: (key: string) => void;
}

/**
 * Brings new members up to date by rewriting keys in Paxos rounds: the value that a quorum holds, even a tombstone, is
 * accepted again under the current quorum. A round needs only a majority of the new voters, so each new member is then
 * asked whether it has the value (R31). If not, the coordinator requests the key again.
 */
export class CopyRounds {
  readonly #options: CopyRoundsOptions;
  readonly #running = new Set<string>();

  constructor(options: CopyRoundsOptions) {
    this.#options = options;
  }

  copy(keys: readonly string[], holders: readonly Member[]): void {
    const { epoch } = this.#options.currentConfiguration.context();
    for (const key of keys) {
      if (this.#running.has(key)) continue;
      this.#running.add(key);
      this.#copy(key, holders, epoch).then(
        (isCopied) => {
          this.#running.delete(key);
          if (isCopied) this.#options.onCopied(key);
        },
        () => this.#running.delete(key),
      );
    }
  }

  async #copy(key: string, holders: readonly Member[], epoch: number): Promise<boolean> {
    const { proposer, clock, confirmTimeoutMs } = this.#options;
    const { output: isAbsent } = await proposer.runStep(key, checkIsEmpty, clock.now() + roundMs);
    // All new members must confirm in time that they have the value.
    const missing = new Set(storesIn(holders));
    const resultOf = (body: ResponseBody, store: StoreId): boolean | undefined => {
      if (!hasCurrentValue(body, epoch, isAbsent)) return false;
      missing.delete(store);
      return missing.size === 0 ? true : undefined;
    };
    const confirmOnNewMembers = () =>
      sendToMembers(this.#options, holders, { kind: "read", key }, confirmTimeoutMs, resultOf);
    return holders.length === 0 || (await confirmOnNewMembers()) === true;
  }
}

/**
 * A step that leaves the register unchanged, and returns whether it has neither a value nor transaction state (R23).
 */
const checkIsEmpty: TransactionStep<boolean> = ({ payload, transactionState }) => {
  return { kind: "keep", output: payload === undefined && transactionState === undefined };
};

/**
 * Returns whether a store has the value chosen before the joint epoch, or a newer one: any value accepted in the joint
 * epoch followed promises from both majorities. For an absent or deleted key, the store may have no value.
 */
function hasCurrentValue(body: ResponseBody, epoch: number, isAbsent: boolean): boolean {
  if (body.kind !== "observed") return false;
  return body.accepted.epoch === epoch || (isAbsent && body.value === undefined);
}
