/** What the system says of an address, and what to do about it. */
const listenProblems: readonly (readonly [code: string, reason: string])[] = [
  ["EADDRINUSE", "the port is taken; choose another port, or stop the process that listens there"],
  ["EADDRNOTAVAIL", "this machine has no such address; name one it has"],
  ["EACCES", "this user may not listen there; choose a port above 1023"],
];

/** Why an address cannot be listened at, and what to do about it. */
export function listenProblem(error: unknown): string {
  const raw = error instanceof Error ? error.message : String(error);
  const [, reason = raw] = listenProblems.find(([code]) => raw.includes(code)) ?? [];
  return reason;
}
