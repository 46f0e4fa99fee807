import { type MessagePort, parentPort, workerData } from "node:worker_threads";
import type { Entry } from "@quorate/client";
import { ampleMemoryBytes, collectUnusedBuffers, processMemoryBytes, shrinkWhenIdle } from "@quorate/node/memory";
import { createMembership } from "./membership.ts";
import type { NodeLog } from "./open-node.ts";
import { withPeerPort } from "./peer-port.ts";
import { runNode } from "./run-node.ts";
import type { NodeSettings } from "./settings.ts";
import { type FromNode, type NodeCalls, type ToNode, cloneError } from "./thread-protocol.ts";

// The entry point of the node's thread. See node-thread.ts.

const port = parentPort as MessagePort;
const settings = workerData as NodeSettings;
const stopping = new AbortController();
let calls: NodeCalls;

function send(message: FromNode): void {
  port.postMessage(message, []);
}

const log: NodeLog = (entry) => send({ kind: "log", entry });

/** Cloning would copy the whole buffer of which the value is a view, once in each thread. */
function sendEntry(id: number, entry: Entry): void {
  const value = new Uint8Array(entry.value);
  port.postMessage({ kind: "result", id, value: { ...entry, value } } satisfies FromNode, [value.buffer]);
}

port.on("message", (message: ToNode) => {
  if (message.kind === "stop") return stopping.abort();
  const { id, method, args } = message;
  (calls[method] as (...given: readonly unknown[]) => Promise<unknown>)(...args).then(
    (value) => (method === "get" && value ? sendEntry(id, value as Entry) : send({ kind: "result", id, value })),
    (error: unknown) => send({ kind: "result", id, error: cloneError(error) }),
  );
});

// Each of the two threads may keep half of the garbage.
if (processMemoryBytes() < ampleMemoryBytes) collectUnusedBuffers(processMemoryBytes() / 2);
shrinkWhenIdle();

await runNode(
  { settings, log, signal: stopping.signal },
  {
    onReady(node, roster, memberId) {
      calls = {
        ...node,
        ...withPeerPort(createMembership(node, roster, log), node, roster, settings),
        list: (options) => Array.fromAsync(node.list(options)),
        listKeys: (options) => Array.fromAsync(node.listKeys(options)),
      };
      send({ kind: "ready", memberId });
    },
    onRemoved: () => send({ kind: "removed" }),
  },
).then(
  () => send({ kind: "ended" }),
  (error: unknown) => send({ kind: "ended", error: cloneError(error) }),
);
