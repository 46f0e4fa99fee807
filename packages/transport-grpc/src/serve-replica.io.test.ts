import { hangMs } from "@quorate/harness/wait";
import { addMember, defaultReplicaLimits, removeMember, type AcceptorStore, type Change } from "@quorate/replica";
import { createMemoryDisk, createMemoryStore } from "@quorate/replica/memory";
import { afterEach, expect, it } from "vitest";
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
