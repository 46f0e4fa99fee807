import type { CallOptions, Client } from "@quorate/client";
import { claim } from "./claim.ts";
import { requireKnownOptions } from "./options.ts";
import { patienceOf } from "./patience.ts";

/** A register that keeps the first value it was given. */
export interface WriteOnce {
  /** Writes a value if there is none. Resolves with what the register holds from then on: this one, or the first. */
  write(value: string, options?: CallOptions): Promise<string>;
  /** Reads it; undefined if nobody has written it. */
  read(options?: CallOptions): Promise<string | undefined>;
}

/** The write-once register under a key, for as long as nobody writes or deletes that key by other means. */
export function writeOnce(client: Pick<Client, "get" | "compareAndSet">, key: string): WriteOnce {
  const read = async (options: CallOptions = {}): Promise<string | undefined> => {
    requireKnownOptions("writeOnce.read", options);
    const entry = await client.get(key, options);
    return entry && new TextDecoder().decode(entry.value);
  };
  return {
    read,
    async write(value, options = {}) {
      requireKnownOptions("writeOnce.write", options);
      const patience = patienceOf(options);
      for (;;) {
        const { isMine } = await claim(client, key, value, patience);
        const held = isMine ? value : await read(patience.left());
        if (held !== undefined) return held;
      }
    },
  };
}
