import { type ListInstancesOptions, connect } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { defineMachine, effectError, reject } from "@quorate/machine";
import { describe, expect, expectTypeOf, it, onTestFinished } from "vitest";
import { runCli } from "../cli/fake-cluster.test-support.ts";
import { addAdministrator, createTestNodes } from "../embedded/cluster.test-support.ts";
import { connectClient } from "./client.test-support.ts";

const retry = { delayMs: 3_600_000, maxDelayMs: 3_600_000 };

const invoice = defineMachine({
  name: "invoice",
  initial: { step: "new" },
  history: true,
  transitions: {
    pay: {
      apply: () => ({ state: { step: "paying" }, effects: { charge: { type: "charge", retry, onError: "declined" } } }),
    },
    payOut: { apply: (state) => ({ state, effects: { payout: { type: "payout" } } }) },
    declined: { input: effectError, apply: (_, { code }) => ({ state: { step: String(code) } }) },
    close: { apply: () => ({ state: { step: "paid" }, output: 7, delete: true, keepResultMs: 3_600_000 }) },
    remind: { apply: (state) => ({ state, alarms: { remind: { afterMs: 0, transition: "refuse" } } }) },
    refuse: { apply: () => reject("REFUSED") },
  },
});

/** Starts a voter with authentication, and a standby if `via` names one. The calls go to the node that `via` names. */
async function setUp(via: "voter" | "standby") {
  const { start } = createTestNodes();
  const options = { machines: [invoice], http: "http://127.0.0.1:0" };
  const voter = await start("a", options);
  const node = via === "voter" ? voter : await start("s", { ...options, join: [voter.url], role: "standby" });
  const token = await addAdministrator(voter);
  await voter.auth.change({ enabled: true });
  const client = connectClient(node.url, { token, discovery: false });
  const charge = () => Promise.reject(new Error("fetch failed", { cause: new Error("refused\u001b[2J") }));
  const worker = voter.work(invoice, { charge }, { onError: () => {} });
  onTestFinished(() => worker.close());
  const waitForAttempt = (id: string, attempt: number) =>
    eventually(async () =>
      expect((await client.pending(invoice, id)).effects).toMatchObject([{ attempt, status: "waiting" }]),
    );
  const env = { QUORATE_ENDPOINTS: node.url, QUORATE_TOKEN: token, QUORATE_TIMEOUT: `${hangMs}ms` };
  const rest = async (path: string, body?: string, more: object = {}) => {
    const headers = { authorization: `Bearer ${token}`, ...more };
    const response = await fetch(`${node.httpUrl}/v1/instances${path}`, {
      headers,
      ...(body !== undefined && { method: "POST", body }),
    });
    return { code: response.status, ...((await response.json()) as { revision?: string }) };
  };
  const cli = (...argv: string[]) => runCli(argv, { connect, env, stdin: [Buffer.from('{"step":"piped"}')] });
  await client.machine(invoice, "done").execute("close");
  await client.machine(invoice, "a b").execute("pay");
  await waitForAttempt("a b", 1);
  return { node, client, rest, cli, waitForAttempt };
}

const repaired = ["pay", "retry-effect", "pause", "resume", "cancel-effect", "declined", "replace-state"];
const entries = repaired.map((transition) => ({ transition }));
const thrown = { error: "fetch failed", cause: expect.stringContaining("refused") };

