import type { Sparse } from "../wire/codec.ts";
import { EtcdError } from "../wire/errors.ts";
import type { RangeRequest, RangeResponse } from "../wire/messages.ts";
import { methods } from "../wire/methods.ts";
import { type Command, encodeCommand } from "./commands.ts";
import { fromKey } from "./keys.ts";
import { type Result, Store } from "./store.ts";

export const allKeys: Pick<RangeRequest, "key" | "rangeEnd"> = { key: fromKey("\0"), rangeEnd: fromKey("\0") };

/** A store that applies each command at the next position and collects the records. */
export class TestStore extends Store {
  records: Uint8Array[] = [];
  position = 0;

  attempt(command: Sparse<Command>, isLocal = true): Result {
    return this.apply(encodeCommand(command), ++this.position, isLocal, (record) => this.records.push(record));
  }

  /** Throws the first error. */
  run(...commands: Sparse<Command>[]): void {
    for (const command of commands) {
      const result = this.attempt(command);
      if (result instanceof EtcdError) throw result;
    }
  }

  list(request: Sparse<RangeRequest> = {}): RangeResponse {
    const { encode, decode } = methods.range.request;
    return this.range(decode(encode({ ...allKeys, ...request })));
  }
}
