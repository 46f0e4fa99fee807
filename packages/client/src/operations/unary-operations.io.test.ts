// @isolated: runs other test files again with a different fake node
import { FakeNode } from "../fake-node.test-support.ts";

// Runs these suites again against nodes without sessions, so that every operation is a unary call.
FakeNode.hasSessions = false;

await import("../kv.io.test.ts");
await import("../machines.io.test.ts");
await import("./outcome.io.test.ts");
