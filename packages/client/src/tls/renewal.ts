import { isIP } from "node:net";
import { TlsError } from "./pem.ts";
import { type Credentials, type TlsOptions, readCredentials } from "./credentials.ts";
import type { Destination } from "./secure.ts";

/** How long loaded credentials are cached, in milliseconds. */
const cacheMs = 1_000;

/** The TLS credentials and the token of a client. */
export interface Encryption {
  /**
   * Whether any TLS option was set. If so, the client also tries TLS on an `http://` URL that turns out to require it.
   */
  readonly isGiven: boolean;
  /** The server name to send (SNI). Default: the endpoint's host. */
  readonly serverName?: string | undefined;
  /** The bearer token to send with each call, with or without TLS. */
  readonly token?: string | undefined;
  /** Can reject a server whose certificate is valid, for example because it is revoked. */
  readonly check?: Destination["check"];
  /** Returns the current credentials. */
  current(): Credentials;
}

/** The credentials of a client, reloaded for new connections. */
export class ReloadingCredentials implements Encryption {
  readonly token: string | undefined;
  readonly serverName: string | undefined;
  private readonly options: TlsOptions;
  private credentials: Credentials | undefined;
  private readAt: number = performance.now();

  /** Throws a TlsError if the options are invalid. */
  constructor(options: TlsOptions | undefined, token?: string) {
    this.token = token;
    this.options = options ?? {};
    this.serverName = checkServerName(options?.serverName);
    // Without TLS options, defer loading the default CAs until they are needed, because that is slow.
    if (options !== undefined) this.credentials = readCredentials(options);
  }

  get isGiven(): boolean {
    return Object.keys(this.options).length > 0;
  }

  current(): Credentials {
    if (this.credentials !== undefined && performance.now() - this.readAt < cacheMs) return this.credentials;
    this.readAt = performance.now();
    try {
      this.credentials = readCredentials(this.options);
    } catch (error) {
      // The files may be in the middle of a rotation, so keep the previous credentials.
      if (this.credentials === undefined) throw error;
    }
    return this.credentials;
  }
}

function checkServerName(name: unknown): string | undefined {
  if (name === undefined || (typeof name === "string" && /^[\w.-]{1,253}$/.test(name) && isIP(name) === 0)) return name;
  throw new TlsError(`serverName must be a host name, got ${typeof name === "string" ? `"${name}"` : typeof name}`);
}
