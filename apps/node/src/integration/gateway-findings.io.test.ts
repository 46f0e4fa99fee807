import { expect, it } from "vitest";
import { diagnoseGateways } from "../diagnostics/gateway-findings.ts";
import { encodeGatewayReport } from "../diagnostics/gateway-report.ts";
import { createTestNodes } from "../embedded/cluster.test-support.ts";

it("finds the failing and the stopped gateways of every namespace, and skips other keys", async () => {
  const node = await createTestNodes().start("n1", { allowEtcdKeys: true });
  expect(await diagnoseGateways(node, {})).toEqual([]);
  const { clusterId } = await node.members();
  const problems = [{ urgency: "must", found: "x".repeat(20_000), todo: "y" }] as const;
  await node.put(`etcd/a-b/members/${clusterId}/1`, encodeGatewayReport({ name: "g1", wallMs: Date.now(), problems }));
  await node.put(`etcd/a/members/${clusterId}/2`, encodeGatewayReport({ name: "g2", wallMs: 0, problems }));
  await node.put("etcd/a/members/other-cluster/3", encodeGatewayReport({ name: "g3", wallMs: 0, problems }));
  for (const key of ["etcd/0", "etcd/a/é", `etcd/a/members/${clusterId}/4`]) await node.put(key, "zzzz{}");
  expect(await diagnoseGateways(node, {})).toMatchObject([
    { urgency: "must", found: `gateway g1 of namespace a-b: ${problems[0].found}`, todo: "y" },
    {
      urgency: "must",
      found: expect.stringMatching(/g2 .* has not reported/),
      todo: expect.stringContaining("remove 2"),
    },
  ]);
});
