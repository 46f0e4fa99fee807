import { levelOf } from "@quorate/membership";
import type { ReplicaStatus } from "@quorate/replica";
import { commonNamesOf } from "@quorate/client/tls";
import type { Certificates } from "../../net/tls/certificates.ts";
import { type Services, operator, updateUsers, withPeerKeys } from "@quorate/services/internal";
import { PeerAuthenticator, type PeerAuthenticatorOptions } from "./peer-authenticator.ts";
import { PeerKeyFile } from "./peer-key-file.ts";

const retryMs = 1_000;

export interface PeerSecurityOptions extends Pick<PeerAuthenticatorOptions, "verified"> {
  readonly directory: string;
  readonly certificates: Certificates;
  readonly status: () => ReplicaStatus | undefined;
  readonly reauthenticate: () => void;
}

/** Connects a node's {@link PeerAuthenticator} to its transport, and creates the peer key where it is missing. */
export class PeerSecurity {
  readonly authenticator: PeerAuthenticator;
  readonly #node: Services;
  readonly #options: PeerSecurityOptions;
  readonly #file: PeerKeyFile;
  #isCreating = false;
  #hasWarned = false;

  constructor(node: Services, options: PeerSecurityOptions) {
    const { access, clock, log, requestTimeoutMs } = node;
    const { directory, certificates, status, verified } = options;
    this.#node = node;
    this.#options = options;
    this.#file = new PeerKeyFile(directory, clock, log);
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
   * Reauthenticates the peer streams and creates the peer key if needed. Call it when the store is attached, and
   * whenever it adopts a configuration.
   */
  refresh(): void {
    this.#options.reauthenticate();
    // The replica reports a new configuration before its status shows the new format level.
    queueMicrotask(() => {
      const warning = this.#node.access.peerWarning();
      if (warning !== undefined && !this.#hasWarned) this.#node.log.warn(`${warning.found}: ${warning.todo}`);
      this.#hasWarned = warning !== undefined;
      void this.#createKey();
    });
  }

  close(): Promise<void> {
    return this.#file.close();
  }

  /** Creates the peer key if authentication is enabled without one, as after an upgrade or a restore. */
  async #createKey(): Promise<void> {
    const { access, clock, leaseExpiry, log, requestTimeoutMs } = this.#node;
    const { cluster, configuration, stage } = this.#options.status() ?? {};
    if (this.#isCreating || leaseExpiry.isStopped || !access.isConfirmed) return;
    if (cluster === undefined || configuration === undefined || stage?.kind !== "member" || this.#node.role.relays)
      return;
    const { users } = access.userIndex;
    if (withPeerKeys(users, { cluster, level: levelOf(configuration) }, "") === users) return;
    this.#isCreating = true;
    try {
      await updateUsers(this.#node, { kind: "peerKeys" }, operator, clock.now() + requestTimeoutMs);
    } catch (error) {
      log.debug({ err: error }, "could not create the peer key; retrying");
    }
    clock.after(retryMs, () => {
      this.#isCreating = false;
      void this.#createKey();
    });
  }
}
