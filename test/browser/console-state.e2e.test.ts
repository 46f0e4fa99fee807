/// <reference lib="dom" />
import { join } from "node:path";
import { type Client, connect } from "@quorate/client";
import { type Cluster, createCluster } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { addAdministrator, withClient } from "../cluster/support/cluster-fixture.ts";
import { expectReadable, expectText } from "./support/assertions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { addReader, signIn } from "./support/console.ts";
import { dropdown, panelText, press, region } from "./support/page-actions.ts";

// Tests that the console shows what is true now, for this user, and keeps the user's place.

const browserFixture = useBrowser();
const [keys, instances] = ["Keys and values", "State machine instances"];
const longName = "quoratevoterinthefirstzoneofthewesternregion0123456789";
const ids = Array.from({ length: 60 }, (_, index) => `d${String(index).padStart(2, "0")}`);
let cluster: Cluster;
let admin: Client;
let token: string;

beforeAll(async () => {
  cluster = await createCluster({ flags: ["--machines", join(import.meta.dirname, "support/door-machine.ts")] });
  const { info } = await cluster.start(longName, ["--form", "--zone", "west1a"]);
  const options = { endpoints: [info.grpcUrl], timeoutMs: hangMs };
  token = await withClient(options, addAdministrator);
  admin = connect({ ...options, token });
  await admin.auth.change({ enabled: true });
  await cluster.start("s1", ["--join", info.grpcUrl, "--role", "standby"], { env: { QUORATE_TOKEN: token } });
  for (const id of ids)
    await Promise.all([admin.put(`many/${id}`, id), admin.machine("door", id).execute("send", { type: "OPEN" })]);
});
afterAll(async () => {
  admin?.close();
  await cluster?.close();
});

it.each([
  { hash: "#console/keys?prefix=many/", panel: keys, rows: "25", first: "many/d25" },
  { hash: "#console/machines", panel: instances, rows: "25", first: "d25" },
  { hash: "#console/cluster", panel: "Registers in this node's store", rows: "50", first: "many/d50" },
])("Back and a reload return to the same page of $panel", async ({ hash, panel, rows, first }) => {
  const page = await open(token, hash);
  const link = region(page, panel).getByRole("link", { name: first, exact: true });
  await dropdown(page, "Rows").selectOption(rows);
  await eventually(async () => expect(await region(page, panel).getByRole("rowheader").count()).toBe(Number(rows)));
  await press(page, panel, "Next page");
  await link.click();
  await page.getByRole("heading", { name: first }).waitFor();
  for (const returnToList of [() => page.goBack(), () => page.reload()]) {
    await returnToList();
    await link.waitFor();
    await expectText(page, panel, "Page 2");
    expect(await dropdown(page, "Rows").inputValue()).toBe(rows);
  }
  await region(page, panel).getByRole("searchbox").fill("x");
  await expectText(page, panel, "Page 1");
});

it.each([longName, "s1"])("the console of %s shows when keys expire, and which instances are paused", async (node) => {
  const { id: lease } = await admin.leases.grant(20 * 3_600_000);
  await admin.put("ttl/leased", "1", { lease });
  await admin.put("ttl/own", "1", { ttlMs: 10.5 * 3_600_000 });
  await admin.put("ttl/permanent", "1");
  await admin.instances.pause("door", "d01");
  const page = await open(token, "#console/keys?prefix=ttl/", node);
  await expectText(page, keys, /leased .* in (19|20) h ttl\/own .* in 10 h ttl\/permanent .* never/);
  await expectReadable(page);
  await page.getByRole("link", { name: "ttl/own" }).click();
  await expectText(page, "Value", "Expires in 10 h");
  await page.getByRole("link", { name: "Machines" }).click();
  const paused = region(page, instances).getByRole("row").filter({ hasText: "paused" });
  await eventually(async () => expect(await paused.getByRole("rowheader").allInnerTexts()).toEqual(["d01"]));
  await expectReadable(page);
});

