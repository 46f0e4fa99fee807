import { mutants } from "../../mutants/registry/index.ts";
import type { Check } from "../checks.ts";

/** The checks of one kind that kill a mutant. */
export function pinnedChecks(by: Check["by"]): Check[] {
  return mutants.map(({ killer }) => killer).filter((killer): killer is Check => killer.by === by);
}
