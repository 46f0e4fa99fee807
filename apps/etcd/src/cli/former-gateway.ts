import { once } from "node:events";
import { connect } from "node:net";
import { inspectDataDirectory } from "../member/data-directory.ts";
import { findStaged } from "../snapshot/staging.ts";
import { securityVariablesOf } from "./serve-flags.ts";

const defaultEndpoint = { host: "127.0.0.1", port: 4270 };
/** The listen URLs that include the address of a gateway without arguments. */
const gatewayAddress = /http:\/\/(localhost|127\.0\.0\.1|0\.0\.0\.0|\[::\]):2379\b/;
const timeoutMs = 1_000;

/**
 * Whether only leftover variables select a member, on a host where a gateway may have ignored them and served the
 * local node. A new member would show the clients an empty store.
 */
export async function isFormerGateway(args: readonly string[], environment: NodeJS.ProcessEnv): Promise<boolean> {
  const { ETCD_DATA_DIR, ETCD_LISTEN_CLIENT_URLS, ETCD_NAME, ETCD_WITNESS } = environment;
  if (args.length > 0 || ETCD_WITNESS || securityVariablesOf(environment).length > 0) return false;
  if (hasMember(ETCD_DATA_DIR || `${ETCD_NAME || "default"}.etcd`)) return false;
  // A gateway can have replaced an etcd at this address, and its node may be down or still starting.
  const hasGatewayAddress = !ETCD_LISTEN_CLIENT_URLS || gatewayAddress.test(ETCD_LISTEN_CLIENT_URLS);
  // A systemd unit that waits for a notification was written for etcd, so it runs a member.
  if (hasGatewayAddress && !environment["NOTIFY_SOCKET"]) return true;
  const socket = connect(defaultEndpoint);
  try {
    await once(socket, "connect", { signal: AbortSignal.timeout(timeoutMs) });
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}

function hasMember(dataDir: string): boolean {
  if (findStaged(dataDir) !== undefined) return true;
  try {
    return inspectDataDirectory(dataDir).hasStore;
  } catch {
    // The directory is etcd's.
    return false;
  }
}
