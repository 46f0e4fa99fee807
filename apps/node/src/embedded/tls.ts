import { resolve } from "node:path";
import * as v from "valibot";
import { findOptionsProblem } from "@quorate/primitives";
import type { PeerAdmissionSettings } from "../net/tls/settings.ts";
import { type FlagName, toCamelCase, tlsFlags } from "../start/settings/flags.ts";
import { UsageError, type FlagValue } from "../start/settings/sources.ts";
import { isOptionsObject } from "./object.ts";
import { describeType } from "../base/text.ts";

/**
 * The TLS options of an embedded node, named after the flags of `quorate start`. Files are reloaded when they change.
 */
export interface OpenTls {
  /** The path of the node's certificate, in PEM format. */
  readonly certFile?: string | undefined;
  /** The path of the private key for `certFile`. */
  readonly keyFile?: string | undefined;
  /**
   * The path of the CA certificate that verifies clients and, by default, peers. Clients then need a certificate,
   * unless authentication is enabled.
   */
  readonly trustedCaFile?: string | undefined;
  /** If true, clients need a certificate even while authentication is enabled. If false, they never need one. */
  readonly clientCertAuth?: boolean | undefined;
  /** Generates a self-signed certificate at startup. It prevents eavesdropping, but not man-in-the-middle attacks. */
  readonly autoTls?: boolean | undefined;
  /** The path of the certificate for peer connections, if it differs from `certFile`. */
  readonly peerCertFile?: string | undefined;
  /** The path of the private key for `peerCertFile`. */
  readonly peerKeyFile?: string | undefined;
  /** The path of the CA certificate that verifies peers, if it differs from `trustedCaFile`. */
  readonly peerTrustedCaFile?: string | undefined;
  /** Accepted for etcd compatibility. `peerTrustedCaFile` alone already requires peer certificates. */
  readonly peerClientCertAuth?: boolean | undefined;
  /** Generates a self-signed certificate for peer connections at startup. */
  readonly peerAutoTls?: boolean | undefined;
  /** The common names that a peer's certificate may have. */
  readonly peerCertAllowedCn?: readonly string[] | undefined;
  /** The minimum TLS version. Default: `TLS1.2`. */
  readonly tlsMinVersion?: "TLS1.2" | "TLS1.3" | undefined;
  /** Checks revocation and the addresses of callers, as on etcd's peer port. It requires `peersOnly`. */
  readonly peerAdmission?: PeerAdmissionSettings | undefined;
}

const optionalPath = v.optional(
  v.pipe(
    v.string(),
    v.transform((path) => resolve(path)),
  ),
);
const peerAdmissionSchema = v.strictObject({
  crlFile: optionalPath,
  clientCrlFile: optionalPath,
  clientCaFile: optionalPath,
  addressCheck: v.optional(v.picklist(["all", "except-members", "off"])),
});

/** Validates the one TLS option that has no flag. Throws a {@link UsageError}. */
export function readPeerAdmission({ peerAdmission }: OpenTls = {}): PeerAdmissionSettings | undefined {
  const result = v.safeParse(v.optional(peerAdmissionSchema), peerAdmission);
  if (result.success) return result.output;
  throw new UsageError(`tls.peerAdmission is invalid: ${result.issues[0].message}`);
}

/** Maps the options to their flags. Throws a {@link UsageError} for an unknown option. */
export function tlsOptionsToFlags(tls: OpenTls = {}): readonly (readonly [FlagName, FlagValue])[] {
  // A malformed value must not silently disable TLS.
  if (!isOptionsObject(tls))
    throw new UsageError(
      `\`tls\` must be an object such as { certFile: "a.pem", keyFile: "a.key" }, got ${describeType(tls)}`,
    );
  const flagByOption = Object.fromEntries(tlsFlags.map(({ name }) => [toCamelCase(name), name]));
  const problem =
    findOptionsProblem(tls, { ...flagByOption, peerAdmission: true }, "tls") ??
    findOptionsProblem(tls.peerAdmission, peerAdmissionSchema.entries, "tls.peerAdmission");
  if (problem !== undefined) throw new UsageError(problem);
  return Object.entries(tls).flatMap(([option, value]) => {
    const flag = flagByOption[option];
    return flag === undefined || value === undefined ? [] : [[flag, { value, origin: `tls.${option}` }] as const];
  });
}

/** The name of the option for a TLS flag; undefined for other flags. */
export function tlsOptionOf(flag: string): string | undefined {
  return tlsFlags.some(({ name }) => name === flag) ? `tls.${toCamelCase(flag)}` : undefined;
}
