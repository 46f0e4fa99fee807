import { globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { eventually } from "@quorate/harness/wait";
import { WireReader, services } from "@quorate/protos/contract";
import { runCommand } from "@quorate/harness";
import { type TestContext, afterAll, beforeAll, describe, expect, it } from "vitest";
import { requireProgram } from "../../../../test/support/programs.ts";
import { type NodeProcess, startNode } from "../start/process.test-support.ts";

const protos = fileURLToPath(new URL(".", import.meta.resolve("@quorate/protos/package.json")));
const folder = mkdtempSync(join(tmpdir(), "quorate-reflection-"));
let node: NodeProcess;
let target: string;

beforeAll(async () => {
  node = startNode(["--form", "--name", "n1", "--data-dir", join(folder, "n1")]);
  target = new URL((await node.ready()).grpcUrl).host;
});

afterAll(async () => {
  node.child.kill("SIGKILL");
  await node.ended();
  rmSync(folder, { recursive: true, force: true });
});

async function grpcurl(context: TestContext, ...args: string[]): Promise<string> {
  const program = requireProgram(context, "grpcurl");
  const { code, stdout, stderr } = await runCommand(program, ["-plaintext", ...args]);
  expect(code, stderr).toBe(0);
  return stdout;
}

/** The field of a FileDescriptorProto that holds comments and line numbers. */
const sourceCodeInfo = 9;

/** The files of a FileDescriptorSet by name. grpcurl has serialised them all, so equal descriptors have equal bytes. */
function readDescriptorFiles(path: string): Record<string, string[]> {
  const files: Record<string, string[]> = {};
  for (const set = new WireReader(readFileSync(path)); set.next() !== 0;) {
    const file = new WireReader(set.bytes());
    file.next();
    const fields: string[] = (files[file.text()] = []);
    for (let field = file.next(); field !== 0; field = file.next()) {
      const bytes = file.whole();
      if (field !== sourceCodeInfo) fields.push(bytes.toString("latin1"));
    }
  }
  return files;
}

describe("grpcurl, using reflection", () => {
  it("lists every service", async (context) => {
    const names = ["grpc.health.v1.Health", ...Object.keys(services).map((name) => `quorate.v1.${name}`)];
    expect((await grpcurl(context, target, "list")).trim().split("\n")).toEqual(names.toSorted());
  });

  it("receives the same descriptors that it compiles from the proto files", async (context) => {
    const [reflected, compiled] = [join(folder, "reflected"), join(folder, "compiled")];
    const sources = globSync("{quorate,grpc}/**/*.proto", { cwd: protos });
    await grpcurl(context, "-protoset-out", reflected, target, "describe");
    const flags = sources.flatMap((source) => ["-proto", source]);
    await grpcurl(context, "-protoset-out", compiled, "-import-path", protos, ...flags, "describe");
    expect(Object.keys(readDescriptorFiles(reflected)).toSorted()).toEqual(sources.toSorted());
    expect(readDescriptorFiles(reflected)).toEqual(readDescriptorFiles(compiled));
  });

  it("calls the health service", async (context) => {
    const call = async (method: string) =>
      JSON.parse(await grpcurl(context, target, `grpc.health.v1.Health/${method}`));
    await eventually(async () => expect(await call("Check")).toEqual({ status: "SERVING" }));
    expect(await call("List")).toMatchObject({ statuses: { "quorate.v1.KV": { status: "SERVING" } } });
  });

  it.for(["keys_only", "keysOnly"])("accepts the field name %s", async (field, context) => {
    const call = (method: string, request: object) =>
      grpcurl(context, "-d", JSON.stringify(request), target, `quorate.v1.KV/${method}`);
    await call("Put", { key: field, value: "aGk=" });
    const { entries } = JSON.parse(await call("List", { prefix: field, [field]: true }));
    expect(entries).toEqual([expect.objectContaining({ key: field })]);
    expect(entries[0]).not.toHaveProperty("value");
  });
});
