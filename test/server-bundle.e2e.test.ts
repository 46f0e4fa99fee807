import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type Cluster, type NodeProcess, resolveCliScript } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withEmptyCluster } from "./cluster/support/cluster-fixture.ts";

// Behaviour that depends on the identity or the path of a module, which bundling changes.

const bundle = join(dirname(resolveCliScript()), "cli/server.cjs");

function frameIn(name: string): string {
  const lines = readFileSync(bundle, "utf8").split("\n");
  const index = lines.findIndex((line) => line.includes(`function ${name}(`));
  expect(index, name).toBeGreaterThan(0);
  return `${name} (${bundle}:${index + 1}:1)`;
}

/** Starts a node, and raises an uncaught error with this stack in it. */
async function throwInNode(cluster: Cluster, ...frames: readonly string[]): Promise<NodeProcess> {
  const stack = JSON.stringify(["Error", ...frames].join("\n    at "));
  const preload = `process.on("SIGWINCH", () => { throw Object.assign(new Error(), { stack: ${stack} }); });`;
  const env = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(preload)}` };
  const node = cluster.spawn("n1", ["--form"], { env });
  await node.ready;
  process.kill(node.pid as number, "SIGWINCH");
  return node;
}

it("the bundled server shuts down gracefully on SIGTERM", () =>
  withEmptyCluster({ flags: [] }, async (cluster) => {
    const node = await cluster.start("n1", ["--form"]);
    expect(await node.stop()).toMatchObject({ code: 0 });
    expect(node.logs().at(-1)).toContain("stopped");
  }));

it("the bundled server survives an uncaught error in request handling (R28)", () =>
  withEmptyCluster({ flags: [] }, async (cluster) => {
    const node = await throwInNode(cluster, frameIn("createHttpServer"));
    await eventually(() => expect(node.logs().join("\n")).toContain("the node keeps running"));
    expect(await node.stop()).toMatchObject({ code: 0 });
  }));

it("the bundled server exits after an uncaught error with consensus code on the stack (R18)", () =>
  withEmptyCluster({ flags: [] }, async (cluster) => {
    const library = "send (/app/node_modules/@grpc/grpc-js/build/src/server-call.js:1:1)";
    const node = await throwInNode(cluster, library, frameIn("openReplica"));
    await eventually(() => expect(node.logs().join("\n")).toContain("the node is exiting"));
    expect(await node.exited).toMatchObject({ code: 1 });
  }));
