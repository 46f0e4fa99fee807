import { isIP } from "node:net";
import { now } from "../wait.ts";
import { TlsError } from "./pem.ts";
import { type Credentials, type TlsOptions, readCredentials } from "./credentials.ts";

/** How long what was read counts, in milliseconds. */
const freshMs = 1_000;

/** What a client needs for nodes at `https://` URLs. */
export interface Encryption {
  /** Whether anything was said of TLS, so that it is tried where the address does not say so. */
  readonly isGiven: boolean;
  /** What to call every node, if not by its host. */
  readonly serverName?: string | undefined;
  /** Says with each call who this is, encrypted or not. */
  readonly token?: string | undefined;
  /** What counts now. */
  current(): Credentials;
}

/** The credentials of a client, read again where new connections are made. */
export class Renewal implements Encryption {
  readonly token: string | undefined;
  readonly serverName: string | undefined;
  private readonly options: TlsOptions;
  private credentials: Credentials | undefined;
  private readAt: number = now();

  /** Throws a TlsError for what cannot be used. */
  constructor(options: TlsOptions | undefined, token?: string) {
    this.token = token;
    this.options = options ?? {};
    this.serverName = checkServerName(options?.serverName);
    // Without any, the list of authorities that Node.js knows is loaded, which is long, only if it is needed.
    if (options !== undefined) this.credentials = readCredentials(options);
  }

  get isGiven(): boolean {
    return Object.keys(this.options).length > 0;
  }

  current(): Credentials {
    if (this.credentials !== undefined && now() - this.readAt < freshMs) return this.credentials;
    this.readAt = now();
    try {
      this.credentials = readCredentials(this.options);
    } catch (error) {
      // Somebody may just be writing the files: what there was goes on to count.
      if (this.credentials === undefined) throw error;
    }
    return this.credentials;
  }
}

function checkServerName(name: unknown): string | undefined {
  if (name === undefined || (typeof name === "string" && /^[\w.-]{1,253}$/.test(name) && isIP(name) === 0)) return name;
  throw new TlsError(`serverName must be a host name, got ${typeof name === "string" ? `"${name}"` : typeof name}`);
}
