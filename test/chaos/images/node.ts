import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import type { NodeProcess, ReadyInfo } from "@quorate/harness";
import { eventually, hangMs, withTimeout } from "@quorate/harness/wait";
import { services } from "@quorate/protos";
import { mapConcurrently } from "@quorate/primitives";
import { connectRawNode } from "../../cluster/support/raw.ts";
import type { Random } from "../random.ts";
import { damageFile, damageKinds } from "./damage.ts";
import { copyDataDirectory, type Images, fileKind } from "./image.ts";
import type { Results } from "./results.ts";

const READERS = 32;

/** The behaviour of a node started on a damaged directory. */
type NodeBehaviour =
  /** The node rejected its store with a reason. */
  | { readonly kind: "refused"; readonly reason: string | undefined }
  /** The node served reads. `wrong` lists the incorrect responses. */
  | { readonly kind: "answered"; readonly wrong: readonly string[] };

/**
 * Starts a node on a damaged directory next to a healthy node, `cases` times. The two form a quorum, so their responses
 * are the cluster's responses. Resolves with the violations.
 */
export async function testDamagedNodes(
  images: Images,
  cases: number,
  random: Random,
  results: Results,
): Promise<readonly string[]> {
  const problems: string[] = [];
  const names = await readdir(images.directories.get("n1") ?? "");
  // Skip files without data. The faster cases that open only the store cover them.
  const kinds = [...Map.groupBy(names, fileKind).keys()].filter((kind) => !["LOCK", "LOG", "LOG.old"].includes(kind));
  const all = random.shuffled(kinds.flatMap((file) => damageKinds.map((damage) => ({ file, damage }))));
  for (const [index, { file: kind, damage: way }] of all.slice(0, cases).entries()) {
    const directory = await copyDataDirectory(images, "n1", `case-${index}-n1`);
    const files = (await readdir(directory)).filter((name) => fileKind(name) === kind);
    const file = random.pick(files);
    const damage = await damageFile(way, join(directory, file), random);
    const behaviour = await runOnDamagedDirectory(images, directory, `case-${index}-n2`);
    const outcome =
      behaviour.kind === "refused" ? `refused as ${behaviour.reason ?? "WRONG: no reason"}` : "answered right";
    const isRight = behaviour.kind === "refused" ? behaviour.reason !== undefined : behaviour.wrong.length === 0;
    results.record(`${kind}, ${way}`, isRight ? outcome : "WRONG");
    if (!isRight) problems.push(`${file}, ${JSON.stringify(damage)}: ${JSON.stringify(behaviour)}`);
    await rm(directory, { recursive: true });
  }
  return problems;
}

/** Runs a node on a directory next to a healthy n2, and reads every key through it. */
async function runOnDamagedDirectory(images: Images, directory: string, label: string): Promise<NodeBehaviour> {
  const peerDirectory = await copyDataDirectory(images, "n2", label);
  const [peer, node] = [images.start("n2", peerDirectory), images.start("n1", directory)];
  try {
    await withTimeout("the sound node to be ready", hangMs, peer.ready);
    return await Promise.race([waitForStoreRejection(node), readAllKeys(images, node)]);
  } finally {
    await Promise.all([node.kill(), peer.kill()]);
    await rm(peerDirectory, { recursive: true });
  }
}

async function readAllKeys(images: Images, node: NodeProcess): Promise<NodeBehaviour> {
  // If the node exits before it is ready or during the reads, its exit determines the result.
  const never = new Promise<never>(() => undefined);
  const info: ReadyInfo = await node.ready.catch(() => never);
  const wrong: string[] = [];
  const client = connectRawNode(info.grpcUrl);
  try {
    await mapConcurrently(images.acknowledged, READERS, async ([key, value]) => {
      const read = async (): Promise<void> => {
        if (!node.running()) return;
        const response = await client.call(services.KV.Get, { key });
        if (response.kind !== "answered") throw new Error(JSON.stringify(response));
        const found = response.response.value?.toString();
        if (found !== value) wrong.push(`${key} is ${found?.slice(0, 20)}, not ${value.slice(0, 20)}`);
      };
      await eventually(read).catch((error: unknown) => wrong.push(`${key} was not answered: ${String(error)}`));
    });
  } finally {
    client.close();
  }
  return node.running() || wrong.length > 0 ? { kind: "answered", wrong } : await never;
}

/**
 * Waits until the node rejects its store: it either exits, or sets the store aside and waits for a majority to replace
 * it. The reason is the store's error code or a peer's evidence.
 */
async function waitForStoreRejection(node: NodeProcess): Promise<NodeBehaviour> {
  const hasRejectedStore = () => !node.running() || node.logs().some((line) => line.includes("the store is damaged"));
  await eventually("the damaged node to answer or to refuse", hasRejectedStore);
  const [reason] = /\b(CORRUPT|INCOMPLETE|FOREIGN|UNSUPPORTED|saw batch)\b/.exec(node.logs().join("\n")) ?? [];
  return { kind: "refused", reason };
}
