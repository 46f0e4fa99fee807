import { messageOf } from "@quorate/primitives";

/** Explanations of bind errors. */
const listenProblems: readonly (readonly [code: string, reason: string])[] = [
  ["EADDRINUSE", "the port is already in use; choose another port, or stop the process that uses it"],
  ["EADDRNOTAVAIL", "the address does not belong to this host; use a local address"],
  ["EACCES", "permission denied; choose a port above 1023"],
];

/** Explains why an address cannot be bound, and what to do. */
export function explainListenError(error: unknown): string {
  const raw = messageOf(error);
  const [, reason = raw] = listenProblems.find(([code]) => raw.includes(code)) ?? [];
  return reason;
}
