import { type Contents, OperationError, type Resolution } from "@quorate/replica";
import { requestDeadline } from "../base/context.ts";
import { type Lease, parseLease } from "../leases/content.ts";
import { registerOfLease } from "../leases/lease.ts";
import type { LeaseContext } from "../leases/permissions.ts";
import { decodeTokenFloor, floorRegister } from "./fencing-tokens.ts";
import type { LockMaintenance } from "./lock-maintenance.ts";
import { type LockStep, type LockStepResult, lockChange } from "./queue.ts";

// Checks a lease and changes a lock in one transaction, which saves round trips between distant voters (R72).

export interface LeaseTransactionContext extends LeaseContext {
  readonly lockMaintenance: Pick<LockMaintenance, "held" | "tracks">;
}

export interface LeasedStep {
  readonly register: string;
  readonly lease: string;
  /** Returns the step, or undefined if the lease does not permit it. It must be pure. */
  readonly stepFor: (granted: Lease) => LockStep | undefined;
  /** Whether to renew the lease if the step acquires the lock. It must be pure. */
  readonly renews?: (granted: Lease) => boolean;
}

export interface LeasedStepResult {
  /** The lease, as a linearizable read returns it. */
  readonly granted: Lease | undefined;
  /** Undefined if nothing was changed. The caller then checks the lease and applies the step itself. */
  readonly applied?: LockStepResult;
  readonly isRenewed?: boolean;
}

/** Returns the registers for {@link applyWithLease}, or undefined if separate operations are likely to be faster. */
export function selectRegisters(
  node: LeaseTransactionContext,
  register: string,
  lease: string,
): readonly string[] | undefined {
  // Renewals wait for the transaction, so a short lease could expire while it competes with other nodes.
  const ttlMs = node.leaseExpiry.ages.get(registerOfLease(lease))?.ttlMs;
  if (ttlMs !== undefined && ttlMs < node.replica().relay.placement.windowMs) return undefined;
  // All locks share the floor, so it is included only if the lock seems to be new.
  const registers = [
    registerOfLease(lease),
    register,
    ...(node.lockMaintenance.tracks(register) ? [] : [floorRegister]),
  ];
  return node.replica().internal.usesConditionalAccept(registers) ? registers : undefined;
}

/** Reads a lease and applies a step atomically. Resolves with undefined if it gave way to another node. */
export async function applyWithLease(
  node: LeaseContext,
  registers: readonly string[],
  step: LeasedStep,
): Promise<LeasedStepResult | undefined> {
  const transform = (contents: Contents) => resolveStep(step, contents);
  try {
    return await node.replica().transact(registers, transform, requestDeadline(node), { shouldYield: () => true });
  } catch (error) {
    if (error instanceof OperationError && error.reason === "OVERLOADED" && error.outcome === "not-applied")
      return undefined;
    throw error;
  }
}

function resolveStep(
  { register, lease, stepFor, renews }: LeasedStep,
  contents: Contents,
): Resolution<LeasedStepResult> {
  const writes = new Map<string, Uint8Array>();
  const current = contents.get(registerOfLease(lease));
  if (current === undefined) return { writes, output: { granted: undefined } };
  const granted = parseLease(current);
  const step = stepFor(granted);
  const floor = contents.has(floorRegister) ? decodeTokenFloor(contents.get(floorRegister)) : undefined;
  const decision = step && lockChange(step, {}, floor)(contents.get(register));
  if (decision?.kind !== "write" || decision.output.needsFloor !== undefined) return { writes, output: { granted } };
  writes.set(register, decision.payload);
  const isRenewed = decision.output.standing?.ahead === 0 && renews?.(granted) === true;
  if (isRenewed) writes.set(registerOfLease(lease), current.payload);
  return { writes, output: { granted, applied: decision.output, isRenewed } };
}
