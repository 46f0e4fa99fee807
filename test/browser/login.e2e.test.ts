/// <reference lib="dom" />
import { type Client, connect } from "@quorate/client";
import { type Cluster, createCluster } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import { addAdministrator, withClient } from "../cluster/support/cluster-fixture.ts";
import { expectReadable, expectText } from "./support/assertions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { addReader, signIn } from "./support/console.ts";

// Signs in to the console of a voter and of a standby, with TLS. The last test stops the voter.

const browserFixture = useBrowser();
let cluster: Cluster;
let admin: Client;
let token: string;

beforeAll(async () => {
  cluster = await createCluster({ flags: [], tls: true });
  const { info } = await cluster.start("n1", ["--form"]);
  const options = { endpoints: [info.grpcUrl], tls: cluster.tls, timeoutMs: hangMs };
  token = await withClient(options, addAdministrator);
  admin = connect({ ...options, token });
  await admin.auth.change({ enabled: true });
  await admin.put("greeting", "hello");
  await cluster.start("s1", ["--join", info.grpcUrl, "--role", "standby"], { env: { QUORATE_TOKEN: token } });
});
beforeEach(() => browserFixture.ignoreErrors(/status of 401/));
afterAll(async () => {
  admin?.close();
  await cluster?.close();
});

it.each(["n1", "s1"])("the console of %s explains a wrong token, signs in, and signs out", async (name) => {
  const page = await open(name, "#console/key?name=greeting");
  await page.getByRole("heading", { name: "Sign in" }).waitFor();
  expect(await page.getByRole("alert").count()).toBe(0);
  await signIn(page, "quorate_wrong");
  await expectAlert(page, "Could not sign in: the token or client certificate does not belong to any user.");
  await expectReadable(page);
  await signIn(page, `“${token}”`);
  await expectAlert(page, /^A token is one word/);

  await signIn(page, ` ${token} `);
  await expectText(page, "Value", "hello");
  await page.getByTitle("Signed in as root").waitFor();
  await page.reload();
  await expectText(page, "Value", "hello");

  await page.getByRole("button", { name: "Sign out" }).click();
  await page.getByRole("heading", { name: "Sign in" }).waitFor();
  expect(await page.locator("body").innerText()).not.toMatch(/hello|root/);
  expect(await page.evaluate(() => JSON.stringify([sessionStorage, localStorage, location.href]))).not.toContain(token);
  await page.reload();
  await page.getByRole("heading", { name: "Sign in" }).waitFor();
});

it.each(["n1", "s1"])(
  "revoking a token removes all data from the console of %s, and stops its polling",
  async (name) => {
    const { token: revoked = "", tokenId = "" } = await admin.auth.change({ addToken: "root" });
    const page = await open(name, "");
    await page.clock.install();
    await signIn(page, revoked);
    await page.getByText(`${name} is healthy.`).waitFor();
    await admin.auth.change({ revokeToken: tokenId });
    await expectAlert(page, "You were signed out: the token or client certificate does not belong to any user.");
    expect(await page.locator("body").innerText()).not.toMatch(/healthy|Members|root/);

    await page.getByLabel("Token").fill(token);
    const requests: string[] = [];
    page.on("request", (request) => requests.push(request.url()));
    await page.clock.runFor(10_000);
    expect([await page.getByLabel("Token").inputValue(), requests]).toEqual([token, []]);
    await page.keyboard.press("Enter");
    await page.getByText(`${name} is healthy.`).waitFor();
  },
);

it("the console never makes the browser prompt for a password", async () => {
  const page = await open("n1", "#lessons");
  const devtools = await page.context().newCDPSession(page);
  const prompts: string[] = [];
  // The browser raises this event where it would show its dialog.
  devtools.on("Fetch.authRequired", ({ requestId, request }) => {
    prompts.push(request.url);
    void devtools.send("Fetch.continueWithAuth", { requestId, authChallengeResponse: { response: "CancelAuth" } });
  });
  devtools.on("Fetch.requestPaused", ({ requestId }) => {
    // The page may have been closed meanwhile.
    devtools.send("Fetch.continueRequest", { requestId }).catch(() => undefined);
  });
  await devtools.send("Fetch.enable", { handleAuthRequests: true });
  await page.reload();
  await page.getByRole("link", { name: "Console", exact: true }).click();
  await signIn(page, "quorate_wrong");
  await expectAlert(page, /^Could not sign in/);
  expect(prompts).toEqual([]);
});

it("a client certificate signs its user in, and a token takes precedence", async () => {
  await addReader(admin, "client", "kv/");
  const page = await open("n1", "#console/keys");
  await page.getByTitle("Signed in as client").waitFor();
  await expectText(page, "Keys and values", "greeting hello");
  await page.getByRole("button", { name: "Change user" }).click();
  await signIn(page, token);
  await page.getByTitle("Signed in as root").waitFor();
  await page.getByRole("button", { name: "Sign out" }).click();
  await page.getByRole("button", { name: "Continue as client" }).click();
  await page.getByTitle("Signed in as client").waitFor();
  await admin.auth.change({ deleteUser: "client" });
  await expectAlert(page, /^You were signed out/);
});

it("a standby without a quorum is not healthy, marks old data, and still signs a user in", async () => {
  browserFixture.ignoreErrors(/status of 50[34]/);
  const [status, keys] = [await open("s1", ""), await open("s1", "#console/keys")];
  for (const page of [status, keys]) await signIn(page, token);
  await expectText(status, "Members", "n1 voter");
  await expectText(keys, "Keys and values", "greeting hello");
  await cluster.node("n1").kill();
  await status.getByText("s1 is not healthy.").waitFor();
  await status.getByText("s1 does not reach a quorum").waitFor();
  await expectText(status, "Members", "These are the last known members.");
  await expectText(keys, "Keys and values", /The data below is from [\d:]+\. .*greeting hello/);
  expect(await keys.getByRole("table").evaluate((table) => getComputedStyle(table).opacity)).not.toBe("1");
  await status.getByRole("button", { name: "Sign out" }).click();
  await signIn(status, token);
  await status.getByText("s1 is not healthy.").waitFor();
});

function open(name: string, hash: string): Promise<Page> {
  const origin = cluster.node(name).info.httpUrl;
  const { cert: certPath, key: keyPath } = cluster.tls ?? expect.unreachable();
  return browserFixture.open(`${origin}/ui/${hash}`, {
    ignoreHTTPSErrors: true,
    clientCertificates: [{ origin, certPath, keyPath }],
  });
}

async function expectAlert(page: Page, text: string | RegExp): Promise<void> {
  await eventually(async () => expect(await page.getByRole("alert").innerText()).toMatch(text));
}
