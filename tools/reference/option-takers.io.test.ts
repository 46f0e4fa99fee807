import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { root } from "../workspace.ts";
import { entryPoints } from "./entry-points.ts";

const report = readFileSync(join(root, "api/options.md"), "utf8");
const takers = [...report.matchAll(/^- `(\S+)` `(\S+)` (\d+)$/gm)].map(
  ([, specifier = "", path = "", position]) => [specifier, path, Number(position)] as const,
);

/** By the path of a function, the arguments before its options, where strings will not do. */
const leading = new Map<string, readonly unknown[]>();
/** By path, the results of the calls on the way to a function. */
const results = new Map<string, unknown>();
const folder = mkdtempSync(join(tmpdir(), "quorate-options-"));

async function resolve(specifier: string, path: string): Promise<(...args: readonly unknown[]) => unknown> {
  const [file = ""] = [...entryPoints()].find(([, name]) => name === specifier) ?? [];
  let [owner, found, walked]: [unknown, unknown, string] = [undefined, await import(file), ""];
  for (const step of path.split(".")) {
    walked += walked === "" ? step : `.${step}`;
    [owner, found] = [found, Reflect.get(Object(found), step.replace("()", ""))];
    if (!step.endsWith("()")) continue;
    const args = leading.get(walked) ?? ["a", "a"];
    if (!results.has(walked)) results.set(walked, await Reflect.apply(found as () => unknown, owner, args));
    found = results.get(walked);
  }
  return (...args) => Reflect.apply(found as () => unknown, owner, args);
}

beforeAll(async () => {
  const call = async (specifier: string, path: string, ...args: readonly unknown[]): Promise<unknown> =>
    (await resolve(`@quorate/${specifier}`, path))(...args);
  const transitions = { t: { apply: () => ({ state: 0 }) } };
  const machine = await call("machine", "defineMachine", { name: "a", initial: 0, transitions });
  const node = await call("node", "open", { dir: folder, listen: "http://127.0.0.1:0", machines: [machine] });
  results.set("open()", node).set("connect()", node);
  const [act, url] = [() => true, Reflect.get(Object(node), "url")];
  const ofClient = {
    addMember: ["a", url],
    replaceMember: ["a", "b", url],
    reconfigure: [[{ name: "a", peerUrl: url }]],
    "autopilot.set": [{}],
    "machine().waitFor": [act],
    putState: [{}],
    transaction: [act],
    update: ["a", act],
    "work()": ["a", { a: act }],
  };
  for (const [path, args] of Object.entries(ofClient)) leading.set(`connect().${path}`, args);
  for (const name of ["openLog", "writeOnce"]) leading.set(`${name}()`, [node, "a"]);
  for (const name of ["openRing", "openRingRepair"]) leading.set(`${name}()`, [node, "a", 8]);
  leading.set("logMachine()", [node, machine, "a"]).set("testCluster()", [{ machines: [], nodes: 1 }]);
  leading.set("fromXState", [{ root: {}, implementations: {} }]);
  const store = await call("replica/memory", "createMemoryStore", await call("replica/memory", "createMemoryDisk"));
  const served = await call("transport-grpc", "serveReplica", { node: "a", address: "http://127.0.0.1:0", store });
  results.set("serveReplica()", served).set("openReplica()", Reflect.get(Object(served), "replica"));
});

afterAll(async () => {
  for (const path of ["testCluster()", "serveReplica()", "open()"])
    await Reflect.get(Object(results.get(path)), "close")?.();
  rmSync(folder, { recursive: true });
});

it("the report has the functions of the client, of what it returns, and of the other packages", () => {
  const paths = takers.map(([, path]) => path);
  expect(paths).toEqual(expect.arrayContaining(["connect", "connect().leases.revoke", "open().close", "openReplica"]));
});

it.each(takers)("R28: %s %s rejects an unknown option", async (specifier, path, position) => {
  const call = await resolve(specifier, path);
  const args = leading.get(path) ?? Array.from({ length: position }, () => "a");
  const outcome = Promise.try(call, ...args, { noSuchOption: 1 }).then(
    (result) =>
      // An iterator checks its options when it is first read, and a followed map reports them through `ready`.
      Reflect.get(Object(result), "ready") ?? Reflect.get(Object(result), Symbol.asyncIterator)?.call(result).next(),
  );
  await expect(outcome).rejects.toThrow(/unknown option (limits\.)?noSuchOption/);
});
