import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@quorate/client";
import { reasonAndOutcomeOf, outcomeUnknownError } from "./error.ts";
import type { Deadline } from "./deadline.ts";

/** The client methods that this package requires. */
export type Registers = Pick<Client, "get" | "compareAndSet" | "delete" | "update" | "list" | "listKeys" | "watch">;

/** The result of a race to create a register. */
export interface Claim {
  readonly isMine: boolean;
  /**
   * The error of an earlier attempt with an unknown outcome. That attempt may have won, and the register been deleted
   * since.
   */
  readonly inDoubtError: Error | undefined;
}

const pauseMsMax = 50;

/**
 * Creates a register if it does not exist. An attempt with an unknown outcome is retried, and the stored value then
 * identifies the winner, so every writer must use a unique value.
 */
export async function claimRegister(
  client: Pick<Client, "get" | "compareAndSet">,
  key: string,
  value: string,
  deadline: Deadline,
): Promise<Claim> {
  let inDoubtError: Error | undefined;
  for (;;) {
    try {
      await client.compareAndSet(key, { absent: true }, value, deadline.remainingOptions());
      return { isMine: true, inDoubtError };
    } catch (error) {
      const { reason, outcome } = reasonAndOutcomeOf(error);
      if (outcome === "applied") return { isMine: true, inDoubtError };
      if (reason === "KEY_EXISTS") {
        if (inDoubtError === undefined) return { isMine: false, inDoubtError };
        const found = await client.get(key, deadline.remainingOptions()).catch((cause: unknown) => {
          throw outcomeUnknownError(`could not read ${key} to determine whether the write was applied`, cause);
        });
        if (found !== undefined) return { isMine: Buffer.from(found.value).equals(Buffer.from(value)), inDoubtError };
      } else if (outcome !== "unknown" || reason === "DEADLINE" || reason === "CANCELLED") {
        throw inDoubtError === undefined
          ? error
          : outcomeUnknownError(`the outcome of the write to ${key} is unknown`, error);
      } else inDoubtError = error as Error;
    }
    await sleep(Math.random() * pauseMsMax);
  }
}
