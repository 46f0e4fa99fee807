import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer, type Server } from "node:net";
import { join } from "node:path";
import { resolveCliScript, resolveGatewayScript, runCommand } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Example, parseExamples, runExample } from "../../tools/checks/examples.ts";
import { compile, compileAgainstCurrent, type ExtendedTypes, listRemovedMembers } from "./support/interfaces.ts";
import { createProject, releases } from "./support/release.ts";

/**
 * The types that have been extended since each release. A value that a program receives may have more cases and fields
 * than before, such as a new error reason, and a class with private members is compatible only with itself. A program
 * that constructs such a value, or switches over all of its cases, must be updated.
 */
const extendedTypes: Readonly<Record<string, ExtendedTypes>> = {
  "0.1.0": {
    "@quorate/synod": ["Brand"],
    "@quorate/membership": ["ChangeState", "StepName", "Effect", "Refusal"],
    "@quorate/replica": ["Reason", "QuestionBody", "AnswerBody"],
    "@quorate/machine": ["AnyTransition", "defineMachine", "TransitionName"],
    "@quorate/store-level": ["StoreErrorCode"],
    "@quorate/protos": [
      "WireReader",
      "WireWriter",
      "SessionOperation",
      "SessionResult",
      "PeerMessage__Output",
      "SessionRequest__Output",
      "SessionResponse__Output",
    ],
    "@quorate/simulator": ["Core", "Playback", "Stage", "Situation", "Command"],
  },
  "0.2.0": {
    "@quorate/synod": ["Brand"],
    "@quorate/membership": ["newestLevel"],
    "@quorate/replica": ["Settling", "QuestionBody", "AnswerBody", "Marks"],
    "@quorate/transport-grpc": ["PeerCredentials"],
    // `defineMachine` maps the types of its transitions, which the compiler cannot compare in general, and `TransitionName`
    // omits internal transitions. packages/machine/src/checks.test.ts compiles the uses that must keep working.
    // A transition may delete its instance without returning a state. `StateOf` is unchanged, but is a conditional type.
    "@quorate/machine": ["defineMachine", "TransitionName", "AnyTransition", "StateOf"],
    // Unchanged, but the compiler cannot compare two copies of a conditional type.
    "@quorate/client": ["ExecuteArguments"],
    // A transaction gained the step `expiringPut`, and the peer protocol gained the message `relay`.
    "@quorate/protos": [
      "WireReader",
      "WireWriter",
      "TxnStep",
      "TxnOperation",
      "TxnOperation__Output",
      // A session gained the operations `txn_once`, `write` and those of effect workers.
      "SessionOperation",
      "SessionAnswer",
      "SessionResponse__Output",
      "SessionRequest__Output",
      "PeerMessage__Output",
    ],
    // The explorer's `Core` and model states use types of the internal entry point `@quorate/replica/steps`, such as `Marks`.
    "@quorate/simulator": ["Core", "Playback", "Stage", "Situation", "Command"],
  },
  "0.3.0": {
    "@quorate/synod": ["Brand"],
    // Autopilot reports full disks and standbys that are never promoted. `Voters` and `Deciders` are unchanged brands.
    "@quorate/membership": ["newestLevel", "AutopilotReason", "Obstacle", "Voters", "Deciders"],
    // Unchanged or extended by optional fields, but the compiler cannot compare two copies of a conditional type.
    "@quorate/client": ["ExecuteArguments"],
    // A transition may return recurring alarms.
    "@quorate/machine": ["AnyTransition", "StateOf", "message", "defineMachine"],
    // Programs get their contexts from `createServices` and do not construct them. Waiting added error reasons.
    "@quorate/services": ["ErrorReason", "FailureLog", "Services", "Caller", "TxnContext"],
    // The peer protocol gained the messages for transactions.
    "@quorate/replica": ["Marks", "QuestionBody", "AnswerBody"],
    "@quorate/simulator": ["Core", "Situation", "Simulation", "VirtualTime", "Network", "Owner", "Command"],
    // A session gained the operations of effect workers.
    "@quorate/protos": [
      "WireReader",
      "WireWriter",
      "PeerMessage__Output",
      "SessionOperation",
      "SessionAnswer",
      "SessionRequest__Output",
      "SessionResponse__Output",
    ],
  },
  // Unchanged, but the compiler cannot compare two copies of a brand, a conditional type or a class with private members.
  "0.4.0": {
    "@quorate/synod": ["Brand"],
    "@quorate/membership": ["newestLevel", "Voters", "Deciders"],
    "@quorate/client": ["ExecuteArguments"],
    "@quorate/machine": ["AnyTransition", "StateOf", "message", "defineMachine"],
    "@quorate/services": ["FailureLog", "Services", "Caller", "TxnContext"],
    // The peer protocol gained the message `ticket`, and the simulator gained situations for it.
    "@quorate/replica": ["RequestBody"],
    "@quorate/simulator": ["Simulation", "VirtualTime", "Network", "Owner", "Situation"],
    "@quorate/protos": ["WireReader", "WireWriter", "PeerMessage__Output"],
  },
  "0.5.0": {
    "@quorate/synod": ["Brand"],
    "@quorate/membership": ["newestLevel", "Voters", "Deciders"],
    "@quorate/client": ["ExecuteArguments"],
    "@quorate/machine": ["AnyTransition", "StateOf", "message", "defineMachine"],
    "@quorate/services": ["FailureLog", "Services", "Caller", "TxnContext"],
    // The peer protocol gained the message `acceptIf`.
    "@quorate/replica": ["RequestBody"],
    // The simulator gained situations for the memory limit of watches, and for conditional accepts.
    "@quorate/simulator": ["Simulation", "VirtualTime", "Network", "Owner", "Situation"],
    "@quorate/protos": ["WireReader", "WireWriter", "PeerMessage__Output"],
  },
  "0.6.0": {
    "@quorate/synod": ["Brand"],
    "@quorate/membership": ["newestLevel", "Voters", "Deciders"],
    "@quorate/client": ["ExecuteArguments"],
    "@quorate/machine": ["AnyTransition", "StateOf", "message", "defineMachine"],
    "@quorate/services": ["FailureLog", "Services", "Caller", "TxnContext"],
    "@quorate/simulator": ["Simulation", "VirtualTime", "Network", "Owner", "Situation"],
    "@quorate/protos": ["WireReader", "WireWriter"],
  },
};

