import { readFileSync } from "node:fs";
import { type Client, type Failure, type ListFailuresOptions, connect } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { defineMachine, message, reject } from "@quorate/machine";
import { expect, it } from "vitest";
import { runCli } from "../cli/fake-cluster.test-support.ts";
import { addAdministrator, createTestNodes } from "../embedded/cluster.test-support.ts";
import { createTestPki } from "../net/tls/pki.test-support.ts";
import { connectClient } from "./client.test-support.ts";

const number = {
  "~standard": { version: 1, vendor: "test", validate: (value: unknown) => ({ value: value as number }) },
} as const;

/** A machine that accepts `add` only while it is open. */
const gate = defineMachine({
  name: "gate",
  initial: { isOpen: false, added: [] as number[] },
  transitions: {
    open: { apply: (state) => ({ state: { ...state, isOpen: true } }) },
    add: {
      input: number,
      apply: (state, value) =>
        state.isOpen
          ? { state: { ...state, added: [...state.added, value] } }
          : reject("CLOSED", { value }, "closed\u001b[2J"),
    },
    wake: { apply: (state) => ({ state, alarms: { wake: { afterMs: 0, transition: "add", input: 7 } } }) },
    snooze: { apply: (state) => ({ state, alarms: { wake: { at: 4e12, transition: "open" } } }) },
    tell: { apply: (state) => ({ state, send: [1, 2, 3].map((value) => message("gate", "receiver", "add", value)) }) },
    mail: {
      apply: (state) => ({
        state,
        alarms: { later: { at: 4e12, transition: "open" } },
        effects: {
          mail: { type: "email", input: { to: "ann" }, onDone: "add", retry: { attempts: 1 }, ifPending: "replace" },
        },
      }),
    },
  },
});

async function listFailures(client: Pick<Client, "failures">, options?: ListFailuresOptions): Promise<Failure[]> {
  const found: Failure[] = [];
  for await (const each of client.failures.list(options)) found.push(each);
  return found;
}

const waitForFailures = (client: Pick<Client, "failures">, count: number): Promise<Failure[]> =>
  eventually(async () => {
    const found = await listFailures(client);
    expect(found).toHaveLength(count);
    return found;
  });

/** Starts a voter with authentication, and a standby if `via` names one. The calls go to the node that `via` names. */
async function setUp(via: "voter" | "standby" = "voter") {
  const { start, logOf } = createTestNodes();
  const options = { machines: [gate], http: "http://127.0.0.1:0" };
  const voter = await start("a", options);
  const node = via === "voter" ? voter : await start("s", { ...options, join: [voter.url], role: "standby" });
  const token = await addAdministrator(voter);
  await voter.auth.change({ enabled: true });
  const client = connectClient(node.url, { token, discovery: false });
  const headers = { authorization: `Bearer ${token}` };
  const callRest = async (method: string, path: string) => {
    const response = await fetch(`${node.httpUrl}${path}`, { method, headers });
    const text = await response.text();
    return { status: response.status, text, body: text.startsWith("{") ? (JSON.parse(text) as unknown) : undefined };
  };
  const runCommand = (...argv: string[]) =>
    runCli(argv, {
      connect,
      env: { QUORATE_ENDPOINTS: node.url, QUORATE_TOKEN: token, QUORATE_TIMEOUT: `${hangMs}ms` },
    });
  const readAdded = async (id: string) => (await voter.machine(gate, id).get()).state.added;
  return { node, client, rest: callRest, cli: runCommand, added: readAdded, logOf };
}

