import { once } from "node:events";
import { connect } from "node:net";
import { inspectDataDirectory } from "../member/data-directory.ts";

const defaultEndpoint = { host: "127.0.0.1", port: 4270 };
const timeoutMs = 1_000;

/**
 * Whether only leftover variables select a member, on a host where release 0.4.0 would have ignored them and served the
 * local node. A new member would show the clients an empty store.
 */
export async function isFormerGateway(args: readonly string[], environment: NodeJS.ProcessEnv): Promise<boolean> {
  const { ETCD_CONFIG_FILE, ETCD_DATA_DIR, ETCD_NAME } = environment;
  if (args.length > 0 || ETCD_CONFIG_FILE || hasMember(ETCD_DATA_DIR || `${ETCD_NAME || "default"}.etcd`)) return false;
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
  try {
    return inspectDataDirectory(dataDir).hasCluster;
  } catch {
    // The directory is etcd's.
    return false;
  }
}
