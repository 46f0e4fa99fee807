import { type Significant, requireOnly, significant } from "@quorate/client/local";

// An unknown option is ignored with a warning, unless ignoring it would give a wrong result (R28).

type Kind = "get" | "read" | "append" | "idempotent" | "machine";

const call = ["timeoutMs", "signal"];

/** The options of each kind of operation, and the unknown options that it rejects. */
const kinds: Readonly<Record<Kind, readonly [names: readonly string[], rejected: Significant]>> = {
  get: [call, []],
  read: [[...call, "from"], [/^(from|form$|start|after|since|offset|position|(to|until|limit|reverse)$)/]],
  append: [call, significant.write],
  // Trimming and writing once are idempotent anyway.
  idempotent: [call, [...significant.condition, ...significant.expiry]],
  machine: [["snapshotEvery", "legacySnapshotVersion"], [/^legacy/]],
};

/** Checks the options of an operation. Throws INVALID_ARGUMENT. */
export function checkOptions(kind: Kind, options: unknown): void {
  const [names, rejected] = kinds[kind];
  requireOnly(options, names, rejected);
}
