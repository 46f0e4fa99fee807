import type { Register } from "@quorate/synod";
import { expect, it } from "vitest";
import { type Envelope, emptyEnvelope, encodeEnvelope } from "../encoding/envelope.ts";
import { ballotOf } from "../test-support/acceptor.test-support.ts";
import { subscribeToLocalWrites } from "./local-write-subscription.ts";

it("a subscriber to local writes is notified that a key's metadata tag was removed, even by a transaction that locked the key first", () => {
  const ballot = ballotOf(5);
  const tags: (string | undefined)[] = [];
  const written = subscribeToLocalWrites(
    { prefix: "time/", key: "users", taggedPrefix: "machine/", stored: (_, current) => void tags.push(current?.tag) },
    ballot.proposer,
  );
  let previous: Register | undefined;
  const write = (fields: Partial<Envelope>) => {
    const value = encodeEnvelope({ ...emptyEnvelope, ballot, version: 1, payload: Uint8Array.of(1), ...fields });
    const register = { promised: ballot, accepted: ballot, value };
    written("machine/1", register, previous);
    previous = register;
  };
  write({ tag: "pending work" });
  write({ transactionState: { lock: { transaction: "t", primaryKey: "a", attempt: 0 }, commitRecord: undefined } });
  write({});
  // The subscriber is not notified of later writes without a metadata tag.
  write({});
  expect(tags).toEqual(["pending work", undefined]);
});
