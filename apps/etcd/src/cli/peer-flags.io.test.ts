import { expect, it } from "vitest";
import { readMemberFlags } from "./member-flags.ts";
import { nodeSettingsOf } from "./node-settings.ts";

const peerTls = "--listen-peer-urls=https://a.invalid:1 --peer-cert-file=c --peer-key-file=k";

async function read(line: string, environment: NodeJS.ProcessEnv = {}) {
  const warnings: string[] = [];
  const warn = (message: string): void => void warnings.push(message);
  const { tls } = nodeSettingsOf(await readMemberFlags(line.split(" "), environment, warn), warn);
  return { admission: tls?.peerAdmission, warnings: warnings.join() };
}

it("rejects a revocation list that it could not enforce", async () => {
  await expect(read(`${peerTls} --peer-crl-file=l`)).rejects.toThrow("requires --peer-trusted-ca-file");
});

it("requires a peer CA or --insecure on a non-loopback peer URL", async () => {
  for (const line of [`${peerTls} --trusted-ca-file=ca`, "--listen-peer-urls=http://0.0.0.0:1"]) {
    await expect(read(line)).rejects.toThrow("can act as a member");
    await expect(read(`${line} --insecure`)).resolves.toBeDefined();
  }
});

it("accepts the setting that skips the address check without TLS, and when it is overridden", async () => {
  const environment = { ETCD_EXPERIMENTAL_PEER_SKIP_CLIENT_SAN_VERIFICATION: "true" };
  expect(await read("--name=a", environment)).toEqual({ admission: undefined, warnings: "" });
  const line = `${peerTls} --peer-trusted-ca-file=ca --peer-skip-client-san-verification=false`;
  expect((await read(line, environment)).admission).toEqual({ addressCheck: "all" });
});
