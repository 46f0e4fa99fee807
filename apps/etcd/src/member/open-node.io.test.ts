// @isolated: spies on @quorate/node
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "@quorate/harness/ports";
import { type EmbeddedNode, open } from "@quorate/node";
import { expect, it, onTestFinished, vi } from "vitest";
import { readMemberFlags } from "../cli/member-flags.ts";
import { nodeSettingsOf } from "../cli/node-settings.ts";
import { type NodeLog, openMemberNode } from "./open-node.ts";

vi.mock("@quorate/node", { spy: true });

const ignore = (): void => {};

async function createMember(name: string) {
  const [dataDir, url] = [mkdtempSync(join(tmpdir(), "quorate-member-")), `http://127.0.0.1:${await freePort()}`];
  const erase = (): void => rmSync(dataDir, { recursive: true, force: true });
  onTestFinished(erase);
  const start = async (args: readonly string[], log: NodeLog = ignore): Promise<EmbeddedNode> => {
    const own = [`--name=${name}`, `--data-dir=${dataDir}`, `--listen-peer-urls=${url}`];
    const settings = nodeSettingsOf(await readMemberFlags([...own, ...args], {}, ignore), ignore);
    const node = await openMemberNode({ settings, log, signal: new AbortController().signal });
    onTestFinished(() => node.close());
    return node;
  };
  return { url, erase, start };
}

it("replaces a founder's stored member list only if --initial-cluster is given", async () => {
  const { url, start } = await createMember("m1");
  const listPassedToNode = async (...args: string[]) => {
    vi.mocked(open).mockRejectedValueOnce(new Error("interrupted"));
    await expect(start(args)).rejects.toThrow("interrupted");
    return vi.mocked(open).mock.lastCall?.[0]?.peers;
  };
  expect(await listPassedToNode(`--initial-cluster=m1=${url}`)).toEqual({ m1: url });
  expect(await listPassedToNode()).toBeUndefined();
});

it("tells a founder that has lost its data how to rejoin, with etcd's commands and flags", async () => {
  const [m1, m2] = [await createMember("m1"), await createMember("m2")];
  const list = [`--initial-cluster=m1=${m1.url},m2=${m2.url}`];
  const [founder] = await Promise.all([m1.start(list), m2.start(list)]);
  await founder.close();
  m1.erase();
  await expect(m1.start([])).rejects.toThrow(
    `empty --data-dir, run \`etcdctl member add m1 --peer-urls=${m1.url}\`, and start with --initial-cluster-state=existing`,
  );
});

it.each([
  ["restart it with an empty --data-dir and --join http://m2:2380 --role witness", /state=existing --witness$/],
  ["check the disk, load and --advertise-url of m2", /and --initial-advertise-peer-urls of m2$/],
  ["change this node's --listen-url", /node's --listen-peer-urls$/],
])("translates the flags in the log entry %j", async (message, expected) => {
  vi.mocked(open).mockImplementationOnce(async (options) => {
    options?.log?.({ level: "warn", time: "", node: "m1", message });
    throw new Error("interrupted");
  });
  const log = vi.fn<NodeLog>();
  await expect((await createMember("m1")).start([], log)).rejects.toThrow("interrupted");
  expect(log.mock.lastCall?.[0].message).toMatch(expected);
});
