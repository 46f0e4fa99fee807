import * as v from "valibot";
import { tryOrUndefined } from "../../base/try.ts";
import type { Entry } from "./block.ts";

/** A deployment of state machine code in a backup. */
export interface BackupDeployment {
  readonly hash: string;
  readonly machines: readonly { readonly name: string; readonly version: number }[];
}

const schema = v.array(
  v.object({ hash: v.string(), machines: v.array(v.object({ name: v.string(), version: v.number() })) }),
);

/** Parses the list of deployments, of which the first is selected (R42). Returns undefined for any other entry. */
export function parseDeployments({ key, payload }: Entry): readonly BackupDeployment[] | undefined {
  if (key !== "code/deployments") return undefined;
  return payload === undefined
    ? []
    : tryOrUndefined(() => v.parse(schema, JSON.parse(Buffer.from(payload).toString())));
}
