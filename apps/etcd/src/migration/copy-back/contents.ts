import { SnapshotError, decodeSnapshot } from "../../snapshot/decode.ts";
import type { Accounts } from "../../store/auth/format.ts";
import { toKey } from "../../store/keys.ts";
import type { KeyValue, LeaseGrantRequest } from "../../wire/messages.ts";
import { methods } from "../../wire/methods.ts";
import { noAccounts } from "../accounts.ts";
import type { Connection } from "../connection.ts";

/** A namespace at one revision. */
export interface Contents {
  readonly revision: number;
  readonly accounts: Accounts;
  readonly leases: readonly LeaseGrantRequest[];
  readonly keys: ReadonlyMap<string, KeyValue>;
}

/** Reads a gateway's snapshot into memory. */
export async function readContents(gateway: Connection): Promise<Contents> {
  let [revision, accounts] = [0, noAccounts];
  const leases: LeaseGrantRequest[] = [];
  const keys = new Map<string, KeyValue>();
  await decodeSnapshot("the snapshot", download(gateway), (block) => {
    if (block.accounts) [revision, accounts] = [block.revision, block.accounts];
    leases.push(...block.leases);
    for (const kv of block.kvs) keys.set(toKey(kv.key), kv);
  }).catch((cause: unknown) => {
    if (!(cause instanceof SnapshotError && revision === 0)) throw cause;
    throw new Error("--from must be a client URL of quorate-etcd, but its snapshot has another format", { cause });
  });
  return { revision, accounts, leases, keys };
}

async function* download(gateway: Connection): AsyncGenerator<Uint8Array> {
  // The connection logs in only for a unary call, so this call obtains the token that the snapshot stream needs.
  await gateway.call(methods.authStatus, {});
  for await (const { blob } of gateway.stream(methods.snapshot, {})) yield blob;
}
