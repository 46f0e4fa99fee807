import { beforeAll } from "vitest";
import { useNodes } from "./nodes.ts";
import { type Cluster, declareConformanceTests } from "./suite.ts";

// Runs every case on every interface of a standby. Its node certificate has all permissions, and its clients must not
// inherit them.

const { enableTls, start } = useNodes();
let cluster: Cluster;

beforeAll(async () => {
  const ca = await enableTls("n1", "s1");
  const observer = await start("n1");
  cluster = { node: await start("s1", { join: [observer.url], role: "standby" }), observer, ca };
});

declareConformanceTests(() => cluster);
