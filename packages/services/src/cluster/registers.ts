import type { StoredRegister } from "@quorate/replica";
import { formatBallot, isZeroBallot } from "@quorate/synod";
import { invalidArgument } from "../store/base/error.ts";
import type { BaseContext } from "../store/base/context.ts";

/** The maximum page size. */
const registersMax = 1_000;

/** Selects a page of registers. */
export interface RegistersRequest {
  /** Lists only registers with this prefix, such as `kv/` or `machine/`. */
  readonly prefix: string;
  /** Lists only registers after this one. */
  readonly after: string | undefined;
  /** The page size, from 1 to 1000. */
  readonly limit: number;
}

/**
 * A register in the local store, which may differ from the value that the cluster has chosen. Ballots are formatted.
 */
export interface RegisterInfo {
  readonly key: string;
  readonly kind: "value" | "deleted" | "promise";
  readonly promised: string;
  /** Null if no value was accepted. */
  readonly accepted: string | null;
  readonly bytes: number;
  /** The revision of the value; null if the register has no value. */
  readonly revision: string | null;
  readonly version: number | null;
  /** The garbage collection state of a tombstone; null for other registers. */
  readonly collection: "unseen" | "waiting" | "trying" | null;
}

export interface RegistersPage {
  readonly storeId: string;
  readonly registers: readonly RegisterInfo[];
  /** The value of `after` for the next page; null on the last page. */
  readonly next: string | null;
}

/** Lists a page of the registers in the local store, without a quorum. */
export async function listRegisters(
  node: BaseContext,
  { prefix, after, limit }: RegistersRequest,
): Promise<RegistersPage> {
  if (!Number.isSafeInteger(limit) || limit < 1 || limit > registersMax) {
    const metadata = { limit: String(registersMax) };
    throw invalidArgument("limit", `limit must be between 1 and ${registersMax}, got ${limit}`, metadata);
  }
  const replica = node.replica();
  const { registers, last } = await replica.inspect({ prefix, after, entriesMax: limit });
  const next = last ? null : (registers.at(-1)?.key ?? null);
  return { storeId: replica.status().store, registers: registers.map(toRegisterInfo), next };
}

function toRegisterInfo({ key, promised, accepted, bytes, content }: StoredRegister): RegisterInfo {
  return {
    key,
    kind: content.kind,
    promised: formatBallot(promised),
    accepted: isZeroBallot(accepted) ? null : formatBallot(accepted),
    bytes,
    revision: content.kind === "value" ? content.revision : null,
    version: content.kind === "value" ? content.version : null,
    collection: content.kind === "deleted" ? content.collection : null,
  };
}
