/// <reference lib="dom" />
import { type Client, connect } from "@quorate/client";
import { machineFiles } from "@quorate/demo";
import { type Cluster, createCluster, quorate } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import type { Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { region } from "./support/page-actions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { expectText } from "./support/assertions.ts";

// What the console, doctor and the metrics report about one cluster with TLS and authentication: the voters n1 and n2,
// the witness w1 and the standby s1. The tests run in order.

const browserFixture = useBrowser();
let cluster: Cluster;
let admin: Client;
let token: string;

beforeAll(async () => {
  cluster = await createCluster({ flags: [], tls: true });
  const machines = machineFiles.slice(0, 1).flatMap((file) => ["--machines", file]);
  const { info } = await cluster.start("n1", ["--form", "--zone", "a", ...machines]);
  const anonymous = connect({ endpoints: [info.grpcUrl], tls: cluster.tls, timeoutMs: hangMs });
  await anonymous.auth.change({ addUser: "ada" });
  await anonymous.auth.change({ giveRole: { user: "ada", role: "admin" } });
  token = (await anonymous.auth.change({ addToken: "ada" })).token ?? "";
  anonymous.close();
  admin = connect({ endpoints: [info.grpcUrl], tls: cluster.tls, token, timeoutMs: hangMs });
  await admin.auth.change({ enabled: true });
  const joinCluster = (name: string, ...flags: readonly string[]) =>
    cluster.start(name, ["--join", info.grpcUrl, ...flags], { env: { QUORATE_TOKEN: token } });
  await joinCluster("n2", "--zone", "b", ...machines);
  await joinCluster("w1", "--zone", "c", "--role", "witness");
  await joinCluster("s1", "--zone", "b", "--role", "standby", ...machines);
  await admin.autopilot.set({ replaceAfterMs: 3_600_000 });
});
afterAll(async () => {
  admin?.close();
  await cluster?.close();
});
afterEach(({ task }) => {
  if (task.result?.state === "fail") console.error(cluster.logs());
});

it("doctor finds no problem with a witness or a standby, even if given only the standby's endpoint", async () => {
  await eventually(async () => expect(await findDoctorProblems("s1")).toEqual([]));
  await eventually(async () =>
    expect(await runDoctor("w1")).toEqual(
      expect.arrayContaining([
        "ok cluster spare: 3 of 3 members responded; a quorum is 2, so the cluster tolerates 1 more failure",
        "ok cluster zones: the members are in 3 zones; the cluster tolerates the loss of any one",
        "ok w1 role: witness in zone c",
        "ok s1 role: standby in zone b",
      ]),
    ),
  );
});

it("a standby's console shows roles, zones and autopilot, and its metrics count proxied calls", async () => {
  const page = await openLive("s1");
  await eventually(async () =>
    expect(await memberRows(page)).toEqual(["n1 voter a", "n2 voter b", "w1 witness c", "s1 standby b"]),
  );
  await expectText(page, "This node", "Role standby Zone b");
  await expectText(page, "Autopilot", /Idle: .* Target: 2 voters/);
  const metrics = await fetchMetrics(page);
  expect(metrics).toContain('quorate_node_info{role="standby",zone="b"} 1');
  expect(metrics).toContain("quorate_node_ready 1");
  expect(metrics).toContainEqual(expect.stringMatching(/^quorate_relay_requests_total [1-9]/));
});

it("the console escapes HTML in autopilot's status", async () => {
  const page = await openLive("n1");
  const explanation = '<img src="x"><i>markup</i>';
  await page.route("**/v1/autopilot", (route) =>
    route.fulfill({ json: { state: "blocked", explanation, history: [] } }),
  );
  await expectText(page, "Autopilot", explanation);
  expect(await region(page, "Autopilot").locator("img, i").count()).toBe(0);
});

it("the console reports a failover and the replacement of the suspended voter", async () => {
  const page = await openLive("n1");
  browserFixture.ignoreErrors(/status of 50[34]/);
  await expectText(page, "This node", "Failures tolerated 1");
  await cluster.node("n2").kill();

  await eventually(async () => expect(await memberRows(page)).toContain("n2 suspended b"));
  await expectText(page, "This node", "Failures tolerated 0");
  await expectText(page, "Autopilot", /Waiting: .*n2.*s1/);
  await eventually(async () =>
    expect(await page.getByRole("status").allInnerTexts()).toContainEqual(expect.stringContaining("Do not stop n1.")),
  );
  expect(await findDoctorProblems("n1")).toContainEqual(
    expect.stringMatching(/^must cluster suspended: n2 is suspended/),
  );
  const metrics = await fetchMetrics(page);
  expect(metrics).toContain("quorate_cluster_suspended_voters 1");
  expect(metrics).toContain("quorate_cluster_failures_tolerated 0");
  expect(metrics).toContainEqual(expect.stringMatching(/^quorate_cluster_failovers_total [1-9]/));
  await eventually(() => expect(JSON.stringify(cluster.node("w1").logs())).toContain("voter n2 is suspended"));

  await admin.autopilot.set({ replaceAfterMs: 1_000 });
  await expectText(page, "Autopilot", "done replace n2 with s1");
  await admin.autopilot.pause();
  await eventually(async () => expect(await memberRows(page)).toEqual(["n1 voter a", "s1 voter b", "w1 witness c"]));
  await eventually(async () =>
    expect(await fetchMetrics(page)).toContain('quorate_autopilot_changes_total{cause="dead",outcome="done"} 1'),
  );
  await eventually(async () =>
    expect(await findDoctorProblems("n1")).toEqual([
      expect.stringContaining("autopilot is paused"),
      expect.stringContaining("autopilot has no standby"),
    ]),
  );
});

function tlsFiles(): NonNullable<Cluster["tls"]> {
  return cluster.tls ?? expect.unreachable();
}

async function openLive(name: string): Promise<Page> {
  const origin = cluster.node(name).info.httpUrl;
  return await browserFixture.open(`${origin}/ui/#live`, {
    ignoreHTTPSErrors: true,
    clientCertificates: [{ origin, certPath: tlsFiles().cert, keyPath: tlsFiles().key }],
    extraHTTPHeaders: { authorization: `Bearer ${token}` },
  });
}

/** The name, role and zone in each row of the member table, with the standbys last. */
async function memberRows(page: Page): Promise<readonly string[]> {
  const texts = await region(page, "Members").getByRole("row").allInnerTexts();
  const all = texts.slice(1).map((row) => row.split("\t").slice(0, 3).join(" "));
  const isStandby = (row: string): number => Number(row.includes("standby"));
  return all.toSorted((a, b) => isStandby(a) - isStandby(b) || (a < b ? -1 : 1));
}

async function fetchMetrics(page: Page): Promise<readonly string[]> {
  return (await page.evaluate(async () => await (await fetch("../metrics")).text())).split("\n");
}

async function runDoctor(name: string): Promise<readonly string[]> {
  const { ca, cert, key } = tlsFiles();
  const flags = ["--endpoints", cluster.node(name).info.grpcUrl, "--cacert", ca, "--cert", cert, "--key", key];
  const { stdout } = await quorate(["doctor", ...flags, "-w", "json"], { env: { QUORATE_TOKEN: token } });
  const { findings } = JSON.parse(stdout) as { findings: readonly Record<string, string>[] };
  return findings.map(({ urgency, about, check, found }) => `${urgency} ${about} ${check}: ${found}`);
}

/** Doctor's findings that are not `ok`, except those about the test machine and its shared CA. */
async function findDoctorProblems(name: string): Promise<readonly string[]> {
  return (await runDoctor(name)).filter(
    (line) => !/^ok |^\w+ \w+ (disk|space|files|memory|clocks|peer access):/.test(line),
  );
}
