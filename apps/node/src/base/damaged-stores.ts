import { readdirSync } from "node:fs";
import { asidePrefix } from "@quorate/store-level/internal";
import { tryOrUndefined } from "./try.ts";

/** The subdirectories that contain damaged stores. */
export function listDamagedStores(directory: string): readonly string[] {
  return tryOrUndefined(() => readdirSync(directory))?.filter((name) => name.startsWith(asidePrefix)) ?? [];
}
