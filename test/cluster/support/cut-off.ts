import { execFileSync } from "node:child_process";
import { readlinkSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createTempDirectory, type NodeProcess, spawnNode, spawnProcess } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { services } from "@quorate/protos";
import { type RawNode, connectRawNode } from "./raw.ts";

/**
 * Measures how soon two nodes in separate network namespaces, both needed for every read, respond again after a fault
 * of one node or of their link. Run it as root in a new namespace, giving each fault's name, seconds and repetitions:
 * `unshare -n node --conditions=@quorate/source cut-off.ts both,7,20 kill,2,20`. It prints a line of JSON for each.
 */

export interface CutOff {
  readonly fault: string;
  readonly seconds: number;
  /** Milliseconds until the first response from the unaffected node, and from the node that was cut off. */
  readonly stayed: readonly number[];
  readonly cutOff: readonly number[];
}

interface TestNode {
  /** Replaced after a restart, so that the gRPC channel's reconnect delay is not measured. */
  node: RawNode;
  readonly url: string;
  readonly start: (bootstrapFlags: readonly string[]) => NodeProcess;
}

const port = 22_000;
const readEveryMs = 20;
const keys = 100;
const folder = createTempDirectory("cut-off").path;

function run(...commands: readonly string[]): void {
  for (const command of commands) execFileSync("/bin/sh", ["-c", command], { stdio: ["ignore", "ignore", "inherit"] });
}

/** A node with one address for peers and another for this process, which faults do not affect. */
function createNode(name: string, peerHost: string, ownHost: string, by: readonly string[]): TestNode {
  const start = (bootstrapFlags: readonly string[]): NodeProcess => {
    const urls = ["--listen-url", `http://0.0.0.0:${port}`, "--listen-http-url", `http://0.0.0.0:${port + 1}`];
    const flags = [...urls, "--advertise-url", `http://${peerHost}:${port}`, "--insecure", ...bootstrapFlags];
    return spawnNode({ name, directory: join(folder, name), flags, by });
  };
  const url = `http://${ownHost}:${port}`;
  return { start, url, node: connectRawNode(url) };
}

async function measureTimeToResponse({ node }: TestNode): Promise<number> {
  const startedAt = performance.now();
  await eventually("an answer", async () => (await node.call(services.KV.Get, { key: "k" })).kind === "answered");
  return Math.round(performance.now() - startedAt);
}

/**
 * Creates a second network namespace with two links to it, one for peers and one for this process. Returns the command
 * prefix that enters it.
 */
async function createSecondNamespace(): Promise<readonly string[]> {
  const { pid } = spawnProcess("unshare", ["-n", "sleep", "infinity"]);
  const own = readlinkSync("/proc/self/ns/net");
  await eventually("the other network", () => readlinkSync(`/proc/${pid}/ns/net`) !== own);
  const enter = ["nsenter", "-t", String(pid), "-n"];
  run("ip link set lo up", `${enter.join(" ")} ip link set lo up`);
  for (const [index, way] of ["peers", "asked"].entries()) {
    run(
      `ip link add ${way} type veth peer name ${way} netns ${pid}`,
      `ip addr add 10.0.${index}.1/24 dev ${way}`,
      `ip link set ${way} up`,
      `${enter.join(" ")} ip addr add 10.0.${index}.2/24 dev ${way}`,
      `${enter.join(" ")} ip link set ${way} up`,
    );
  }
  run(
    "nft add table inet cut",
    "nft 'add chain inet cut in { type filter hook input priority 0; }'",
    "nft 'add chain inet cut out { type filter hook output priority 0; }'",
  );
  return enter;
}

const drops: Readonly<Record<string, readonly string[]>> = {
  in: ["nft add rule inet cut in iifname peers drop"],
  out: ["nft add rule inet cut out oifname peers drop"],
  both: ["nft add rule inet cut in iifname peers drop", "nft add rule inet cut out oifname peers drop"],
};

/** Injects a fault and resolves when it has ended. */
async function injectFault(
  fault: string,
  seconds: number,
  other: TestNode,
  running: NodeProcess,
): Promise<NodeProcess> {
  if (fault === "stop") {
    running.pause();
    await sleep(seconds * 1_000);
    running.resume();
    return running;
  }
  if (fault === "kill") {
    await running.kill();
    await sleep(seconds * 1_000);
    const again = other.start([]);
    await again.ready;
    other.node.close();
    other.node = connectRawNode(other.url);
    return again;
  }
  run(...(drops[fault] ?? []));
  await sleep(seconds * 1_000);
  run("nft flush chain inet cut in", "nft flush chain inet cut out");
  return running;
}

/** Reads continuously until the returned function is called. */
function startReaders(parties: readonly TestNode[]): () => Promise<unknown> {
  let isOver = false;
  const readers = parties.map(async (party) => {
    for (let turn = 0; !isOver; turn++) {
      void party.node.call(services.KV.Get, { key: `k${turn % keys}` });
      await sleep(readEveryMs);
    }
  });
  return () => {
    isOver = true;
    return Promise.all(readers);
  };
}

async function main(cases: readonly string[]): Promise<void> {
  const enter = await createSecondNamespace();
  const [one, two] = [createNode("n1", "10.0.0.1", "10.0.1.1", []), createNode("n2", "10.0.0.2", "10.0.1.2", enter)];
  const first = one.start(["--form"]);
  await first.ready;
  let second = two.start(["--join", `http://10.0.0.1:${port}`]);
  await second.ready;
  for (const key of ["k", ...Array.from({ length: keys }, (_, index) => `k${index}`)]) {
    await one.node.call(services.KV.Put, { key, value: Buffer.from("v") });
  }
  for (const given of cases) {
    const [fault = "", seconds = "", tries = ""] = given.split(",");
    const [stayed, cutOff]: [number[], number[]] = [[], []];
    for (let turn = 0; turn < Number(tries); turn++) {
      await Promise.all([measureTimeToResponse(one), measureTimeToResponse(two)]);
      const stop = startReaders([one, two]);
      second = await injectFault(fault, Number(seconds), two, second);
      const [here, there] = await Promise.all([measureTimeToResponse(one), measureTimeToResponse(two)]);
      stayed.push(here);
      cutOff.push(there);
      await stop();
    }
    const result: CutOff = { fault, seconds: Number(seconds), stayed, cutOff };
    console.log(JSON.stringify(result));
  }
}

await main(process.argv.slice(2));
process.exit(0);
