import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@quorate/client";
import { factsOf, uncertain } from "./error.ts";
import type { Patience } from "./deadline.ts";

/** The client methods that this package requires. */
export type Registers = Pick<Client, "get" | "compareAndSet" | "delete" | "update" | "list" | "listKeys" | "watch">;

/** The result of a race to create a register. */
export interface Claim {
  readonly isMine: boolean;
  /**
   * The error of an earlier attempt with an unknown outcome. That attempt may have won, and the register been deleted
   * since.
   */
  readonly doubt: Error | undefined;
}

const pauseMsMax = 50;

/**
 * Creates a register if it does not exist. An attempt with an unknown outcome is retried, and the stored value then
 * identifies the winner, so every writer must use a unique value.
 */
export async function claim(
  client: Pick<Client, "get" | "compareAndSet">,
  key: string,
  value: string,
  patience: Patience,
): Promise<Claim> {
  let doubt: Error | undefined;
  for (;;) {
    try {
      await client.compareAndSet(key, { absent: true }, value, patience.left());
      return { isMine: true, doubt };
    } catch (error) {
      const { reason, outcome } = factsOf(error);
      if (outcome === "applied") return { isMine: true, doubt };
      if (reason === "KEY_EXISTS") {
        if (doubt === undefined) return { isMine: false, doubt };
        const found = await client.get(key, patience.left()).catch((cause: unknown) => {
          throw uncertain(`could not read ${key} to determine whether the write was applied`, cause);
        });
        if (found !== undefined) return { isMine: Buffer.from(found.value).equals(Buffer.from(value)), doubt };
      } else if (outcome !== "unknown" || reason === "DEADLINE" || reason === "CANCELLED") {
        throw doubt === undefined ? error : uncertain(`the outcome of the write to ${key} is unknown`, error);
      } else doubt = error as Error;
    }
    await sleep(Math.random() * pauseMsMax);
  }
}