/** Release 0.4.0 added required members to interfaces of these releases, and its callers rely on them. Do not add to this list. */
const releasesWithGrownInterfaces = ["0.1.0", "0.2.0", "0.3.0"];

/**
 * Members that releases 0.4.0 to 0.6.0 removed: the bookkeeping of schedulers, which only the services themselves can call
 * correctly, and three fields of the model checker's states (pending decisions, transaction state and the configuration
 * history). Do not add to this list; keep a deprecated member instead.
 */
const removedInternals = [
  /^@quorate\/services: createServices\(\)\.alarms\.stored$/,
  /^@quorate\/services: createServices\(\)\.effects\.ready\.(add|remove|isWanted|queuesFor\(\)\..*|take\(\)\..*)$/,
  /^@quorate\/services: createServices\(\)\.router\.(users|busyNodes|latency|meetsLocks)$/,
  /^@quorate\/simulator\/explorer: shippedCore\..*\.(unready|marks|chain)$/,
];

/** The examples that have passed. Most are the same in several releases, and all run with the current packages. */
const passedExamples = new Set<string>();

const loopbackPort = /(?<=127\.0\.0\.1:)[1-9]\d*/g;

describe.each(releases)("code written for release %s", (release) => {
  const examples: Example[] = [];
  let droppingServer: Server;
  let [old, current] = ["", ""];

  beforeAll(async () => {
    [old, current] = [await createProject(release), await createProject()];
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
    for (const example of examples.filter(({ code }) => !passedExamples.has(code))) {
      const code = await remapPorts(example.code);
      const ended = await runExample({ ...example, code }, { cwd: current, binaries, nodeArguments: [] });
      expect(ended.code, `${example.place}\n${ended.output}`).toBe(0);
      passedExamples.add(example.code);
    }
  });

  // This precedes the next test, which rewrites the old declarations.
  it("finds every member of the objects that the release returned", () => {
    const removed = listRemovedMembers(old);
    expect(removed.filter((path) => !removedInternals.some((pattern) => pattern.test(path)))).toEqual([]);
  });

  it("can import every name that the release exported, with a compatible signature and no new required member", async () => {
    const { code, output } = await compileAgainstCurrent(
      old,
      extendedTypes[release] ?? {},
      !releasesWithGrownInterfaces.includes(release),
    );
    expect(code, output).toBe(0);
  });
});

// Plain JavaScript can also use the members that the declarations omit.
it.for(releases.filter((release) => release >= "0.3.0"))(
  "createServices returns every property that it had in release %s",
  async (release, { onTestFinished }) => {
    const program = `
      import { createServices } from "@quorate/services";
      import { systemClock as clock, systemRandom as random } from "@quorate/transport-grpc";
      process.stdout.write(Object.keys(createServices({ name: "n1", clock, random, log: console })).join());`;
    const listProperties = async (cwd: string): Promise<string[]> => {
      onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
      const { code, stdout, stderr } = await runCommand(process.execPath, ["--input-type=module", "--eval", program], {
        cwd,
      });
      expect(code, stderr).toBe(0);
      return stdout.split(",");
    };
    const [old, current] = [
      await listProperties(await createProject(release)),
      await listProperties(await createProject()),
    ];
    expect(old.filter((name) => !current.includes(name))).toEqual([]);
  },
);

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
