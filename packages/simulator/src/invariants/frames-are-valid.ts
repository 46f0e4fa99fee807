import { isReserved } from "@quorate/replica";
import { absurdJump } from "@quorate/synod";
import type { Invariant } from "./invariant.ts";
import { requestedBallotsOf } from "./proposed-values.ts";

/**
 * R20 and the configuration rules: ballot counters stay far from overflow, and listings never include a reserved key.
 */
export function framesAreValid(): Invariant {
  return {
    name: "counters and listings are sound",
    rule: "R20, Configurations",
    onSent: ({ from, messages }) => {
      for (const { body } of messages) {
        for (const { ballot } of requestedBallotsOf(body)) {
          if (ballot.counter >= absurdJump)
            return `${from.node} used the implausibly large ballot counter ${ballot.counter}`;
        }
        const isPage = body.kind === "page" || body.kind === "scanned";
        if (isPage && body.page.keys.some(isReserved)) return `${from.node} lists a reserved key`;
      }
      return undefined;
    },
  };
}
