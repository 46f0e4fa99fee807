import type { EmbeddedNode } from "@quorate/node";
import { beforeAll } from "vitest";
import { declareCoverageTests } from "./coverage.ts";
import { useNodes } from "./nodes.ts";
import { declareConformanceTests } from "./suite.ts";

const { start } = useNodes();
let node: EmbeddedNode;

beforeAll(async () => {
  node = await start("n1");
});

// Runs a fifth of the cases for each interface. cluster.io.test.ts runs them all.
declareConformanceTests(() => ({ node, observer: node }), 5);
declareCoverageTests();
