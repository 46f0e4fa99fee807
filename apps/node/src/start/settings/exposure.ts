import { isLoopback, parseListenUrl } from "@quorate/services/values";
import type { StartOptions } from "./options.ts";

/** Returns a flag that admits callers from other hosts, through a proxy, or from web sites; undefined if there is none. */
export function findExposingFlag(options: StartOptions): string | undefined {
  const { listen, listenHttp, advertiseUrl, allowedHosts, corsOrigins } = options;
  if (!isLoopback(listen)) return "--listen-url";
  if (listenHttp !== undefined && !isLoopback(listenHttp)) return "--listen-http-url";
  if (advertiseUrl !== undefined && !isLoopback(parseListenUrl(advertiseUrl))) return "--advertise-url";
  if (allowedHosts.length > 0) return "--allowed-hosts";
  return corsOrigins.length > 0 ? "--cors" : undefined;
}
