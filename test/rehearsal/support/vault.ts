import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort } from "@quorate/harness/ports";
import { eventually } from "@quorate/harness/wait";
import { expect } from "vitest";
import { fetchJson } from "../../etcd/support/fetch-json.ts";
import type { Application } from "../../etcd/support/host-failures.ts";
import { startProcess, temporaryDirectory } from "../../etcd/support/server-process.ts";

/** An active Vault server and a standby, without caches. Each step stores a secret. */
export async function startVault(program: string, urls: readonly string[]): Promise<Application> {
  const [active, standby] = [await startServer(program, urls), await startServer(program, urls)];
  const shares = { secret_shares: 1, secret_threshold: 1 };
  const created = await fetchJson<{ keys: string[]; root_token: string }>("PUT", `${active.api}/sys/init`, shares);
  const headers = { "X-Vault-Token": created.root_token };
  await fetchJson("PUT", `${active.api}/sys/unseal`, { key: created.keys[0] });
  await active.waitUntilActive();
  await fetchJson("PUT", `${standby.api}/sys/unseal`, { key: created.keys[0] });
  await fetchJson("POST", `${active.api}/sys/mounts/steps`, { type: "kv" }, headers);
  return {
    name: "Vault",
    step: (number) => fetchJson("PUT", `${active.api}/steps/${number}`, { number }, headers),
    async verify(succeeded) {
      expect(standby.output()).not.toContain("acquired lock");
      await active.kill("SIGTERM");
      await standby.waitFor(/acquired lock/);
      await standby.waitUntilActive();
      for (const number of succeeded) {
        expect(await fetchJson("GET", `${standby.api}/steps/${number}`, undefined, headers)).toMatchObject({
          data: { number },
        });
      }
    },
  };
}

async function startServer(program: string, urls: readonly string[]) {
  const cwd = temporaryDirectory();
  const [address, clusterAddress] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const configuration = {
    storage: { etcd: { address: urls.join(","), ha_enabled: "true" } },
    listener: { tcp: { address, cluster_address: clusterAddress, tls_disable: true } },
    api_addr: `http://${address}`,
    cluster_addr: `https://${clusterAddress}`,
    disable_mlock: true,
    disable_cache: true,
  };
  writeFileSync(join(cwd, "vault.json"), JSON.stringify(configuration));
  const server = startProcess(program, ["server", "-config=vault.json"], {
    cwd,
    env: { HOME: cwd },
    inheritEnv: false,
  });
  await server.waitFor(/server started/);
  const api = `http://${address}/v1`;
  const waitUntilActive = () => eventually("an active Vault", () => fetchJson("GET", `${api}/sys/health`));
  return { ...server, api, waitUntilActive };
}
