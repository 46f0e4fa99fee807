import { Semaphore } from "@quorate/primitives";
import type { GatewayOptions } from "../api.ts";
import { type Replica, throwUnavailable } from "../replica.ts";

type Options = Pick<GatewayOptions, "membership" | "requiresCertificates" | "exposedUrl" | "closeNativePorts">;

/** A gateway would serve anyone on a non-loopback address, or cannot keep them from its data. */
export class ExposureRefusal extends Error {}

/** Keeps the ports of a gateway and of its nodes closed to the callers that etcd's authentication is meant to keep out. */
export class PortGuard {
  readonly #replica: Replica;
  readonly #options: Options;
  readonly #updates = new Semaphore(1);
  /** What this gateway has last set. Undefined if that is unknown. */
  #isClosed: boolean | undefined;
  /** The number of calls that are enabling authentication. */
  #enabling = 0;

  constructor(replica: Replica, options: Options) {
    this.#replica = replica;
    this.#options = options;
    // A member's flags may have changed since its last start. A standalone gateway must not undo the seal of a migration.
    this.#isClosed = options.membership === undefined ? false : undefined;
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

  /** Closes the native ports before `enable` stores the key that signs tokens (R79), and opens them again if it fails. */
  async closeFor<Response>(enable: () => Promise<Response>): Promise<Response> {
    this.#enabling++;
    try {
      await this.update().catch(throwUnavailable);
      return await enable();
    } finally {
      this.#enabling--;
      // The periodic update repeats a failed one, and reports its error.
      await Promise.allSettled([this.update()]);
    }
  }

  /** Closes the native ports exactly while the clients must authenticate. */
  async update(): Promise<void> {
    const { closeNativePorts } = this.#options;
    if (closeNativePorts === undefined || !(this.#isRequired || this.isOutdated)) return;
    await this.#updates.run(async () => {
      // A migration closes the ports itself, before it has copied the users.
      if (this.#replica.store.migration !== undefined) return;
      // A replica that lags must not undo what another gateway has just done.
      await this.#replica.sync();
      const isRequired = this.#isRequired;
      this.#isClosed = undefined;
      await closeNativePorts(isRequired);
      this.#isClosed = isRequired;
    });
  }

  get isOutdated(): boolean {
    return this.#options.closeNativePorts !== undefined && this.#isClosed !== this.#isRequired;
  }

  get #isRequired(): boolean {
    const { membership, requiresCertificates } = this.#options;
    const isCertifiedMember = membership !== undefined && requiresCertificates === true;
    return isCertifiedMember || this.#enabling > 0 || this.#replica.store.auth.isEnabled;
  }
}