describe.each(["voter", "standby"] as const)("through a %s", (via) => {
  it.each(["client", "node"] as const)("the %s finds, describes and repairs an instance", async (caller) => {
    const fixture = await setUp(via);
    const { instances } = fixture[caller];
    const list = (options: ListInstancesOptions) => Array.fromAsync(instances.list(options));
    expect(await list({ condition: "retrying", machine: invoice })).toEqual([
      { machine: "invoice", id: "a b", effect: "charge", at: expect.any(Date), ...thrown },
    ]);
    expect(await list({ condition: "finished" })).toEqual([{ machine: "invoice", id: "done" }]);
    expect(await instances.describe("invoice", "done")).toEqual({
      status: "finished",
      state: { step: "paid" },
      output: 7,
      version: 0,
      alarms: [],
      messages: [],
      effects: [],
    });
    const stuck = await instances.describe(invoice, "a b");
    expectTypeOf(stuck.state.step).toBeString();
    expect(stuck.effects).toMatchObject([{ ...thrown, stack: expect.stringContaining("instances.io.test.ts") }]);

    await instances.retryEffect(invoice, "a b", stuck.effects[0]?.effectId ?? "");
    await fixture.waitForAttempt("a b", 2);
    const paused = await instances.pause(invoice, "a b");
    expect(await instances.pause(invoice, "a b")).toEqual({ changed: false, revision: paused.revision });
    await instances.resume(invoice, "a b");
    await instances.cancelEffect(invoice, "a b", "charge");
    const { state, revision = "" } = await instances.describe(invoice, "a b");
    expect(state).toEqual({ step: "EFFECT_CANCELLED" });
    const replace = () => instances.replaceState(invoice, "a b", { step: "open" }, { ifRevision: revision });
    await replace();
    await expect(replace()).rejects.toMatchObject({ reason: "REVISION_MISMATCH", outcome: "not-applied" });
    expect(await instances.history(invoice, "a b")).toMatchObject({ entries });
  });

  it("REST finds, describes and repairs an instance", async () => {
    const { rest, waitForAttempt } = await setUp(via);
    const path = "/invoice/a%20b";
    expect(await rest("?condition=retrying")).toMatchObject({ instances: [{ id: "a b", ...thrown }], next: null });
    expect(await rest("/invoice/done")).toMatchObject({ status: "finished", output: 7, revision: null });
    expect(await rest(`${path}/retry-effect`, '{"effect":"charge"}')).toMatchObject({ code: 200, changed: true });
    await waitForAttempt("a b", 2);
    expect(await rest(`${path}/pause`, "", { origin: "http://other.example" })).toMatchObject({ code: 403 });
    expect(await rest(`${path}/pause`, "")).toMatchObject({ changed: true });
    expect(await rest(path)).toMatchObject({
      status: "live",
      pausedAt: expect.stringMatching(/Z$/),
      effects: [thrown],
    });
    await rest(`${path}/resume`, "");
    await rest(`${path}/cancel-effect`, '{"effect":"charge"}');
    const { revision } = await rest(path);
    const replace = (fields: string) => rest(`${path}/replace-state`, `{${fields}"ifRevision":"${revision}"}`);
    for (const fields of ["", '"state":{"step":9007199254740993},'])
      expect(await replace(fields)).toMatchObject({ code: 400 });
    expect(await replace('"state":{"step":"open"},')).toMatchObject({ changed: true });
    expect(await rest(`${path}/history`)).toMatchObject({ entries });
    expect(await rest("/invoice/done/pause", "")).toMatchObject({ code: 404 });
    expect(await rest("")).toMatchObject({ code: 400 });
  });

  it("the CLI retries a cancelled effect only if it is named, and the history says who did", async () => {
    const { cli, client } = await setUp(via);
    for (const transition of ["payOut", "remind"] as const) await client.machine(invoice, "p").execute(transition);
    await client.instances.cancelEffect(invoice, "p", "payout");
    await eventually(async () => expect(await Array.fromAsync(client.failures.list())).toHaveLength(2));
    const { code, stdout, stderr } = await cli("failures", "retry", "--all");
    expect([code, stdout, (await client.pending(invoice, "p")).effects]).toEqual([0, "retried 1\n", []]);
    await cli(...(/`quorate (.*)`/.exec(stderr)?.[1] ?? "").replaceAll("'", "").split(" "));
    expect((await client.pending(invoice, "p")).effects).toHaveLength(1);
    expect((await cli("history", "invoice", "p")).stdout).toMatch(
      /retry-failure +of effect payout by root .*\n +error: .*EFFECT_CANCELLED/,
    );
  });

  it("the CLI ends all backoffs with one command", async () => {
    const { cli, client, waitForAttempt } = await setUp(via);
    await client.machine(invoice, "c").execute("pay");
    await waitForAttempt("c", 1);
    expect((await cli("instances", "retry-all", "--type", "mail")).stdout).toBe("retried 0\n");
    expect(await cli("instances", "retry-all", "--machine", "invoice")).toMatchObject({
      code: 0,
      stdout: "retried 2\n",
    });
    for (const id of ["a b", "c"]) await waitForAttempt(id, 2);
  });

  it("the CLI finds, describes and repairs an instance", async () => {
    const { cli, client, waitForAttempt } = await setUp(via);
    const repair = (action: string, ...rest: string[]) => cli("instances", action, "invoice", "a b", ...rest);
    expect(await cli("state", "invoice", "done")).toMatchObject({
      code: 0,
      stdout: '{"step":"paid"}\n',
      stderr: expect.stringMatching(/^finished.*7\n$/),
    });
    expect(await cli("state", "invoice", "none")).toMatchObject({
      code: 0,
      stdout: '{"step":"new"}\n',
      stderr: expect.stringMatching(/^absent/),
    });
    expect((await cli("instances", "list", "retrying")).stdout).toMatch(
      /^invoice, a b, charge, .*refused\\u001b\[2J\n$/,
    );
    const { stderr } = await cli("state", "invoice", "a b");
    expect(stderr).toContain("`quorate instances retry-effect invoice 'a b' charge`");
    expect(stderr).not.toContain("\u001b");
    await repair("retry-effect", "charge");
    await waitForAttempt("a b", 2);
    await repair("pause");
    expect(await repair("pause")).toMatchObject({ code: 0, stdout: "unchanged: the instance is already paused\n" });

    await client.machine(invoice, "late").execute("remind");
    await eventually(async () => expect((await cli("instances", "list", "failed")).stdout).toMatch(/^invoice, late, /));
    const { stdout } = await cli("doctor");
    expect(stdout).toMatch(
      /^note .*1 unresolved failure\n.*\nnote .*1 retrying instance\n.*\nnote .*1 paused instance$/m,
    );
    for (const [, advice = ""] of stdout.matchAll(/`quorate ((?:failures|instances) list.*?)`/g))
      expect((await cli(...advice.split(" "))).stdout).toMatch(/^invoice/);

    await repair("resume");
    await repair("cancel-effect", "charge");
    expect(await repair("cancel-effect", "charge")).toMatchObject({
      code: 4,
      stderr: expect.stringContaining("`quorate state -w json invoice 'a b'`"),
    });
    const { revision } = JSON.parse((await cli("state", "-w", "json", "invoice", "a b")).stdout);
    expect(await repair("replace-state", "{}")).toMatchObject({ code: 64 });
    expect(await repair("replace-state", "9007199254740993", "--if-revision", revision)).toMatchObject({ code: 3 });
    await repair("replace-state", "-", "--if-revision", revision);
    expect(await cli("state", "invoice", "a b")).toMatchObject({ stdout: '{"step":"piped"}\n', stderr: "" });
    const history = await client.instances.history(invoice, "a b");
    expect(history).toMatchObject({ entries });
    expect(JSON.parse((await cli("history", "invoice", "a b", "--json")).stdout)).toEqual(history);
  });
});

it("the client lists instances across pages, and rejects invalid repairs before it sends them", async () => {
  const { client } = await setUp("voter");
  const { instances } = client;
  await Promise.all(Array.from({ length: 140 }, (_, id) => client.machine(invoice, `${id}`).execute("close")));
  expect(await Array.fromAsync(instances.list({ condition: "finished" }))).toHaveLength(141);
  expect(await Array.fromAsync(instances.list({ condition: "finished", limit: 130 }))).toHaveLength(130);
  const condition = { ifRevision: "r" };
  await expect(instances.replaceState("invoice", "a b", Number.NaN, condition)).rejects.toThrow(/^state must be JSON/);
  await expect(instances.replaceState("invoice", "a b", {}, undefined as never)).rejects.toThrow(/^ifRevision must/);
  await expect(instances.pause(invoice, "a b", condition as never)).rejects.toThrow(/ifRevision/);
});
