import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type OpenNode, open } from "@quorate/node";
import { beforeAll } from "vitest";
import { declareCoverageTests } from "./coverage.ts";
import { counter, valueBytesMax } from "./model.ts";
import { declareConformanceTests } from "./suite.ts";

let node: OpenNode;

beforeAll(async () => {
  const dir = mkdtempSync(join(tmpdir(), "quorate-conformance-"));
  const anyPort = "http://127.0.0.1:0";
  const options = { name: "n1", listen: anyPort, http: anyPort, machines: [counter], valueBytesMax, timeoutMs: 60_000 };
  node = await open({ ...options, dir: join(dir, "n1"), log: () => {} });
  return async () => {
    await node.close();
    rmSync(dir, { recursive: true });
  };
});

// Runs a fifth of the cases for each interface. cluster.io.test.ts runs them all.
declareConformanceTests(() => ({ node, observer: node }), 5);
declareCoverageTests();
