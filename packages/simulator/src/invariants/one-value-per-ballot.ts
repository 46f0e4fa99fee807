import { type Ballot, formatBallot, isZeroBallot, sameBallot, zeroBallot } from "@quorate/synod";
import type { Invariant } from "./invariant.ts";
import { proposedValuesOf } from "./proposed-values.ts";
import { firstProblem } from "../collections.ts";

/** R15, R1: each ballot of a key has exactly one value, both in messages and on disks. */
export function oneValuePerBallot(): Invariant {
  const values = new Map<string, Uint8Array>();
  // A fast path by key: all members of a round send and write the same ballot and value.
  const last = new Map<string, { readonly ballot: Ballot; readonly value: Uint8Array }>();
  const checkValue = (key: string, ballot: Ballot, value: Uint8Array | undefined): string | undefined => {
    if (value === undefined || isZeroBallot(ballot)) return undefined;
    const latest = last.get(key);
    if (latest !== undefined && latest.value === value && sameBallot(latest.ballot, ballot)) return undefined;
    const name = `${formatBallot(ballot)} of ${key}`;
    const known = values.get(name);
    if (known === undefined) values.set(name, value);
    else if (known !== value && !sameBytes(known, value)) return `ballot ${name} carries two values`;
    last.set(key, { ballot, value });
    return undefined;
  };
  return {
    name: "one value per ballot",
    rule: "R15, R1",
    onDurable: ({ writes }) =>
      firstProblem(writes, ([key, , after]) => after && checkValue(key, after.accepted, after.value)),
    onSent: ({ messages }) =>
      firstProblem(messages, ({ body }) => {
        if (body.kind === "accept" || body.kind === "acceptAll" || body.kind === "acceptIf")
          return firstProblem(proposedValuesOf(body), ({ key, ballot, value }) => checkValue(key, ballot, value));
        if (body.kind !== "fill") return undefined;
        const { keys, ballots, values: copies } = body.copies;
        return firstProblem(keys.entries(), ([index, key]) =>
          checkValue(key, ballots[index] ?? zeroBallot, copies[index]),
        );
      }),
  };
}

function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, index) => byte === b[index]);
}
