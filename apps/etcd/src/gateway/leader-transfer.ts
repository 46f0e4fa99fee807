import { messageOf, withTimeout } from "@quorate/primitives";
import { timers } from "../log/timing.ts";
import { EtcdError, etcdError } from "../wire/errors.ts";
import type { Calls, GatewayOptions } from "./api.ts";
import type { Access } from "./auth/access.ts";
import { signedRequest } from "./auth/tokens.ts";
import type { Members } from "./members.ts";
import type { Replica, StoreLog } from "./replica.ts";

/** No lease has this ID, so the command changes nothing. */
export const emptyCommand = { leaseRenew: { id: 0n } } as const;

const unavailable = 14;

interface TransferParts {
  readonly log: StoreLog;
  readonly replica: Replica;
  readonly access: Access;
  readonly members: Members;
  readonly options: Pick<GatewayOptions, "namespace" | "transport" | "timeoutMs">;
}

/** etcd's MoveLeader. The leader is the gateway that wrote last, so the target writes an entry itself. */
export function moveLeaderCall(parts: TransferParts): Calls["moveLeader"] {
  const { log, replica, access, members } = parts;
  return async ({ targetId }, context) => {
    await access.requireRoot(context);
    await members.listLatest();
    if (members.isLearner(targetId)) throw etcdError("badTransferee");
    const url = members.urlOf(targetId);
    if (targetId === replica.memberId) await takeOver(log, replica);
    else if (url === undefined) throw etcdError("badTransferee");
    else await askToTakeOver(parts, url);
    // A status does not wait for a slow read, and must no longer name the former leader.
    await replica.sync();
    return {};
  };
}

/** Makes this gateway the writer. */
export function takeOver(log: StoreLog, replica: Replica): Promise<void> {
  return log.withoutForwarding(() => replica.write(emptyCommand));
}

async function askToTakeOver({ replica, options }: TransferParts, url: string): Promise<void> {
  const { namespace, transport, timeoutMs = 7_000 } = options;
  const call = new AbortController();
  const request = signedRequest("take over", replica.store, namespace);
  const asking = transport(url, request, call.signal).catch((error: unknown) => {
    throw new EtcdError(unavailable, `the gateway at ${url} did not take over: ${messageOf(error)}`);
  });
  await withTimeout(timers, timeoutMs, asking, () => {
    call.abort();
    throw etcdError("timeout");
  });
}