it.each(["voter", "standby"] as const)(
  "failed background work can be listed, retried and discarded through the client, REST and the CLI on a %s",
  async (via) => {
    const { node, client, rest: callRest, cli, added: readAdded } = await setUp(via);
    const failurePath = (failureId: string) => `/v1/failures/${encodeURIComponent(failureId)}`;
    const interfaces = {
      client: client.failures,
      embedded: node.failures,
      rest: {
        retry: async (failureId: string) => (await callRest("POST", `${failurePath(failureId)}/retry`)).status === 204,
        discard: async (failureId: string) => (await callRest("DELETE", failurePath(failureId))).status === 204,
      },
      cli: {
        retry: async (failureId: string) => (await cli("failures", "retry", failureId)).code === 0,
        discard: async (failureId: string) => (await cli("failures", "discard", failureId)).code === 0,
      },
    };
    for (const [name, failures] of Object.entries(interfaces)) {
      // The longest id, with characters that URLs and failure ids treat specially.
      const id = `${name}/a.b %2F?#`.padEnd(24, "-") + "é".repeat(500);
      await client.machine(gate, id).execute("wake");
      const [first] = await waitForFailures(client, 1);
      expect(first).toEqual({
        failureId: expect.any(String),
        kind: "alarm",
        machine: "gate",
        id,
        name: "wake",
        transition: "add",
        input: 7,
        reason: "REJECTED_BY_TRANSITION",
        code: "CLOSED",
        message: 'closed\u001b[2J {"value":7}',
        failedAt: expect.any(Date),
        count: 1,
      });
      const json = JSON.parse(JSON.stringify([first])) as unknown;
      expect(await listFailures(node, { machine: gate, id, kind: "alarm" })).toEqual([first]);
      expect((await callRest("GET", "/v1/failures?machine=gate")).body).toEqual({ failures: json, next: null });
      expect(JSON.parse((await cli("failures", "list", "--json")).stdout)).toEqual({ failures: json });
      const discarded = first?.failureId ?? "";
      expect([await failures.discard(discarded), await failures.discard(discarded)], name).toEqual([true, false]);

      await client.machine(gate, id).execute("wake");
      const retried = (await waitForFailures(client, 1))[0]?.failureId ?? "";
      await client.machine(gate, id).execute("open");
      expect([await failures.retry(retried), await failures.retry(retried)], name).toEqual([true, false]);
      await eventually(async () => expect(await readAdded(id)).toEqual([7]));
    }
  },
);

it.each(["voter", "standby"] as const)("pending work is shown through every interface of a %s", async (via) => {
  const { node, client, rest: callRest, cli } = await setUp(via);
  await client.machine(gate, "a").execute("mail");
  const pending = await client.pending(gate, "a");
  expect(pending).toMatchObject({
    alarms: [{ name: "later", at: new Date(4e12), transition: "open" }],
    messages: [],
    effects: [{ name: "mail", type: "email", input: { to: "ann" }, status: "waiting", attempt: 0, attempts: 1 }],
  });
  expect(await node.pending("gate", "a")).toEqual(pending);
  const { alarms, effects } = JSON.parse(JSON.stringify(pending)) as Record<string, unknown>;
  expect((await callRest("GET", "/v1/machines/gate/a/pending")).body).toEqual({ alarms, messages: [], effects });
  expect((await callRest("GET", "/v1/machines/gate?pending")).body).toMatchObject({
    machines: [{ id: "a", pending: { alarms: 1, messages: 0, effects: 1 } }],
  });
  expect((await callRest("GET", "/v1/machines/gate")).text).not.toContain("pending");
  expect(JSON.parse((await cli("state", "gate", "a", "-w", "json")).stdout)).toMatchObject({ alarms, effects });
  expect((await cli("state", "gate", "a")).stderr).toMatch(/^alarm later: open at .*\neffect mail: email, waiting/);
});

