import { rmSync } from "node:fs";

/**
 * Deletes a folder of installed packages, except on a CI machine, which is discarded anyway. On a slow disk the deletion
 * takes minutes.
 */
export function removeInstallations(folder: string): void {
  if (process.env["CI"] !== "true") rmSync(folder, { recursive: true, force: true });
}
