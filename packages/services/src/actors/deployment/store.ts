import { createHash } from "node:crypto";
import type { MachineVersion } from "../../cluster/health/condition.ts";
import { type BaseContext, requestDeadline } from "../../store/base/context.ts";
import { ServiceError } from "../../store/base/error.ts";

/** Lists the kept deployments, newest first. The first is selected. It is absent if the nodes run their own code. */
export const deploymentsRegister = "code/deployments";

/** The selected deployment, and those that rollbacks can return to. */
export const deploymentsMax = 5;

export interface StoredDeployment {
  readonly hash: string;
  readonly deployedAtMs: number;
  readonly user?: string | undefined;
  readonly bytes: number;
  readonly machines: readonly MachineVersion[];
}

export type Deployments = readonly StoredDeployment[];

export function bundleRegister(hash: string): string {
  return `code/bundle/${hash}`;
}

export function hashOfBundle(bundle: Uint8Array): string {
  return createHash("sha256").update(bundle).digest("hex");
}

/** The form of a hash in messages. */
export function shortHash(hash: string): string {
  return hash.slice(0, 12);
}

/** Reads a bundle from a quorum, or the list of deployments if `hash` is empty. An absent register is empty. */
export async function readStored(node: BaseContext, hash: string, deadline: number): Promise<Uint8Array> {
  const current = await node.replica().read(hash === "" ? deploymentsRegister : bundleRegister(hash), deadline);
  return current?.payload ?? new Uint8Array();
}

export function decodeDeployments(payload: Uint8Array = new Uint8Array()): Deployments {
  return payload.length === 0 ? [] : (JSON.parse(new TextDecoder().decode(payload)) as Deployments);
}

/**
 * Replaces the list if it still equals `before`. The same transaction stores the selected bundle, if given, and deletes
 * the unlisted ones, so an interrupted deployment leaves nothing behind (R42).
 */
export async function commitDeployments(
  node: BaseContext,
  before: Deployments,
  after: Deployments,
  bundle?: Uint8Array,
): Promise<void> {
  const writes = new Map<string, Uint8Array | undefined>();
  writes.set(deploymentsRegister, after.length === 0 ? undefined : new TextEncoder().encode(JSON.stringify(after)));
  for (const { hash } of before) {
    if (!after.some((kept) => kept.hash === hash)) writes.set(bundleRegister(hash), undefined);
  }
  if (bundle !== undefined) writes.set(bundleRegister(hashOfBundle(bundle)), bundle);
  const isCommitted = await node.replica().transact(
    [...writes.keys()],
    (contents) => {
      const current = decodeDeployments(contents.get(deploymentsRegister)?.payload);
      const isUnchanged = JSON.stringify(current) === JSON.stringify(before);
      return { writes: isUnchanged ? writes : new Map(), output: isUnchanged };
    },
    requestDeadline(node),
  );
  if (!isCommitted) throw new ServiceError("LOCKED", "another deployment was committed while this one was checked");
}
