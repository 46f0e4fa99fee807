import type { ReplicaStatus } from "@quorate/replica";
import { commonNamesOf } from "@quorate/client/tls";
import type { Certificates } from "../../net/tls/certificates.ts";
import { type Services, operator, updateUsers } from "@quorate/services/internal";
import { PeerAuthenticator, type PeerAuthenticatorOptions } from "./peer-authenticator.ts";
import { PeerKeyFile } from "./peer-key-file.ts";

const retryMs = 1_000;

export interface PeerSecurityOptions extends Pick<PeerAuthenticatorOptions, "verified"> {
  readonly directory: string;
  readonly certificates: Certificates;
  readonly status: () => ReplicaStatus | undefined;
  readonly reauthenticate: () => void;
}

/** Connects a node's {@link PeerAuthenticator} to its transport, and keeps the peer key up to date. */
export class PeerSecurity {
  readonly authenticator: PeerAuthenticator;
  readonly #node: Services;
  readonly #options: PeerSecurityOptions;
  readonly #file: PeerKeyFile;
  #isBusy = false;

  constructor(node: Services, options: PeerSecurityOptions) {
    const { access, clock, log, requestTimeoutMs } = node;
    const { directory, certificates, status, verified } = options;
    this.#node = node;
    this.#options = options;
    this.#file = new PeerKeyFile(directory, clock, log);
    node.directory.onChange(() => void this.#maintainKey());
    this.authenticator = new PeerAuthenticator({
      access,
      file: this.#file,
      status,
      verified,
      isStandby: () => node.role.current === "standby",
      ownNames: () => {
        const { own } = certificates.now.peers.credentials;
        return own === undefined ? [] : commonNamesOf(own.certificate);
      },
      onChange: (hasNewKeys) => {
        this.refresh();
        // Any read reopens the streams to the other members, which may need them to learn the keys.
        if (hasNewKeys) access.ask(clock.now() + requestTimeoutMs).catch(() => undefined);
      },
    });
  }

  /**
   * Reauthenticates the peer streams and updates the peer key if needed. Call it when the store is attached, and
   * whenever it adopts a configuration.
   */
  refresh(): void {
    this.#options.reauthenticate();
    // The replica reports a new configuration before its status shows it.
    queueMicrotask(() => void this.#maintainKey());
  }

  close(): Promise<void> {
    return this.#file.close();
  }

  /** Creates the peer key where it is missing, as after a restore, and replaces it after a removal. */
  async #maintainKey(hasWaited = false): Promise<void> {
    const { access, clock, leaseExpiry, log, requestTimeoutMs, role } = this.#node;
    const { stage, progress } = this.#options.status() ?? {};
    if (this.#isBusy || leaseExpiry.isStopped || !access.isConfirmed || stage?.kind !== "member" || role.relays) return;
    const plan = this.#node.directory.planPeerKey();
    if (plan === undefined) return;
    this.#isBusy = true;
    // The removed node may be coordinating its own removal, and needs the old key to finish.
    const isChanging = progress !== undefined && progress.phase !== "DONE" && progress.phase !== "ABORTED";
    try {
      if (!plan.isRotation || (hasWaited && !isChanging))
        await updateUsers(this.#node, plan.change, operator, clock.now() + requestTimeoutMs);
    } catch (error) {
      log.debug({ err: error }, "could not update the peer key; retrying");
    }
    clock.after(retryMs, () => {
      this.#isBusy = false;
      void this.#maintainKey(plan.isRotation);
    });
  }
}
