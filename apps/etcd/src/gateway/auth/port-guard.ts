import type { GatewayOptions } from "../api.ts";
import type { Replica } from "../replica.ts";

type Options = Pick<GatewayOptions, "membership" | "requiresCertificates" | "exposedUrl">;

/** How long after a migration the `migrate` command that follows etcd may still use the peer port, to see it end. */
const migrationGraceMs = 5_000;

/** A gateway would serve anyone on a non-loopback address. */
export class ExposureRefusal extends Error {}

/** Keeps the ports of a gateway closed to the callers that etcd's authentication is meant to keep out. */
export class PortGuard {
  readonly #replica: Replica;
  readonly #options: Options;
  /** What this member has last set. Undefined if that is unknown, as after a restart. */
  #isRestricted: boolean | undefined;
  #migratingAt = Number.NEGATIVE_INFINITY;
  #wasMigrating = false;

  constructor(replica: Replica, options: Options) {
    this.#replica = replica;
    this.#options = options;
  }

  /** Why this gateway must not serve while authentication is disabled; undefined if it may. */
  get exposure(): string | undefined {
    const { exposedUrl } = this.#options;
    return (
      exposedUrl &&
      `without authentication, anyone who can reach ${exposedUrl} could read and write the namespace; require client ` +
        "certificates with --trusted-ca-file, or pass --insecure, which is not needed while `etcdctl auth enable` is in effect"
    );
  }

  /** The error with which the gateway must stop now, if any. */
  findRefusal(): ExposureRefusal | undefined {
    const exposure = this.#replica.store.auth.isEnabled ? undefined : this.exposure;
    return exposure === undefined ? undefined : new ExposureRefusal(exposure);
  }

  /** Restricts a member's peer port exactly while its clients must authenticate. */
  async updatePeerPort(): Promise<void> {
    const { membership } = this.#options;
    if (membership?.restrictPeerPort === undefined || !(this.#isRequired || this.isOutdated)) return;
    this.observe();
    if (performance.now() < this.#migratingAt + migrationGraceMs) return;
    // A replica that lags must not undo what another member has just done.
    await this.#replica.sync();
    const isRequired = this.#isRequired;
    this.#isRestricted = undefined;
    await membership.restrictPeerPort(isRequired);
    this.#isRestricted = isRequired;
  }

  /** Must be called whenever the store changes. */
  observe(): void {
    const isMigrating = this.#replica.store.migration !== undefined;
    if (isMigrating || this.#wasMigrating) this.#migratingAt = performance.now();
    this.#wasMigrating = isMigrating;
  }

  get isOutdated(): boolean {
    return this.#options.membership?.restrictPeerPort !== undefined && this.#isRestricted !== this.#isRequired;
  }

  get #isRequired(): boolean {
    return this.#options.requiresCertificates === true || this.#replica.store.auth.isEnabled;
  }
}
