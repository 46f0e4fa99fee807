import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withEmptyCluster } from "./cluster/support/cluster-fixture.ts";

// Behaviour that depends on the identity or the path of a module, which bundling changes.

it("the bundled server shuts down gracefully on SIGTERM", () =>
  withEmptyCluster({ flags: [] }, async (cluster) => {
    const node = await cluster.start("n1", ["--form"]);
    expect(await node.stop()).toMatchObject({ code: 0 });
    expect(node.logs().at(-1)).toContain("stopped");
  }));

it("the bundled server exits after an uncaught error, whatever its stack trace says (R18)", () =>
  withEmptyCluster({ flags: [] }, async (cluster) => {
    const stack = JSON.stringify("Error\n    at send (/app/node_modules/@grpc/grpc-js/build/src/server-call.js:1:1)");
    const preload = `process.on("SIGWINCH", () => { throw Object.assign(new Error(), { stack: ${stack} }); });`;
    const env = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(preload)}` };
    const node = cluster.spawn("n1", ["--form"], { env });
    await node.ready;
    process.kill(node.pid as number, "SIGWINCH");
    await eventually(() => expect(node.logs().join("\n")).toContain("the node is exiting"));
    expect(await node.exited).toMatchObject({ code: 1 });
  }));
