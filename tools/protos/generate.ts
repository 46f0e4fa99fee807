import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import { root } from "../workspace.ts";
import { descriptorsModule } from "./descriptors.ts";

// Writes the proto files as one constant, so that nothing has to be read and parsed when the package is imported. Part
// of the script `generate` of protos, which says where to; with --check only compares, because a message that is missing
// there could not be sent.

/** The part of protobufjs that is needed here. It is what the loader of gRPC stands on. */
interface Protobuf {
  readonly Root: new () => {
    resolvePath: (origin: string, target: string) => string;
    loadSync(files: readonly string[], options: object): { resolveAll(): { toJSON(): object } };
  };
}

const folder = join(root, "protos");
const loader = createRequire(join(folder, "package.json")).resolve("@grpc/proto-loader");
const { Root } = createRequire(loader)("protobufjs") as Protobuf;

const own = ["auth", "cluster", "kv", "lease", "lock", "machine", "maintenance", "peer", "session", "watch"].map(
  (name) => `quorate/v1/${name}.proto`,
);
const files = [...own, "google/rpc/error_details.proto", "google/rpc/status.proto"];

const loaded = new Root();
// What protobuf itself defines comes with the library.
loaded.resolvePath = (_origin, target) => (target.startsWith("google/protobuf/") ? target : join(folder, target));
const schema = loaded.loadSync(files, { keepCase: false }).resolveAll().toJSON();

// A field or a method to a line.
const pretty = JSON.stringify(schema, null, 2).replaceAll(/\{[^{}]+\}/g, (leaf) => leaf.replaceAll(/\s+/g, " "));

const text = `// Original files: ${files.join(", ")}

import type { Namespace } from "../schema.ts";

export const schema: Namespace = ${pretty};
`;
const modules = { "schema.ts": text, "descriptors.ts": descriptorsModule([...files, "grpc/health/v1/health.proto"]) };
const [, , target = join(folder, "src/gen")] = process.argv;
if (target !== "--check") {
  for (const [name, content] of Object.entries(modules)) writeFileSync(resolve(target, name), content);
} else if (
  Object.entries(modules).some(([name, content]) => readFileSync(join(folder, "src/gen", name), "utf8") !== content)
) {
  console.error(
    "protos/src/gen is older than the proto files: npm run -s pnpm -- --filter @quorate/protos run generate",
  );
  process.exitCode = 1;
}
