import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer, type Server } from "node:net";
import { join } from "node:path";
import { resolveCliScript, resolveGatewayScript } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Example, parseExamples, runExample } from "../../tools/checks/examples.ts";
import { compile, compileAgainstCurrent, type ExtendedTypes, listRemovedMembers } from "./support/interfaces.ts";
import { createProject, previousRelease } from "./support/release.ts";

/**
 * The types that have been extended since the previous release. A value that a program receives may have more cases and
 * fields than before, such as a new error reason. The compiler also cannot compare two copies of a brand, a conditional
 * type or a class with private members.
 */
const extendedTypes: ExtendedTypes = {
  "@quorate/synod": ["Brand"],
  "@quorate/membership": ["newestLevel", "Voters", "Deciders"],
  "@quorate/client": ["ExecuteArguments"],
  // `ifPending` gained the value "queue".
  "@quorate/machine": ["AnyTransition", "StateOf", "message", "defineMachine", "Effect", "StartedEffect"],
  "@quorate/services": ["FailureLog", "Services", "Caller", "TxnContext", "InstanceWriteContext"],
  "@quorate/simulator": ["Simulation", "VirtualTime", "Network", "Owner", "Situation"],
  // An expiry gained the case `noExpiry`, and a change of users the case `restrict`.
  "@quorate/protos": [
    "WireReader",
    "WireWriter",
    "ExpiringPutRequest",
    "ExpiringPutRequest__Output",
    "WriteRequest",
    "WriteRequest__Output",
    "AuthChangeRequest",
    "AuthChangeRequest__Output",
  ],
};

const loopbackPort = /(?<=127\.0\.0\.1:)[1-9]\d*/g;

describe("code written for the previous release", () => {
  const examples: Example[] = [];
  let droppingServer: Server;
  let [old, current] = ["", ""];

  beforeAll(async () => {
    [old, current] = [await createProject(previousRelease), await createProject()];
    droppingServer = createServer((socket) => socket.destroy());
    await new Promise<void>((resolve) => droppingServer.listen(0, "127.0.0.1", resolve));
    for (const file of globSync("node_modules/@quorate/*/README.md", { cwd: old }).toSorted()) {
      examples.push(...parseExamples(readFileSync(join(old, file), "utf8"), file));
    }
  });
  afterAll(() => {
    droppingServer.close();
    for (const project of [old, current]) rmSync(project, { recursive: true, force: true });
  });

  /**
   * Replaces an example's ports with free ones, because the originals may be in use here. An example expects ports
   * below 1024 to be closed, so they map to a server that drops every connection.
   */
  async function remapPorts(code: string): Promise<string> {
    const own = new Map<string, number>();
    for (const [port] of code.matchAll(loopbackPort)) {
      if (!own.has(port))
        own.set(port, Number(port) < 1024 ? (droppingServer.address() as AddressInfo).port : await freePort());
    }
    return code.replaceAll(loopbackPort, (port) => String(own.get(port)));
  }

  it("still compiles (the examples in that release's READMEs)", async () => {
    const programs = examples.flatMap(({ language, code }, index) => {
      if (language !== "ts") return [];
      for (const project of [old, current]) writeFileSync(join(project, `example${index}.ts`), code);
      return `example${index}.ts`;
    });
    // Some examples use plain strings as ids, so they run but never compiled.
    const { output: complaints } = await compile(old, programs);
    const compiling = programs.filter((file) => !complaints.includes(`${file}(`));
    expect(compiling.length).toBeGreaterThan(programs.length / 2);
    const compiled = await compile(current, compiling);
    expect(compiled.code, compiled.output).toBe(0);
  });

  it("still runs (the examples in that release's READMEs)", async () => {
    const binaries = mkdtempSync(join(current, "binaries-"));
    for (const [name, script] of Object.entries({
      quorate: resolveCliScript(),
      "quorate-etcd": resolveGatewayScript(),
    })) {
      writeFileSync(join(binaries, name), `#!/bin/sh\nexec "${process.execPath}" "${script}" "$@"\n`, { mode: 0o755 });
    }
    for (const example of examples) {
      const code = await remapPorts(example.code);
      const ended = await runExample({ ...example, code }, { cwd: current, binaries, nodeArguments: [] });
      expect(ended.code, `${example.place}\n${ended.output}`).toBe(0);
    }
  });

  // This precedes the next test, which rewrites the old declarations.
  it("finds every member of the objects that the release returned", () => {
    expect(listRemovedMembers(old)).toEqual([]);
  });

  it("can import every name that the release exported, with a compatible signature and no new required member", async () => {
    const { code, output } = await compileAgainstCurrent(old, extendedTypes);
    expect(code, output).toBe(0);
  });
});

it("a program can pass an embedded node or a test client where the result of connect is expected", async ({
  onTestFinished,
}) => {
  const current = await createProject();
  onTestFinished(() => rmSync(current, { recursive: true, force: true }));
  const program = `
        import { connect } from "@quorate/client";
        import { open } from "@quorate/node";
        import type { SimulatedCluster, TestCluster } from "@quorate/testing";
        const serve = (client = connect({ endpoints: [] })) => client.get("key");
        await serve(await open());
        export const test = (cluster: TestCluster | SimulatedCluster) => serve(cluster.client);`;
  writeFileSync(join(current, "inferred.mts"), program);
  const { code, output } = await compile(current, ["inferred.mts"]);
  expect(code, output).toBe(0);
});
