import { beforeAll } from "vitest";
import { useNodes } from "./nodes.ts";
import { type Cluster, declareConformanceTests } from "./suite.ts";

// Every case on every interface, against three nodes with TLS.
// Requests go to one node, and another one prepares and checks the state.

const { enableTls, start } = useNodes();
let cluster: Cluster;

beforeAll(async () => {
  const ca = await enableTls("n1", "n2", "n3");
  const joining = { join: [(await start("n1")).url] };
  cluster = { node: await start("n2", joining), observer: await start("n3", joining), ca };
});

declareConformanceTests(() => cluster);
