import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createTempDirectory, formatExit, formatLastLogLines, spawnProcess } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import type { OnClose } from "../suite.ts";

/** A Restate cluster that is starting. The URLs are those of its first node. */
export interface RestateNodes {
  readonly pids: readonly number[];
  readonly adminUrl: string;
  readonly ingressUrl: string;
  /** Aborted when a node exits, with the end of its log. */
  readonly exited: AbortSignal;
}

type Addresses = Readonly<Record<"peer" | "admin" | "ingress", string>>;

/** Spawns three nodes on loopback, with telemetry disabled. */
export async function spawnRestateNodes(server: string, onClose: OnClose): Promise<RestateNodes> {
  const { path: cwd, remove } = createTempDirectory("restate");
  onClose(async () => remove());
  const first = await allocateAddresses();
  const all = [first, await allocateAddresses(), await allocateAddresses()];
  const exit = new AbortController();
  const pids = all.map((addresses, index) => {
    const file = join(cwd, `r${index + 1}.toml`);
    writeFileSync(file, formatConfiguration(index + 1, addresses, all));
    // The environment is not inherited, because RESTATE_* variables would override the file.
    const child = spawnProcess(server, ["--config-file", file], { cwd, env: { DO_NOT_TRACK: "1" }, inheritEnv: false });
    onClose(async () => void (await child.kill()));
    void child.exited.then((status) =>
      exit.abort(new Error(`Restate exited (${formatExit(status)})${formatLastLogLines(child.logs())}`)),
    );
    return child.pid ?? 0;
  });
  return { pids, adminUrl: `http://${first.admin}`, ingressUrl: `http://${first.ingress}`, exited: exit.signal };
}

async function allocateAddresses(): Promise<Addresses> {
  const allocate = async (): Promise<string> => `127.0.0.1:${await freePort()}`;
  return { peer: await allocate(), admin: await allocate(), ingress: await allocate() };
}

/** Two synced copies of each log record give the same durability as a quorum of quorate's three nodes. */
function formatConfiguration(id: number, { peer, admin, ingress }: Addresses, all: readonly Addresses[]): string {
  const settings = {
    "node-name": `r${id}`,
    "force-node-id": id,
    "auto-provision": id === 1,
    "default-replication": 2,
    "log-server.rocksdb-disable-wal-fsync": false,
    "disable-telemetry": true,
    "log-filter": "warn",
    "listen-mode": "tcp",
    "bind-ip": "127.0.0.1",
    "advertised-host": "127.0.0.1",
    "bind-address": peer,
    "advertised-address": `http://${peer}`,
    "admin.bind-address": admin,
    "ingress.bind-address": ingress,
    "metadata-client.addresses": all.map((node) => `http://${node.peer}`),
  };
  return Object.entries(settings)
    .map(([name, value]) => `${name} = ${JSON.stringify(value)}\n`)
    .join("");
}
