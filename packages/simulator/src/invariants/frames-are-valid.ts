import { isReserved } from "@quorate/replica";
import { absurdJump } from "@quorate/synod";
import type { Invariant } from "./invariant.ts";

/**
 * R20 and the configuration rules: ballot counters stay far from overflow, and listings never include a reserved key.
 */
export function framesAreValid(): Invariant {
  return {
    name: "counters and listings are sound",
    rule: "R20, Configurations",
    onSent: ({ from, messages }) => {
      for (const { body } of messages) {
        if ((body.kind === "prepare" || body.kind === "accept") && body.ballot.counter >= absurdJump) {
          return `${from.node} used the implausibly large ballot counter ${body.ballot.counter}`;
        }
        const isPage = body.kind === "page" || body.kind === "scanned";
        if (isPage && body.page.keys.some(isReserved)) return `${from.node} lists a reserved key`;
      }
      return undefined;
    },
  };
}
