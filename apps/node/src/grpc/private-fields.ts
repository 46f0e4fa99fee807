import type { Services } from "@quorate/services/internal";

const reported = new Set<string>();

/**
 * Logs, once per process, that a safeguard is off. Some safeguards depend on private fields of grpc-js and Node.js, which another
 * version may lack; private-fields.io.test.ts checks the pinned versions.
 */
export function warnOfMissingField(
  { log }: Pick<Services, "log">,
  field: string,
  safeguard = "the memory limit for large gRPC messages",
): void {
  if (reported.has(field)) return;
  reported.add(field);
  log.warn(
    `${safeguard} is not enforced, because it relies on ${field}, which this version of Node.js or grpc-js lacks`,
  );
}
