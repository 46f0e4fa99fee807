import type { RegisterView, StageView } from "@quorate/simulator/stage";

/** The client keys present on any disk, sorted by name. */
export function dataKeys({ nodes }: StageView): readonly string[] {
  const keys = new Set<string>();
  for (const { registers } of nodes) {
    for (const { key } of registers) if (!key.startsWith("\u0000")) keys.add(key);
  }
  return [...keys].toSorted();
}

/** Formats a register's value for display. */
export function formatValue({ value, isTombstone, accepted }: RegisterView, deleted: string): string {
  if (isTombstone) return deleted;
  return accepted === undefined ? "" : (value ?? "");
}
