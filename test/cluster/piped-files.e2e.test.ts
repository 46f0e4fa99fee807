import { execFileSync } from "node:child_process";
import { closeSync, constants, openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createTempDirectory, quorate, resolveCliScript, resolveGatewayScript, spawnProcess } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";

/** Runs a server from Bash, in a directory with certificates. `$GRPC`, `$HTTP` and `$CLIENTS` are free addresses. */
async function setUp() {
  const { path: cwd } = createTempDirectory("piped");
  expect((await quorate(["cert", "n1=127.0.0.1", "--out", cwd])).code).toBe(0);
  const address = async () => `127.0.0.1:${await freePort()}`;
  const programs = { NODE: process.execPath, QUORATE: resolveCliScript(), ETCD: resolveGatewayScript() };
  const env = { ...programs, GRPC: await address(), HTTP: await address(), CLIENTS: await address() };
  const run = (command: string) => {
    const child = spawnProcess("bash", ["-c", `exec "$NODE" ${command}`], { cwd, env });
    onTestFinished(async () => void (await child.kill()));
    return child;
  };
  return { cwd, run };
}

const start = `"$QUORATE" start --name n1 --form --listen-url https://$GRPC --listen-http-url https://$HTTP`;
const member = `"$ETCD" --data-dir m1 --listen-peer-urls https://$GRPC --initial-advertise-peer-urls https://$GRPC \
  --listen-client-urls https://$CLIENTS --advertise-client-urls https://$CLIENTS`;
const piped = (prefix: string) =>
  `--${prefix}cert-file <(cat n1.pem) --${prefix}key-file <(cat n1.key) --${prefix}trusted-ca-file <(cat ca.pem)`;

it("a node and the CLI read their files from pipes, also with a byte order mark", async () => {
  const { cwd, run } = await setUp();
  const key = join(cwd, "n1.key");
  writeFileSync(key, `\ufeff${readFileSync(key, "utf8")}`);
  const node = run(`${start} ${piped("")} --config-file <(echo '{"data-dir":"data"}')`);
  await node.waitFor(/"ready":true/);
  const tls = "--cacert <(cat ca.pem) --cert <(cat client.pem) --key <(cat client.key)";
  const put = run(`"$QUORATE" txn <(printf '\\nput a 1\\n') --endpoints https://$GRPC ${tls}`);
  expect([(await put.waitForExit()).code, put.stderr()]).toEqual([0, ""]);
  expect(readFileSync(join(cwd, "data/CURRENT"), "utf8")).toContain("MANIFEST");
  expect(node.output()).not.toContain("cannot reload");
});

it("a member of quorate-etcd reads its certificates from pipes", async () => {
  const { run } = await setUp();
  const server = run(`${member} ${piped("")} ${piped("peer-")}`);
  await server.waitFor(/quorate-etcd is ready/);
  expect([(await server.stop()).code, server.output().includes("cannot reload")]).toEqual([0, false]);
});

it.each([
  ["a node's configuration", `${start} --config-file pipe`],
  ["a node's key", `${start} --cert-file n1.pem --key-file pipe --trusted-ca-file ca.pem`],
  ["a member's configuration", `"$ETCD" --config-file pipe`],
  ["a member's key", `${member} --cert-file n1.pem --key-file pipe --peer-auto-tls`],
  ["a token", `"$QUORATE" get a --endpoints $GRPC --token-file pipe`],
])("SIGTERM ends the wait for a named pipe with %s", async (_, command) => {
  const { cwd, run } = await setUp();
  execFileSync("mkfifo", [join(cwd, "pipe")]);
  const child = run(command);
  // This succeeds once the pipe has a reader.
  const writer = await eventually(() => openSync(join(cwd, "pipe"), constants.O_WRONLY | constants.O_NONBLOCK));
  onTestFinished(() => closeSync(writer));
  const { code, signal } = await child.kill("SIGTERM");
  expect([0, "SIGTERM"]).toContain(code ?? signal);
});
