import { QuorateError } from "@quorate/client";
import { unknownOutcomeAdvice } from "@quorate/primitives";
import { expect, it } from "vitest";
import { explainError } from "./failure.ts";

function explain(message: string, reason: string, outcome: QuorateError["outcome"], command = "put") {
  const error = new QuorateError(message, { reason, outcome, retryable: false, code: 2, metadata: {} });
  return explainError(error, { command, subject: "", effect: "write", endpoints: [], timeoutMs: 1 });
}

it.each([
  ["close other watches, or give the node more memory", "raise the memory limit"],
  ["release some locks, or give the nodes more memory", "raise the memory limit"],
  ["this node already has the maximum of 10 watches", "stay below that limit"],
  ["too many large writes or lists are queued", "fewer concurrent requests"],
])("gives advice that fits the overload: %s", (message, advice) => {
  expect(explain(message, "OVERLOADED", "not-applied").next).toContain(advice);
});

it.each([
  ["UNSAFE_RECONFIG", "n4 would receive the cluster's data unencrypted", "--cert-file"],
  ["MEMBER_UNREACHABLE", "the certificate of n4 is not trusted", "a certificate from the members' CA"],
  ["MEMBER_UNREACHABLE", "no answer from n4", "--wait-to-join"],
])("gives advice that fits a new node's fault: %s, %s", (reason, message, advice) => {
  expect(explain(message, reason, "not-applied", "member add").next).toContain(advice);
});

it.each([
  [":", unknownOutcomeAdvice],
  [";", unknownOutcomeAdvice],
  [";", "a retry is safe only with the same idempotency key"],
])("prints the advice for an unknown outcome once (%#)", (separator, next) => {
  const failure = explain(`no response${separator} ${next} (from n1)`, "OUTCOME_UNKNOWN", "unknown");
  expect(failure).toMatchObject({ message: "no response (from n1)", next });
});

it("advises repeating a command that was interrupted before it changed anything", () => {
  expect(explain("the deletion was cancelled", "CANCELLED", "not-applied", "del").next).toBe("run it again");
});
