import type { Access } from "@quorate/services/internal";
import { type NodeUrl, formatUrl, isLoopback, parseListenUrl } from "@quorate/services/values";
import { hasPeerCa } from "../../net/tls/settings.ts";
import { memberFile, standbyFile } from "../metadata-files.ts";
import type { StartOptions } from "../settings/options.ts";
import { UsageError } from "../settings/sources.ts";
import { hasCurrentPeerKey } from "./peer-key-file.ts";

// Decides which listeners serve a caller without a certificate while authentication is disabled (R27).

type Settings = Pick<StartOptions, "listen" | "listenHttp" | "tls" | "allowsInsecure">;

/** A listener is guarded if a client CA is in use, or if other hosts can reach it, unless the user has opted out. */
export function listenersOf(settings: Settings): Access["listeners"] {
  const { listen, listenHttp, tls } = settings;
  // With --client-cert-auth, the handshake already rejects those callers.
  const urls = [listen, listenHttp ?? []].flat().filter((url) => !(url.secure === true && tls.clients.certAuth));
  const guarded = urls.filter((url) => requiresCertificate(settings, url) || isExposed(settings, url));
  const hasCa = tls.clients.trustedCaFile !== undefined;
  const exposed = urls.find((url) => !guarded.includes(url) && (hasCa || !isLoopback(url)));
  const modeOf = (url: NodeUrl | undefined) => (guarded.some((each) => each === url) ? "guarded" : "open");
  return { grpc: modeOf(listen), http: modeOf(listenHttp), exposedUrl: exposed && formatUrl(exposed) };
}

function requiresCertificate({ listen, listenHttp, tls, allowsInsecure }: Settings, url: NodeUrl): boolean {
  if (tls.clients.trustedCaFile === undefined || tls.clients.isCertificateOptional === true) return false;
  // A node with only http:// URLs is about to enable TLS, and its clients cannot present a certificate yet.
  return url.secure === true || (allowsInsecure !== true && (listen.secure === true || listenHttp?.secure === true));
}

function isExposed({ allowsInsecure }: Settings, url: NodeUrl): boolean {
  return allowsInsecure !== true && !isLoopback(url);
}

/**
 * Throws a {@link UsageError} if a guarded listener could admit no client or no peer: it has no CA for them, and the
 * node's cluster does not have authentication enabled.
 */
export async function requireAuthentication(options: StartOptions): Promise<void> {
  const problem = findUnverifiableCallers(options);
  if (problem !== undefined && !(await expectsAuthentication(options))) throw new UsageError(problem);
}

function findUnverifiableCallers(settings: Settings): string | undefined {
  const { listen, listenHttp, tls } = settings;
  const exposed = [listen, listenHttp].find((url) => url !== undefined && isExposed(settings, url));
  if (exposed !== undefined && tls.clients.trustedCaFile === undefined) {
    return (
      `anyone who can reach ${formatUrl(exposed)} could read and write all data; require client certificates with ` +
      "--trusted-ca-file (see `quorate cert --help`), or pass --insecure, which is no longer needed after `quorate auth enable`"
    );
  }
  if (listenersOf(settings).grpc === "open" || listen.secure !== true || hasPeerCa(tls)) return undefined;
  const optOut = isExposed(settings, listen) ? "--insecure and --client-cert-auth=false" : "--client-cert-auth=false";
  return (
    "any client could bypass --trusted-ca-file by connecting as a peer, because --peer-auto-tls verifies no peers; " +
    `give the peers certificates from a CA, or pass ${optOut} until you have run \`quorate auth enable\``
  );
}

/** A node that joins or restores learns the answer later. Until then its guard refuses every caller. */
async function expectsAuthentication({ dataDirectory, bootstrapMode, token, restore }: StartOptions): Promise<boolean> {
  if (hasCurrentPeerKey(dataDirectory)) return true;
  if (((await memberFile.read(dataDirectory)) ?? (await standbyFile.read(dataDirectory))) !== undefined) return false;
  const { kind } = bootstrapMode;
  return restore !== undefined || kind === "wait-to-join" || (kind === "join" && token !== undefined);
}

/** Returns a flag that admits callers from other hosts, through a proxy, or from web sites; undefined if there is none. */
export function findExposingFlag(options: StartOptions): string | undefined {
  const { listen, listenHttp, advertiseUrl, allowedHosts, corsOrigins } = options;
  if (!isLoopback(listen)) return "--listen-url";
  if (listenHttp !== undefined && !isLoopback(listenHttp)) return "--listen-http-url";
  if (advertiseUrl !== undefined && !isLoopback(parseListenUrl(advertiseUrl))) return "--advertise-url";
  if (allowedHosts.length > 0) return "--allowed-hosts";
  return corsOrigins.length > 0 ? "--cors" : undefined;
}
