import { onTestFinished } from "vitest";
import type { Message } from "../api/frame.ts";
import type { SnapshotPart, SnapshotQuery } from "../api/listing.ts";
import { withPrefix } from "../encoding/keys.ts";
import { decodeText, encodeText } from "../encoding/text.ts";
import type { TestClusterOptions, TestNode } from "../test-support/cluster.test-support.ts";
import { wrapConnections } from "../test-support/latency.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

/** A message on the link `way`, such as "ab" from a to b. */
export interface Sent {
  readonly way: string;
  readonly body: Message["body"];
}

/** The network of a test, which it may change at any time. */
export interface Script {
  oneWayMs: (way: string) => number;
  drops: (sent: Sent) => boolean;
  holds: (sent: Sent) => boolean;
  /** Sends the held messages that match. */
  readonly release: (matches?: (sent: Sent) => boolean) => void;
  readonly sent: Sent[];
}

export type Query = Partial<SnapshotQuery>;

export interface Lists extends VirtualCluster {
  readonly script: Script;
  readonly a: TestNode;
  readonly b: TestNode;
  readonly c: TestNode;
  /** Requests one part of the keys with the prefix `k/`. */
  readonly part: (node: TestNode, query?: Query, after?: SnapshotPart) => Promise<SnapshotPart>;
  /** Reads all parts, or those after `first`. Resolves with `key=value` for each entry, without the prefix. */
  readonly list: (node: TestNode, query?: Query, first?: SnapshotPart) => Promise<string[]>;
  /** Writes keys from `k/0000` on, and resolves with their names. */
  readonly fill: (count: number, value: string) => Promise<string[]>;
  /** Moves 1 between two keys in a transaction. */
  readonly transfer: (node: TestNode, from: string, to: string) => Promise<void>;
}

/** Continues a list that has been waiting, which goes to its comparison without trying a single scan. */
export const compared: Query = { before: { next: "", mark: "0" } };

export const isAcceptOf = ({ body }: Sent, key?: string): boolean =>
  body.kind === "acceptAll" || body.kind === "acceptIf" || (body.kind === "accept" && (key ?? body.key) === body.key);

export function textsOf({ entries }: Pick<SnapshotPart, "entries">): string[] {
  return entries.map(({ key, current }) => `${key.slice(2)}=${decodeText(current.payload)}`);
}

export function totalOf(texts: readonly string[]): number {
  return texts.reduce((sum, text) => sum + Number(text.split("=")[1]), 0);
}

/** Starts a cluster in virtual time whose nodes are named by these letters, and whose messages a script controls. */
export async function startLists(names = "abc", options: Omit<TestClusterOptions, "clock"> = {}): Promise<Lists> {
  const { script, transport } = createScript();
  // A conditional accept would reach the proposer's own store last.
  const limits = { conditionalAcceptsAboveMs: Number.POSITIVE_INFINITY, ...options.limits };
  const cluster = await startVirtualCluster(names.split(""), 1, { transport, ...options, limits });
  onTestFinished(() => cluster.close());
  const [a, b, c] = cluster.nodes as [TestNode, TestNode, TestNode];
  const part: Lists["part"] = (node, query, after) => {
    const before = after && { next: after.next ?? "", mark: after.mark ?? "" };
    const defaults = { ...withPrefix("k/"), entriesMax: 100, bytesMax: 1e6, before };
    return node.replica.snapshot({ ...defaults, ...query, ...(before && { before }) }, cluster.now() + 5_000);
  };
  const list: Lists["list"] = async (node, query, first) => {
    let last = first ?? (await part(node, query));
    const texts = textsOf(last);
    while (last.mark !== undefined) texts.push(...textsOf((last = await part(node, query, last))));
    return texts;
  };
  const fill: Lists["fill"] = async (count, value) => {
    const keys = Array.from({ length: count }, (_, index) => `k/${String(index).padStart(4, "0")}`);
    await Promise.all(keys.map((key) => cluster.put(a, key, value)));
    await cluster.pause(20);
    return keys;
  };
  const transfer: Lists["transfer"] = ({ replica }, from, to) =>
    replica.transact(
      [from, to],
      (contents) => {
        const amountOf = (key: string) => Number(decodeText(contents.get(key)?.payload ?? new Uint8Array()));
        const write = (key: string, by: number) => [key, encodeText(String(amountOf(key) + by))] as const;
        return { writes: new Map([write(from, -1), write(to, 1)]), output: undefined };
      },
      cluster.now() + 5_000,
    );
  return { ...cluster, script, a, b, c, part, list, fill, transfer };
}

function createScript(): {
  script: Script;
  transport: NonNullable<TestClusterOptions["transport"]>;
} {
  let held: (Sent & { readonly send: () => void })[] = [];
  const script: Script = {
    oneWayMs: () => 1,
    drops: () => false,
    holds: () => false,
    release(matches = () => true) {
      for (const { send } of held.filter(matches)) send();
      held = held.filter((sent) => !matches(sent));
    },
    sent: [],
  };
  const transport: TestClusterOptions["transport"] = (inner, clock) =>
    wrapConnections(inner, (connection, peer) => (frame) => {
      const way = frame.from.node + peer;
      const send = (messages: readonly Message[]) =>
        void clock.after(script.oneWayMs(way), () => connection.send({ ...frame, messages }));
      const passing = frame.messages.filter((message) => {
        const sent = { way, body: message.body };
        script.sent.push(sent);
        if (script.drops(sent)) return false;
        return !script.holds(sent) || !held.push({ ...sent, send: () => send([message]) });
      });
      if (passing.length > 0) send(passing);
    });
  return { script, transport };
}