it("the report of a pause or a resume goes when someone else reverses it", async () => {
  const page = await open(token, "#console/instance?machine=door&id=d02");
  await press(page, "Status", "Pause");
  await page.getByText("Paused the instance.").waitFor();
  await admin.instances.resume("door", "d02");
  await page.getByText("Paused the instance.").waitFor({ state: "detached" });
  await admin.instances.pause("door", "d02");
  await press(page, "Status", "Resume");
  await page.getByText("Resumed the instance.").waitFor();
  await admin.instances.pause("door", "d02");
  await page.getByText("Resumed the instance.").waitFor({ state: "detached" });
});

// A request that the node denies is a page error, which fails these tests.
it.each([longName, "s1"])("a user who may read only keys sees no error on any page of %s", async (node) => {
  const page = await open(await addReader(admin, `keys-${node.length}`, "kv/"), "#console/keys", node);
  await expectText(page, keys, "many/d00");
  for (const name of ["Machines", "Failures"]) {
    await page.getByRole("link", { name, exact: true }).click();
    await page.getByRole("heading", { name, level: 1 }).waitFor();
    await page.getByText("may not read any instances").waitFor();
  }
  await page.getByRole("link", { name: "Cluster", exact: true }).click();
  await expectText(page, "Members", "voter");
  expect(await page.getByRole("main").innerText()).not.toMatch(/error|stuck/);
});

it("a repair is offered only while the user may make it", async () => {
  await admin.instances.pause("door", "d03");
  const page = await open(await addReader(admin, "viewer", "machine/"), "#console/instance?machine=door&id=d03");
  const repairs = page.getByRole("button", { name: /^(Resume|Edit state)/ });
  await expectText(page, "Status", "paused");
  expect(await repairs.count()).toBe(0);
  const permission = { right: "admin", on: "machine/door/d03", prefix: false } as const;
  await admin.auth.change({ grant: { role: "viewer", permission } });
  await eventually(async () => expect(await repairs.count()).toBe(2));
  await page.getByRole("link", { name: "Cluster", exact: true }).click();
  await expectText(page, "Members", "voter");
  expect(await region(page, "Registers in this node's store").count()).toBe(0);
});

it("a node that is slow to answer shows its console, not the course", async () => {
  browserFixture.ignoreErrors(/status of 401/);
  const page = await browserFixture.visit("#lessons");
  await page.route("**/livez", () => undefined);
  await page.goto(`${cluster.node("s1").info.httpUrl}/ui/`);
  expect(await page.getByRole("heading").first().innerText()).toBe("Sign in");
});

it("a long node name splits no word of the other columns", async () => {
  const page = await open(token, "#console/cluster");
  await expectText(page, "Members", "standby");
  for (const width of [390, 720, 900, 1160, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    expect([width, await region(page, "Members").evaluate(findSplitWords)]).toEqual([width, []]);
  }
  expect(await panelText(page, "Members")).toContain(longName);
});

/** The words of a table's data cells that span two lines or leave the panel. Runs in the page. */
function findSplitWords(panel: Element): readonly string[] {
  const split: string[] = [];
  for (const cell of panel.querySelectorAll("td")) {
    const walker = document.createTreeWalker(cell, NodeFilter.SHOW_TEXT);
    for (let text = walker.nextNode(); text !== null; text = walker.nextNode()) {
      for (const { 0: word, index } of (text.textContent ?? "").matchAll(/[\w.]+/g)) {
        const range = new Range();
        range.setStart(text, index);
        range.setEnd(text, index + word.length);
        const isOutside = range.getBoundingClientRect().right > panel.getBoundingClientRect().right;
        if (range.getClientRects().length > 1 || isOutside) split.push(word);
      }
    }
  }
  return split;
}

async function open(userToken: string, hash: string, node = longName): Promise<Page> {
  browserFixture.ignoreErrors(/status of 401/);
  const page = await browserFixture.open(`${cluster.node(node).info.httpUrl}/ui/${hash}`);
  await signIn(page, userToken);
  return page;
}
