import type { StagedRegisters } from "@quorate/replica/internal";
import { encodeJson } from "../../store/base/commands.ts";
import { bundleRegister, decodeDeployments, deploymentsRegister, shortHash } from "../deployment/store.ts";
import type { RepairReport } from "../../store/restore/report.ts";

/** Keeps the deployments that are both listed and stored (R42). The newest of them is then selected. */
export async function repairDeployments(registers: StagedRegisters, report: RepairReport): Promise<void> {
  const listed = decodeDeployments((await registers.get(deploymentsRegister))?.payload);
  const missing = new Set(listed.map(({ hash }) => hash));
  const kind = "drop incomplete deployments (run `quorate machines deploy` with the current code)";
  const prefix = bundleRegister("");
  for await (const page of registers.scan(prefix)) {
    for (const { key } of page) {
      const hash = key.slice(prefix.length);
      if (missing.delete(hash)) continue;
      await registers.delete(key);
      report.add(kind, shortHash(hash), "not listed");
    }
  }
  if (missing.size === 0) return;
  for (const hash of missing) report.add(kind, shortHash(hash), "no code");
  const kept = listed.filter(({ hash }) => !missing.has(hash));
  await (kept.length === 0
    ? registers.delete(deploymentsRegister)
    : registers.put(deploymentsRegister, encodeJson(kept)));
}
