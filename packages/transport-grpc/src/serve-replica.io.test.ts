import { freePort } from "@quorate/harness/ports";
import { eventually, hangMs } from "@quorate/harness/wait";
import { addMember, defaultReplicaLimits, removeMember, type AcceptorStore, type Change } from "@quorate/replica";
import { createMemoryDisk, createMemoryStore } from "@quorate/replica/memory";
import { afterEach, expect, it, onTestFinished, vi } from "vitest";
import { type ServeReplicaOptions, type ServedReplica, serveReplica } from "./serve-replica.ts";
import { deadlineIn } from "./system.ts";

const running: ServedReplica[] = [];
const deadline = (): number => deadlineIn(hangMs);
const blankStore = (): AcceptorStore => createMemoryStore(createMemoryDisk());

afterEach(() => Promise.all(running.splice(0).map((served) => served.close())));

async function start(node: string, options: Partial<ServeReplicaOptions> = {}): Promise<ServedReplica> {
  const change = { ...defaultReplicaLimits.change, probeMs: hangMs, reachMs: hangMs };
  const limits = { change, settleMs: hangMs, ...options.limits };
  const served = await serveReplica({ node, address: "http://127.0.0.1:0", store: blankStore(), ...options, limits });
  running.push(served);
  return served;
}

function write(payload: Uint8Array): Change<undefined> {
  return () => ({ kind: "write", payload, output: undefined });
}

function memberNamesOf({ replica }: ServedReplica): readonly string[] {
  const { configuration } = replica.status();
  return configuration?.kind === "stable" ? configuration.members.map(({ node }) => node).toSorted() : [];
}

it("a served replica copies a value larger than the default frame size to a new member", async () => {
  const limits = { payloadBytesMax: 5 * 2 ** 20, frameBytesMax: 10 * 2 ** 20 };
  const [a, b] = [await start("a", { limits }), await start("b", { limits })];
  await a.replica.form();
  await a.replica.change("key", write(new Uint8Array(limits.payloadBytesMax)), deadline());
  await addMember(a.replica, b, deadline());
  await removeMember(a.replica, "a", deadline());
  await a.close();
  expect((await b.replica.read("key", deadline()))?.payload.length).toBe(limits.payloadBytesMax);
  expect(memberNamesOf(b)).toEqual(["b"]);
});

it("a served replica rejects invalid member additions and removals with the matching reason", async () => {
  const a = await start("a");
  const rejectionWith = (reason: string): object => ({ reason, outcome: "not-applied" });
  await expect(removeMember(a.replica, "a", deadline())).rejects.toMatchObject(rejectionWith("NOT_READY"));
  await a.replica.form();
  for (const member of [a, { ...a, node: "b" }, { ...a, address: "http://127.0.0.1:1" }]) {
    await expect(addMember(a.replica, member, deadline())).rejects.toMatchObject(rejectionWith("MEMBER_EXISTS"));
  }
  await expect(removeMember(a.replica, "b", deadline())).rejects.toMatchObject(rejectionWith("MEMBER_NOT_FOUND"));
  await expect(removeMember(a.replica, "a", deadline())).rejects.toMatchObject(rejectionWith("LAST_MEMBER"));
});

it("concurrent member additions keep every member whose addition succeeded", async () => {
  const [a, b, c] = [await start("a"), await start("b"), await start("c")];
  await a.replica.form();
  const results = await Promise.allSettled([b, c].map((member) => addMember(a.replica, member, deadline())));
  const added = ["b", "c"].filter((_, index) => results[index]?.status === "fulfilled");
  expect(added).not.toEqual([]);
  expect(memberNamesOf(a)).toEqual(["a", ...added]);
});

it("serveReplica rejects the store of another member, and leaves it usable", async () => {
  const disk = createMemoryDisk();
  const b = await start("b", { store: createMemoryStore(disk) });
  await b.replica.form();
  await b.close();
  await expect(start("z", { store: createMemoryStore(disk) })).rejects.toMatchObject({
    reason: "STORE_MISMATCH",
    message: expect.stringContaining("belongs to member b, not z"),
  });
  expect(memberNamesOf(await start("b", { store: createMemoryStore(disk), address: b.address }))).toEqual(["b"]);
});

it("serveReplica rejects a copy of the store of a running member", async () => {
  const disk = createMemoryDisk();
  const a = await start("a", { store: createMemoryStore(disk) });
  await a.replica.form();
  const copy = createMemoryStore(disk.clone());
  await expect(start("a", { store: copy })).rejects.toThrow(`already running at ${a.address}`);
  await a.replica.change("key", write(new Uint8Array(1)), deadline());
});

it("members that restart at new addresses are warned, and recover as the warning says", async () => {
  using warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const disks = { a: createMemoryDisk(), b: createMemoryDisk() };
  const restart = (name: "a" | "b") => start(name, { store: createMemoryStore(disks[name]) });
  const before = [await restart("a"), await restart("b")] as const;
  await before[0].replica.form();
  await addMember(before[0].replica, before[1], deadline());
  await Promise.all(before.map((served) => served.close()));
  expect(warn).not.toHaveBeenCalled();
  const [a, b] = [await restart("a"), await restart("b")];
  expect(warn.mock.calls.map(([message]) => message)).toEqual([
    expect.stringContaining(`a listens on ${a.address}, but its cluster has recorded ${before[0].address}`),
    expect.stringContaining(`b listens on ${b.address}`),
  ]);
  const target = [a, b].map(({ node, address }) => ({ node, address }));
  await a.replica.reconfigure({ target, replace: [], expectedEpoch: undefined, dryRun: false }, () => {}, deadline());
  await b.replica.change("key", write(new Uint8Array(1)), deadline());
});

it("serveReplica calls onFatal when the store fails", async () => {
  const store = blankStore();
  const errors: Error[] = [];
  const a = await start("a", { store, onFatal: (error) => errors.push(error) });
  await a.replica.form();
  store.write = () => Promise.reject(new Error("disk failure"));
  await expect(a.replica.change("key", write(new Uint8Array(1)), deadline())).rejects.toThrow();
  expect(errors.map(({ message }) => message)).toEqual([expect.stringContaining("disk failure")]);
});

it("serveReplica fails with an error that names the address if it is already in use", async () => {
  const { address } = await start("a");
  await expect(start("b", { address })).rejects.toThrow(address);
});

it.each<[Partial<ServeReplicaOptions>, string]>([
  [{ node: "" }, "node"],
  [{ address: "127.0.0.1:0" }, "127.0.0.1:0"],
  [{ address: "https://127.0.0.1:0" }, "tls"],
  [{ tls: { ca: "", cert: "", key: "" } }, "https://"],
  [{ address: "http://0.0.0.0:0", insecure: true }, "0.0.0.0"],
  [{ address: "http://192.0.2.1:0" }, "insecure"],
  [{ limits: { payloadBytesMax: 2 ** 22 } }, "frameBytesMax"],
])("serveReplica rejects the invalid options %j", async (options, fact) => {
  await expect(start("a", options)).rejects.toThrow(fact);
});

it("a member that has lost its store does not create a second cluster, and the others warn by default", async () => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const address = `http://127.0.0.1:${await freePort()}`;
  const [a, b] = [await start("a"), await start("b", { address })];
  await a.replica.form();
  await addMember(a.replica, b, deadline());
  await b.close();
  const blank = await start("b", { address });
  await expect(blank.replica.form()).rejects.toMatchObject({ reason: "STORE_MISMATCH", outcome: "not-applied" });
  await eventually(() => expect(JSON.stringify(warn.mock.calls)).toContain(`in the place of member b at ${address}`));
});
