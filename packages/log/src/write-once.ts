import type { CallOptions, Client } from "@quorate/client";
import { requireOptions } from "@quorate/client/local";
import { claimRegister } from "./claim.ts";
import { startDeadline } from "./deadline.ts";

/** A register that keeps the first value written to it. */
export interface WriteOnce {
  /**
   * Writes the value if the register is empty. Resolves with the register's value: this one, or the one written first.
   */
  write(value: string, options?: CallOptions): Promise<string>;
  /** Reads the value. Resolves with undefined if the register is empty. */
  read(options?: CallOptions): Promise<string | undefined>;
}

/**
 * Returns a write-once register stored at `key`. The guarantee holds only if nothing else writes or deletes that key.
 */
export function writeOnce(client: Pick<Client, "get" | "compareAndSet">, key: string): WriteOnce {
  const read = async (options: CallOptions = {}): Promise<string | undefined> => {
    requireOptions(options);
    const entry = await client.get(key, options);
    return entry && new TextDecoder("utf-8", { ignoreBOM: true }).decode(entry.value);
  };
  return {
    read,
    async write(value, options = {}) {
      requireOptions(options);
      const deadline = startDeadline(options);
      for (;;) {
        const { isMine } = await claimRegister(client, key, value, deadline);
        const stored = isMine ? value : await read(deadline.remainingOptions());
        if (stored !== undefined) return stored;
      }
    },
  };
}
