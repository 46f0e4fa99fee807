import { stringify } from "yaml";
import { gatewayObjects } from "./kubernetes/gateway.ts";
import { objects } from "./kubernetes/objects.ts";
import { encrypted } from "./kubernetes/tls.ts";
import { buildRuleFile } from "./monitoring/alerts.ts";
import { buildDashboard } from "./monitoring/dashboard.ts";

const head = "# Generated from deploy/src: pnpm --filter @quorate/deploy run generate\n";

function toYaml(documents: readonly object[]): string {
  // The JSON round trip drops undefined fields and shared references, which YAML would write as anchors.
  const texts = documents.map((document) => stringify(JSON.parse(JSON.stringify(document)), { lineWidth: 0 }));
  return head + texts.join("---\n");
}

function renderManifests(models: readonly { validate(): void }[]): string {
  for (const model of models) model.validate();
  return toYaml(models);
}

/** The content of each generated file, by its path relative to `deploy/`. */
export const files: ReadonlyMap<string, string> = new Map([
  ["kubernetes/quorate.yaml", renderManifests(objects)],
  ["kubernetes/gateway/quorate-etcd.yaml", renderManifests(gatewayObjects)],
  ["kubernetes/tls/encrypted.yaml", toYaml([encrypted])],
  ["monitoring/alerts.yaml", toYaml([buildRuleFile()])],
  ["monitoring/dashboard.json", `${JSON.stringify(buildDashboard(), null, 2)}\n`],
]);
