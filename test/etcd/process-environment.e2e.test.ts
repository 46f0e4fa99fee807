import { fork } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { planMember, quorate, resolveCliScript, resolveGatewayScript, spawnMember } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { connectTo } from "./support/connection.ts";
import { endWithTest, startProcess, temporaryDirectory } from "./support/server-process.ts";

const mebibyte = 2 ** 20;
const plan = (name = "m1") => planMember(temporaryDirectory(), name);
const preload = (code: string): string => `--import=data:text/javascript,${encodeURIComponent(code)}`;
const limitedTo = (mebibytes: number) => ({
  env: { NODE_OPTIONS: preload(`process.constrainedMemory = () => ${mebibytes * mebibyte}`) },
});

it.each([
  ["a flag", "--token-file /dev/fd/9", {}],
  ["the configuration file", "", { "token-file": "/dev/fd/9" }],
])("reads an inherited descriptor that %s names", async (_, flag, settings) => {
  const [{ dataDir, url, peerUrl }, file] = [await plan(), join(temporaryDirectory(), "etcd.json")];
  writeFileSync(
    file,
    JSON.stringify({ ...settings, "data-dir": dataDir, "listen-client-urls": url, "listen-peer-urls": peerUrl }),
  );
  const script = `exec "$0" "$1" --config-file "$2" ${flag} 9< <(echo token)`;
  const member = startProcess("bash", ["-c", script, process.execPath, resolveGatewayScript(), file], limitedTo(512));
  await member.waitFor(/is ready/);
  expect(member.stderr()).toMatch(/cannot re-execute.*--max-semi-space-size=4/);
});

it("a forked node keeps its IPC channel", async () => {
  const { dataDir, url, peerUrl } = await plan();
  const args = ["start", "--form", `--data-dir=${dataDir}`, `--listen-url=${peerUrl}`, `--listen-http-url=${url}`];
  const execArgv = [preload('process.on("message", (message) => process.send(message))')];
  const child = fork(resolveCliScript(), args, { execArgv, silent: true });
  const exited = once(child, "exit");
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await exited;
  });
  await once(child.stdout!, "data");
  expect(child.connected).toBe(true);
  child.send("ping");
  expect((await once(child, "message"))[0]).toBe("ping");
});

it("notifies systemd, and lists a long name in full", async () => {
  const [folder, name] = [temporaryDirectory(), "n".repeat(100)];
  writeFileSync(join(folder, "systemd-notify"), '#!/bin/sh\n: >"$NOTIFY_SOCKET$1"', { mode: 0o755 });
  const env = { PATH: folder, NOTIFY_SOCKET: join(folder, "socket") };
  const { url } = await endWithTest(spawnMember(await plan(name), [], { env })).ready();
  await eventually("the notification", () => existsSync(`${env.NOTIFY_SOCKET}--ready`));
  expect((await connectTo(url).call("memberList", {})).members).toMatchObject([{ name }]);
});

it.each([
  ["is missing", "", "ENOENT"],
  ["is sought below a regular file", process.execPath, "ENOTDIR"],
  ["fails", "", "no such socket"],
])("a member warns and keeps serving if systemd-notify %s", async (how, file, cause) => {
  const folder = temporaryDirectory();
  if (how === "fails")
    writeFileSync(join(folder, "systemd-notify"), `#!/bin/sh\necho ${cause} >&2; exit 1`, { mode: 0o755 });
  const env = { PATH: file === "" ? folder : join(file, "bin"), NOTIFY_SOCKET: join(folder, "socket") };
  const member = await endWithTest(spawnMember(await plan(), [], { env })).ready();
  await member.waitFor(new RegExp(`cannot notify systemd.*${cause}`, "s"));
  expect((await connectTo(member.url).call("memberList", {})).members).toHaveLength(1);
});

it("the log and doctor report a member that has too little memory", async () => {
  const member = await endWithTest(spawnMember(await plan(), [], limitedTo(192))).ready();
  const shortage = "has 192 MiB of memory but needs at least";
  expect(member.stderr()).toContain(shortage);
  expect(member.stderr()).not.toContain("cannot re-execute");
  const { code, stdout } = await quorate(["doctor", `--endpoints=${member.peerUrl}`]);
  expect({ code, stdout }).toEqual({ code: 5, stdout: expect.stringContaining(shortage) });
});

/** Fills a member that has 384 MiB. Returns the data, and the peak of a field of its status in /proc, in MiB. */
async function fillSmallMember(flags: readonly string[], field: string) {
  const member = await endWithTest(spawnMember(await plan(), flags, limitedTo(384))).ready();
  const connection = connectTo(member.url);
  let [data, peak] = [0, 0];
  const fill = async (prefix: string): Promise<void> => {
    for (let index = 0; index < 1_000; index++) {
      await connection.call("put", { key: Buffer.from(prefix + index), value: Buffer.alloc(100_000) });
      const status = readFileSync(`/proc/${member.child.pid}/status`, "utf8");
      peak = Math.max(peak, Number(new RegExp(`${field}:\\s*(\\d+)`).exec(status)?.[1]) / 1_024);
      data += 100_000 / mebibyte;
    }
  };
  const results = await Promise.all(["a", "b", "c", "d"].map((prefix) => fill(prefix).catch(String)));
  expect(results).toEqual(results.map(() => expect.stringContaining("space exceeded")));
  return { data, peak };
}

it("a member with the minimum of memory holds its budget of data within its limit, including mapped files", async () => {
  expect((await fillSmallMember([`--quota-backend-bytes=${44 * mebibyte}`], "VmHWM")).peak).toBeLessThan(384);
});

it("by default, a member uses its free memory for data, and refuses writes before it exceeds its limit", async () => {
  const { data, peak } = await fillSmallMember([], "RssAnon");
  expect(data).toBeGreaterThan(60);
  expect(peak).toBeLessThan(384);
});
