import assert from "node:assert/strict";
import { connect, QuorateError } from "@quorate/client";
import { defineMachine } from "@quorate/machine";

// Calls every client operation, given the URLs of one member and of two nodes that wait to be added. It runs with the
// packages of an old release, and is type-checked against the current ones.

const [first = "", second = "", third = ""] = process.argv.slice(2);
const tally = defineMachine({
  name: "tally",
  initial: { value: 0 },
  transitions: { add: { apply: ({ value }) => ({ state: { value: value + 1 }, output: value + 1 }) } },
});
const toText = (bytes: Uint8Array | undefined): string => Buffer.from(bytes ?? []).toString();
const rejectedWith = (reason: string) => (error: unknown) =>
  error instanceof QuorateError && error.reason === reason && error.outcome === "not-applied";

const client = connect({ endpoints: [first], timeoutMs: 60_000 });

assert.equal(await client.get("k"), undefined);
const written = await client.put("k", "one");
assert.deepEqual([written.created, written.version], [true, 1]);
const changed = await client.compareAndSet("k", { revision: written.revision }, Buffer.from("two"));
await assert.rejects(client.compareAndSet("k", { revision: written.revision }, ""), rejectedWith("REVISION_MISMATCH"));
await assert.rejects(client.compareAndSet("k", { absent: true }, ""), rejectedWith("KEY_EXISTS"));
const entry = await client.get("k", { signal: AbortSignal.timeout(60_000) });
assert.deepEqual([toText(entry?.value), entry?.revision, entry?.version], ["two", changed.revision, 2]);
await assert.rejects(client.delete("k", { ifRevision: written.revision }), rejectedWith("REVISION_MISMATCH"));
assert.deepEqual([await client.delete("k"), await client.delete("k")], [{ deleted: 1 }, { deleted: 0 }]);

assert.equal((await client.machine(tally, "t").execute("add")).output, 1);
assert.equal((await client.machine("tally", "t").execute("add")).output, 2);
assert.equal((await client.machine(tally, "t").get()).state.value, 2);
assert.equal((await client.machine("tally", "t").get()).version, 2);
await assert.rejects(client.machine("tally", "t").execute("subtract"), QuorateError);

const memberNames = async (): Promise<string> => (await client.members()).members.map(({ name }) => name).join();
const phases = new Set<string>();
const { epoch } = await client.members();
await client.addMember("n2", second, { expectedEpoch: epoch, onProgress: ({ phase }) => phases.add(phase) });
assert.equal(await memberNames(), "n1,n2");
assert.ok(phases.has("DONE"), [...phases].join());
await assert.rejects(client.removeMember("n2", { expectedEpoch: epoch }), rejectedWith("EPOCH_MISMATCH"));
await client.replaceMember("n2", "n3", third);
assert.equal(await memberNames(), "n1,n3");
await client.reconfigure(
  [
    { name: "n1", peerUrl: first },
    { name: "n3", peerUrl: third },
  ],
  { dryRun: true },
);
assert.equal((await client.reconfigurationStatus()).inProgress, false);
await assert.rejects(client.abortReconfiguration(), rejectedWith("EPOCH_MISMATCH"));
await client.removeMember("n3");
assert.equal(await memberNames(), "n1");

const status = await client.status(first);
assert.deepEqual([status.member, status.stage, status.members, status.machines], ["n1", "member", 1, ["tally"]]);
assert.equal(await client.health(first), "serving");
assert.ok(client.endpoints.includes(first), client.endpoints.join());
client.close();
await assert.rejects(client.get("k"), QuorateError);
console.log("all is well");
