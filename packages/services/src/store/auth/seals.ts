import { invalidArgument } from "../base/error.ts";
import { etcdPrefix } from "../base/etcd-prefix.ts";
import type { Seal } from "./content.ts";

// The list of the namespaces of quorate-etcd that have authentication (R79). Pure.

/** The prefix of the registers of all namespaces. */
export const etcdRegisters: string = `kv/${etcdPrefix}`;

const tokensMax = 64;

export interface SealChange {
  readonly namespace: string;
  readonly isSealed: boolean;
  /** The hash of the author's token, which keeps its access. */
  readonly token: string | undefined;
}

/** The prefix of the registers of one namespace. */
export function registersOfNamespace(namespace: string): string {
  return `${etcdRegisters}${namespace}/`;
}

/** Returns the seals after a change; `seals` itself if it changes nothing. Throws INVALID_ARGUMENT. */
export function changeSeals(
  seals: readonly Seal[] | undefined,
  { namespace, isSealed, token }: SealChange,
): readonly Seal[] | undefined {
  if (!/^[\w.-]{1,64}$/.test(namespace)) {
    const given = JSON.stringify(namespace.slice(0, 80));
    throw invalidArgument("namespace", `namespace must be 1 to 64 letters, digits, ".", "_" or "-", got ${given}`);
  }
  const old = seals?.find((seal) => seal.namespace === namespace);
  const others = seals?.filter((seal) => seal !== old) ?? [];
  if (!isSealed) return old === undefined ? seals : others;
  if (old !== undefined && (token === undefined || old.tokens.includes(token))) return seals;
  const tokens = [...(old?.tokens ?? []), ...(token === undefined ? [] : [token])].slice(-tokensMax);
  return [...others, { namespace, tokens }];
}
