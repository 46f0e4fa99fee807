import { messageOf, withTimeout } from "@quorate/primitives";
import { isSameSecret } from "../log/secrets.ts";
import { timers } from "../log/timing.ts";
import { asBuffer, noBytes } from "../wire/codec.ts";
import { EtcdError, etcdError } from "../wire/errors.ts";
import type { Calls, GatewayOptions } from "./api.ts";
import type { Access } from "./auth/access.ts";
import { sign } from "./auth/tokens.ts";
import type { Members } from "./members.ts";
import type { Replica, StoreLog } from "./replica.ts";

/** No lease has this ID, so the command changes nothing. */
export const emptyCommand = { leaseRenew: { id: 0n } } as const;

const verb = "take over";
const unavailable = 14;

interface TransferParts {
  readonly log: StoreLog;
  readonly replica: Replica;
  readonly access: Access;
  readonly members: Members;
  readonly options: Pick<GatewayOptions, "namespace" | "transport" | "timeoutMs">;
}

/** etcd's MoveLeader. The leader is the gateway that wrote last, so the target writes an entry itself. */
export class LeaderTransfer {
  readonly #parts: TransferParts;

  constructor(parts: TransferParts) {
    this.#parts = parts;
  }

  readonly moveLeader: Calls["moveLeader"] = async ({ targetId }, context) => {
    const { replica, access, members } = this.#parts;
    await access.requireRoot(context);
    await members.listLatest();
    if (members.isLearner(targetId)) throw etcdError("badTransferee");
    const url = members.urlOf(targetId);
    if (targetId === replica.memberId) await this.takeOver();
    else if (url === undefined) throw etcdError("badTransferee");
    else await this.#ask(url);
    // A status does not wait for a slow read, and must no longer name the former leader.
    await replica.sync();
    return {};
  };

  /** Whether a peer request asks for {@link takeOver}. */
  isRequest(request: Uint8Array): boolean {
    const bytes = asBuffer(request);
    return bytes.toString("latin1", 0, verb.length) === verb && isSameSecret(bytes, this.#request());
  }

  /** Makes this gateway the writer, and resolves with the response for the peer. */
  async takeOver(): Promise<Uint8Array> {
    const { log, replica } = this.#parts;
    await log.withoutForwarding(() => replica.write(emptyCommand));
    return noBytes;
  }

  /** Clients cannot sign it (E8). */
  #request(): Buffer {
    const { store } = this.#parts.replica;
    const text = `${verb} ${store.clusterId} ${this.#parts.options.namespace}`;
    return Buffer.from(store.auth.isEnabled ? `${text} ${sign(store, text)}` : text);
  }

  async #ask(url: string): Promise<void> {
    const { transport, timeoutMs = 7_000 } = this.#parts.options;
    const call = new AbortController();
    const asking = transport(url, this.#request(), call.signal).catch((error: unknown) => {
      throw new EtcdError(unavailable, `the gateway at ${url} did not take over: ${messageOf(error)}`);
    });
    await withTimeout(timers, timeoutMs, asking, () => {
      call.abort();
      throw etcdError("timeout");
    });
  }
}
