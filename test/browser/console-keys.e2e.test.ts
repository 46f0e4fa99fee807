import { readFileSync } from "node:fs";
import { type Client, connect } from "@quorate/client";
import { type Cluster, startCluster } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { addAdministrator, withClient } from "../cluster/support/cluster-fixture.ts";
import { expectReadable, expectText } from "./support/assertions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { addReader, signIn } from "./support/console.ts";
import { dropdown, press, region } from "./support/page-actions.ts";

const browserFixture = useBrowser();
const list = "Keys and values";
const markup = '<img src=x onerror="alert(1)">';
const binary = Uint8Array.from({ length: 256 }, (_, index) => 255 - index);
let cluster: Cluster;
let admin: Client;
let token: string;

beforeAll(async () => {
  cluster = await startCluster({ names: ["n1"], flags: [] });
  const options = { endpoints: cluster.endpoints(), timeoutMs: hangMs };
  token = await withClient(options, addAdministrator);
  admin = connect({ ...options, token });
  await admin.auth.change({ enabled: true });
  await admin.put("greeting", "hello");
  await admin.put("billing/1", '{"id":1234567890123456789,"paid":true}');
  await admin.put("files/binary", binary);
  await admin.put("files/empty", "");
  await admin.put("secret", "hidden");
});
afterAll(async () => {
  admin?.close();
  await cluster?.close();
});

it("the console finds a key by its name, shows its value, and follows its changes", async () => {
  const page = await open(token, "");
  const registers = region(page, "Registers in this node's store");
  await registers.getByRole("searchbox").fill("greeting");
  await registers.getByRole("link", { name: "greeting", exact: true }).waitFor();
  await page.getByRole("link", { name: "Keys", exact: true }).click();
  await expectText(page, list, /files\/binary binary ff fe .* 256 B .*files\/empty empty 0 B/);
  await expectReadable(page);
  await page.getByRole("searchbox").fill("greeting");
  await eventually(async () => expect(await page.getByRole("rowheader").allInnerTexts()).toEqual(["greeting"]));
  await page.getByRole("link", { name: "greeting" }).click();
  await expectValue(page, "hello");
  await admin.put("greeting", "good\n  bye");
  await expectValue(page, "good\n  bye");
  await admin.delete("greeting");
  await page.getByText("This key does not exist.").waitFor();
  await page.goBack();
  await expectText(page, list, "No keys with the prefix greeting.");
});

it("the console shows JSON without rounding it, and binary values byte for byte", async () => {
  const page = await open(token, "#console/key?name=billing/1");
  await expectValue(page, '{\n  "id": 1234567890123456789,\n  "paid": true\n}');
  await dropdown(page, "Show as").selectOption("Text");
  await expectValue(page, '{"id":1234567890123456789,"paid":true}');
  await page.goto(page.url().replace("billing/1", "files/binary"));
  await expectText(page, "Value", "000000 ff fe fd");
  await expectReadable(page);
  expect(await download(page)).toEqual(Buffer.from(binary));
});

it("the console says when it cuts a large value, and shows or saves all of it", async () => {
  const value = `${"é".repeat(500_000)}end`;
  for (const name of ["large/1", "large/2"]) await admin.put(name, value);
  const page = await open(token, "#console/keys?prefix=large/");
  await expectText(page, list, "This page has fewer rows");
  await press(page, list, "Next page");
  await page.getByRole("link", { name: "large/2" }).click();
  await expectText(page, "Value", "Showing the first 20,000 of 500,003 characters.");
  expect((await download(page)).toString() === value).toBe(true);
  await press(page, "Value", "Show all");
  expect((await page.getByRole("group", { name: "Value" }).textContent()) === value).toBe(true);
});

it.each([markup, "..", "a/../b", "a b+c&key=d#e%2F?", "😀/名"])("the key %s and its value stay text", async (name) => {
  await admin.put(name, markup);
  const page = await open(token, "#console/keys");
  await page.getByRole("searchbox").fill(name);
  await page.getByRole("link", { name, exact: true }).click();
  await page.getByRole("heading", { name, exact: true }).waitFor();
  await page.reload();
  await expectValue(page, markup);
  expect(await page.locator("img").count()).toBe(0);
});

it("a user sees only the keys that it may read, and none once the permission is revoked", async () => {
  browserFixture.ignoreErrors(/status of 403/);
  const page = await open(await addReader(admin, "bob", "kv/billing/", "kv/files/e"), "");
  await expectText(page, "This node", "Node n1");
  expect(await page.getByRole("main").innerText()).not.toMatch(/error|Registers in this/);
  await page.getByRole("link", { name: "Keys", exact: true }).click();
  await expectText(page, list, /you may read are listed: billing\/…, files\/e… .*paid/);
  expect(await page.getByRole("rowheader").allInnerTexts()).toEqual(["billing/1", "files/empty"]);
  await page.goto(page.url().replace("/keys", "/key?name=secret"));
  await page.getByText('user "bob" does not have read permission').waitFor();

  await page.goto(page.url().replace("secret", "billing/1"));
  await expectText(page, "Value", "paid");
  await admin.auth.change({ takeRole: { user: "bob", role: "bob" } });
  await page.getByText('user "bob" does not have read permission').waitFor();
  expect(await page.getByRole("main").innerText()).not.toContain("paid");
  await page.getByRole("link", { name: "Keys", exact: true }).click();
  await expectText(page, list, "bob may not read any keys.");
});

async function open(userToken: string, hash: string): Promise<Page> {
  browserFixture.ignoreErrors(/status of 401/);
  const page = await browserFixture.open(`${cluster.node("n1").info.httpUrl}/ui/${hash}`);
  await signIn(page, userToken);
  return page;
}

async function expectValue(page: Page, text: string): Promise<void> {
  await eventually(async () => expect(await page.getByRole("group", { name: "Value" }).textContent()).toBe(text));
}

async function download(page: Page): Promise<Buffer> {
  const [file] = await Promise.all([page.waitForEvent("download"), press(page, "Value", "Download")]);
  return readFileSync(await file.path());
}
