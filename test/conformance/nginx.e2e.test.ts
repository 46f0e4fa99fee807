import { defineMachine, reject } from "@quorate/machine";
import type { EmbeddedNode } from "@quorate/node";
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from "vitest";
import { type Proxy, startShippedNginx } from "../cluster/proxy-servers.ts";
import { requireProgram } from "../support/programs.ts";
import { grpcDriver } from "./drivers/grpc.ts";
import { counter } from "./model.ts";
import { useNodes } from "./nodes.ts";
import { declareConformanceTests } from "./suite.ts";

// Every case on every network interface, through deploy/nginx/quorate.conf to three nodes with TLS.

const verbose = defineMachine({
  name: "verbose",
  initial: 0,
  transitions: { refuse: { apply: () => reject("REFUSED", "~".repeat(1_000), "鍵".repeat(900)) } },
});

const { folder, enableTls, start } = useNodes();
let nodes: readonly [EmbeddedNode, EmbeddedNode, EmbeddedNode];
let ca: string;
let proxy: Proxy | undefined;

beforeAll(async () => {
  ca = await enableTls("n1", "n2", "n3", "proxy");
  const machines = [counter, verbose];
  const first = await start("n1", { machines });
  const joining = { machines, join: [first.url] };
  nodes = [first, await start("n2", joining), await start("n3", joining)];
});

beforeEach(async (context) => {
  const upstreams = nodes.map(({ url, httpUrl = "" }) => ({ grpcUrl: url, httpUrl }));
  proxy ??= await startShippedNginx({ program: requireProgram(context, "nginx"), folder }, upstreams);
});

afterAll(() => proxy?.stop());

it("an error whose trailers exceed nginx's default buffer keeps its reason and outcome", async () => {
  const connection = grpcDriver.connect({ url: proxy!.url, httpUrl: "", ca }, nodes[0]);
  onTestFinished(() => grpcDriver.close(connection));
  const call = grpcDriver.prepare({ kind: "execute", machine: verbose.name, id: "a", transition: "refuse" });
  const result = typeof call === "string" ? call : await call.send(connection);
  expect(result).toEqual({ reason: "REJECTED_BY_TRANSITION", outcome: "not-applied" });
});

declareConformanceTests(() => ({ node: nodes[0], observer: nodes[2], ca, proxyUrl: proxy?.url }));
