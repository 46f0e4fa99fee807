import { FakeNode } from "../fake-node.test-support.ts";

// Runs these suites again against nodes without sessions, so that every operation is a unary call.
FakeNode.hasSessions = false;

await import("../kv.test.ts");
await import("../machines.test.ts");
await import("./outcome.long.test.ts");
