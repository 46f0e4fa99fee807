import type { Current } from "@quorate/replica";
import { removedQueryError } from "../store/base/removed-query.ts";

export type {
  /** @deprecated Up to release 0.6.0, the writes to keys and to instances had one context, under this name. */
  InstanceWriteContext as TxnContext,
} from "../actors/instances/write.ts";

/** The members of `Services` that remain only for programs of release 0.5.0. */
export interface DeprecatedServices {
  /** @deprecated `from` throws. Use `client.instances.list`. */
  readonly conditions: {
    stored(register: string, current: Current | undefined): void;
    from(condition: "retrying" | "paused" | "finished", first: string): Iterable<string>;
  };
  /** @deprecated Returns undefined, because memory no longer limits the number of TTLs. */
  readonly describeTtlExcess: () => string | undefined;
}

export const deprecatedServices: DeprecatedServices = {
  conditions: {
    stored() {},
    from() {
      throw removedQueryError("conditions.from", "client.instances.list");
    },
  },
  describeTtlExcess: () => undefined,
};