it("`failures retry --all` retries a machine's failures, reports the skipped ones and updates the metrics", async () => {
  const { client, rest: callRest, cli, added: readAdded, logOf } = await setUp();
  await client.machine(gate, "sender").execute("tell");
  for (const id of ["other", "rescheduled"]) await client.machine(gate, id).execute("wake");
  expect((await waitForFailures(client, 5)).at(-1)).toMatchObject({
    id: "sender",
    to: { machine: "gate", id: "receiver" },
    input: 3,
  });
  const waitForMetric = (text: string) =>
    eventually(async () => expect((await callRest("GET", "/metrics")).text).toContain(text));
  await waitForMetric('quorate_machine_failures_stored{kind="message"} 3');
  await waitForMetric('quorate_machine_failures_total{kind="alarm"} 2');
  expect(logOf("a").match(/message of state machine gate failed/g)).toHaveLength(1);
  const { stdout } = await cli("failures", "list", "--kind", "message", "--limit", "1");
  expect(stdout).toMatch(
    /^gate\/sender\/\S+, message to gate receiver: add, .*\(CLOSED\), closed\\u001b\[2J \{"value":1\}\n$/,
  );
  expect((await cli("state", "gate", "sender")).stderr).toContain("failed message: closed\\u001b[2J");

  await client.machine(gate, "rescheduled").execute("snooze");
  for (const id of ["receiver", "other"]) await client.machine(gate, id).execute("open");
  const retry = await cli("failures", "retry", "--all", "--machine", "gate", "--json");
  expect([retry.code, JSON.parse(retry.stdout)]).toMatchObject([
    4,
    { retried: 4, skipped: [{ reason: "NAME_EXISTS" }] },
  ]);
  await eventually(async () => expect(await readAdded("receiver")).toEqual([1, 2, 3]));
  expect(await cli("failures", "discard", "--all")).toMatchObject({ code: 0, stdout: "discarded 1\n" });
  await waitForMetric('quorate_machine_failures_stored{kind="alarm"} 0');
  await waitForMetric("quorate_machine_messages_delivered_total 3");
  await waitForMetric("quorate_machine_messages_pending 0");
});

it("a retried effect keeps its ID, and retrying its rejected result does not run the effect again", async () => {
  const { client, rest: callRest, added: readAdded } = await setUp();
  const ids: string[] = [];
  await using _ = client.work(
    gate,
    {
      email: async (_input, { effectId }) => {
        if (ids.push(effectId) === 1) throw new Error("mail server is down");
        return 5;
      },
    },
    { onError: () => {} },
  );
  await client.machine(gate, "a").execute("mail");
  const [exhausted] = await waitForFailures(client, 1);
  expect(exhausted).toMatchObject({
    kind: "effect",
    reason: "EFFECT_FAILED",
    type: "email",
    effectId: ids[0],
    input: { to: "ann" },
  });
  await client.failures.retry(exhausted?.failureId ?? "");
  const [rejected] = await waitForFailures(client, 1);
  expect(rejected).toMatchObject({ kind: "effect", code: "CLOSED", transition: "add", input: 5 });
  await client.machine(gate, "a").execute("open");
  await client.failures.retry(rejected?.failureId ?? "");
  await eventually(async () => expect(await readAdded("a")).toEqual([5]));
  expect(ids).toEqual([ids[0], ids[0]]);
  expect((await callRest("GET", "/metrics")).text).toContain(
    'quorate_machine_effect_attempts_total{outcome="failed"} 1',
  );
});

it.each([
  ["retry"],
  ["retry", "x", "--all"],
  ["discard", "x", "--machine", "m"],
  ["list", "--id", "a"],
  ["list", "--kind", "x"],
  ["list", "--json", "-w", "table"],
])("`quorate failures` exits with 64 for invalid arguments (%#)", async (...argv) => {
  expect(await runCli(["failures", ...argv])).toMatchObject({ code: 64, connected: [] });
});

it.each(["voter", "standby"] as const)(
  "calls that manage failed work, sent over TLS to a %s, are checked against the user's permissions",
  async (via) => {
    const { issue } = createTestPki();
    const { start } = createTestNodes();
    const ca = await issue("ca", { subject: "CN=ca", isCa: true });
    const issueNodeOptions = async (name: string) => {
      const { certFile, keyFile } = await issue(name, { subject: `CN=${name}.example`, issuer: ca });
      return { machines: [gate], tls: { certFile, keyFile, trustedCaFile: ca.certFile } };
    };
    const voter = await start("a", await issueNodeOptions("a"));
    const node =
      via === "voter"
        ? voter
        : await start("s", { ...(await issueNodeOptions("s")), join: [voter.url], role: "standby" });
    await addAdministrator(voter);
    const connectWithToken = (token: string | undefined) =>
      connectClient(node.url, { tls: { ca: readFileSync(ca.certFile) }, token, discovery: false });
    const addUserWith = async (right: "read" | "execute" | "write") => {
      const user = `may-${right}`;
      await voter.auth.change({ addUser: user });
      await voter.auth.change({ addRole: user });
      await voter.auth.change({ grant: { role: user, permission: { right, on: "machine/gate/a", prefix: true } } });
      await voter.auth.change({ giveRole: { user, role: user } });
      return connectWithToken((await voter.auth.change({ addToken: user })).token);
    };
    const [reader, caller, writer] = [
      await addUserWith("read"),
      await addUserWith("execute"),
      await addUserWith("write"),
    ];
    await voter.auth.change({ enabled: true });
    for (const id of ["a1", "a2", "hidden"]) await voter.machine(gate, id).execute("wake");
    const [first = "", second = "", hidden = ""] = (await waitForFailures(voter, 3)).map(({ failureId }) => failureId);

    const anonymous = connectWithToken(undefined);
    await eventually(() => expect(listFailures(anonymous)).rejects.toMatchObject({ reason: "UNAUTHENTICATED" }));
    await expect(anonymous.failures.retry(first)).rejects.toMatchObject({ reason: "UNAUTHENTICATED" });
    await expect(anonymous.failures.discard(first)).rejects.toMatchObject({ reason: "UNAUTHENTICATED" });
    expect(await listFailures(reader)).toMatchObject([{ id: "a1" }, { id: "a2" }]);
    const denied = { reason: "PERMISSION_DENIED" };
    await expect(reader.failures.retry(first)).rejects.toMatchObject(denied);
    await expect(caller.failures.retry(hidden)).rejects.toMatchObject(denied);
    await expect(caller.failures.discard(second)).rejects.toMatchObject(denied);
    await expect(writer.failures.discard(hidden)).rejects.toMatchObject(denied);

    await caller.machine(gate, "a1").execute("open");
    expect([await caller.failures.retry(first), await writer.failures.discard(second)]).toEqual([true, true]);
    await eventually(async () => expect((await reader.machine(gate, "a1").get()).state.added).toEqual([7]));
    expect(await listFailures(voter)).toMatchObject([{ id: "hidden" }]);

    await voter.failures.discard(hidden);
    await voter.machine(gate, "receiver").execute("open");
    await caller.machine(gate, "a1").execute("tell");
    const refused = (await waitForFailures(voter, 3)).at(0)!.failureId;
    await expect(voter.failures.retry(refused)).rejects.toMatchObject(denied);
    expect(await voter.failures.retry(refused, { takeOver: true })).toBe(true);
    await eventually(async () => expect((await voter.machine(gate, "receiver").get()).state.added).toEqual([1]));
  },
);

it("the replacements of an effect are shown through the client, REST, the CLI and the metrics", async () => {
  const { client, rest, cli } = await setUp();
  for (let count = 0; count < 3; count++) await client.machine(gate, "a").execute("mail");
  const pending = await client.pending(gate, "a");
  const [effect] = pending.effects;
  expect(effect).toMatchObject({ replacements: 2, pendingSince: effect?.at });
  expect((await rest("GET", "/v1/machines/gate/a/pending")).body).toEqual(JSON.parse(JSON.stringify(pending)));
  expect((await cli("state", "gate", "a")).stderr).toContain(`replaced 2 times since ${effect?.at.toISOString()}`);
  expect((await rest("GET", "/metrics")).text).toContain('effect_replacements{machine="gate",type="email"} 2');
});
