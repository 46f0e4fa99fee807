import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Client, connect } from "@quorate/client";
import { createTempDirectory, type ManagedProcess, resolveCliScript, spawnProcess } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import type { Locator, Page } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { region } from "./support/page-actions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { expectText } from "./support/assertions.ts";
import { signIn } from "./support/console.ts";

// Tests the instances and failures on the console of `quorate dev`, with authentication enabled.

const markup = '<img src=x onerror="alert(1)">';
const machines = `import { defineMachine, reject } from "@quorate/machine";
export const order = defineMachine({ name: "order", initial: { status: "new" }, transitions: {
  touch: { apply: () => ({ state: { status: "touched" } }) },
  create: { apply: () => ({
    state: { status: "open", note: ${JSON.stringify(markup)} },
    alarms: { expire: { afterMs: 1_830_000, transition: "touch" } },
    send: [{ machine: "carrier", id: "7", transition: "notify", input: { count: 2 } }],
    effects: { mail: { type: "email", input: { to: "ada" } } },
  }) },
  ship: { apply: (state, _, { id }) => ({ state, send: [{ machine: "stock", id, transition: "take" }] }) },
} });
export const stock = defineMachine({ name: "stock", initial: 0, transitions: {
  add: { apply: (count) => ({ state: count + 5 }) },
  reorder: { apply: (state) => ({ state, effects: { buy: { type: "purchase" } } }) },
  take: { apply: (count) => count > 0 ? { state: count - 1 } : reject("SOLD_OUT", null, ${JSON.stringify(markup)}) },
} });`;

const carrier = `export const carrier = defineMachine({ name: "carrier", initial: 0, transitions: {
  notify: { input: { "~standard": { version: 1, vendor: "test", validate: (value) => ({ value }) } }, apply: () => reject("OFFLINE") },
} });`;

const browserFixture = useBrowser();
const instances = "State machine instances";
const directory = createTempDirectory("live");
const file = join(directory.path, "machines.ts");
let dev: ManagedProcess;
let admin: Client;
const tokens = { ada: "", bob: "" };

beforeAll(async () => {
  writeFileSync(file, `${machines}\n${carrier}`);
  const ports = ["--listen-url", "http://127.0.0.1:0", "--listen-http-url", "http://127.0.0.1:0"];
  dev = spawnProcess(process.execPath, [resolveCliScript(), "dev", file, ...ports]);
  await dev.waitFor(/Press Ctrl-C/);
  const anonymous = connect({ endpoints: [printedUrl("gRPC")], timeoutMs: hangMs });
  await anonymous.auth.change({ addRole: "viewer" });
  await anonymous.auth.change({
    grant: { role: "viewer", permission: { right: "read", on: "machine/order/", prefix: true } },
  });
  for (const [user, role] of [
    ["ada", "admin"],
    ["bob", "viewer"],
  ] as const) {
    await anonymous.auth.change({ addUser: user });
    await anonymous.auth.change({ giveRole: { user, role } });
    tokens[user] = (await anonymous.auth.change({ addToken: user })).token ?? "";
  }
  anonymous.close();
  admin = connect({ endpoints: [printedUrl("gRPC")], token: tokens.ada, timeoutMs: hangMs });
  await admin.auth.change({ enabled: true });
});
afterAll(async () => {
  admin?.close();
  await dev?.stop();
  directory.remove();
});

it("the console shows an instance's state and pending work as text, and updates them when they change", async () => {
  const id = `a/b?c#d ${markup}`;
  await execute("order", id, "create");
  // A message stays pending if it is retried while its receiver is not loaded.
  await eventually(async () => expect((await request("failures"))["failures"]).toHaveLength(1));
  writeFileSync(file, machines);
  await dev.waitFor(/loaded order, stock/);
  for await (const { failureId } of admin.failures.list()) await admin.failures.retry(failureId);
  const page = await open("ada");
  await expectText(page, "Code", /order 1 \S+ stock 1 /);
  await expectText(page, instances, "1 alarm, 1 message, 1 effect");
  await region(page, instances).getByRole("searchbox").fill("a/b?");
  await pressWithKeyboard(region(page, instances).getByRole("link", { name: id }));
  await eventually(async () => expect(await hasFocus(page.getByRole("heading", { name: id }))).toBe(true));
  await page.reload();
  await expectText(page, "Pending work", /expire: touch\(\)\s+due in (29|30) min/);
  await expectText(page, "Pending work", 'carrier/7: notify({ "count": 2 })');
  await expectText(page, "Pending work", /mail: email\(\{ "to": "ada" \}\)\s+attempt 1 of 5 is waiting for a worker/);
  await expectText(page, "State", `"note": ${JSON.stringify(markup)}`);
  await execute("order", id, "touch");
  await expectText(page, "State", '"status": "touched"');
  await expectText(page, "Timeline", `note: ${JSON.stringify(markup)}`);
  expect(await page.getByRole("main").locator("img").count()).toBe(0);

  await page.setViewportSize({ width: 360, height: 740 });
  expect(await page.evaluate("document.documentElement.scrollWidth <= innerWidth")).toBe(true);
  await page.goBack();
  expect(await region(page, instances).getByRole("searchbox").inputValue()).toBe("a/b?");
});

it("the console shows the state of an instance whose ID cannot be part of a URL path", async () => {
  await admin.machine("order", "..").execute("touch");
  const page = await open("ada");
  await region(page, instances).getByRole("link", { name: "..", exact: true }).click();
  expect(await page.getByRole("group", { name: "State" }).innerText()).toContain("touched");
});

it("the console paginates the instances with one request per poll, regardless of the number of rows", async () => {
  const ids = Array.from({ length: 125 }, (_, index) => `p${String(index).padStart(3, "0")}`);
  await Promise.all(ids.map((id) => execute("stock", id, "add")));
  const page = await open("ada");
  const panel = region(page, instances);
  const visibleIds = () => panel.getByRole("rowheader").allInnerTexts();
  await panel.getByRole("combobox", { name: "Machine" }).selectOption("stock");
  await panel.getByRole("searchbox", { name: "ID prefix" }).fill("p");
  await eventually(async () => expect(await visibleIds()).toEqual(ids.slice(0, 10)));
  for (const [name, start] of [
    ["Next", 10],
    ["Next", 20],
    ["Previous", 10],
    ["First", 0],
  ] as const) {
    await pressWithKeyboard(panel.getByRole("button", { name: `${name} page` }));
    await eventually(async () => expect(await visibleIds()).toEqual(ids.slice(start, start + 10)));
  }
  await panel.getByRole("combobox", { name: "Rows" }).selectOption("100");
  await eventually(async () => expect(await visibleIds()).toEqual(ids.slice(0, 100)));

  const requests: { readonly url: string; readonly at: number }[] = [];
  // Measure from now, not from the first request event, which may be delivered late.
  const startedAt = performance.now();
  page.on("request", (request) => {
    if (request.url().includes("/v1/machines/")) requests.push({ url: request.url(), at: performance.now() });
  });
  await eventually(() => expect(requests.length).toBeGreaterThanOrEqual(3));
  expect(new Set(requests.map(({ url }) => url)).size).toBe(1);
  expect((requests[2]?.at ?? 0) - startedAt).toBeGreaterThan(3_000);

  await panel.getByRole("searchbox", { name: "ID prefix" }).fill("p12");
  await eventually(async () => expect(await visibleIds()).toEqual(ids.slice(120)));
  expect(await panel.getByRole("button", { name: "Next page" }).getAttribute("aria-disabled")).toBe("true");
});

it("the console retries a failure, and discards one only after confirmation", async () => {
  for (const id of ["f/1", "f/2"]) await execute("order", id, "ship");
  const page = await open("ada", "Failures");
  await expectText(page, "Needs attention", "2 failed instances");
  const panel = region(page, "Failures");
  const visibleIds = () => panel.getByRole("rowheader").allInnerTexts();
  await eventually(async () => expect(await visibleIds()).toEqual(["order/f/1", "order/f/2"]));
  await expectText(page, "Failures", "stock/f/1: take()");
  await expectText(page, "Failures", markup);
  await expectText(page, "Failures", "SOLD_OUT");

  await execute("stock", "f/1", "add");
  await pressWithKeyboard(panel.getByRole("button", { name: "Retry: message take of order/f/1" }));
  await expectText(page, "Failures", "Queued the message take of order/f/1 for a retry.");
  expect(await hasFocus(panel.getByRole("status"))).toBe(true);
  await eventually(async () => expect((await request("machines/stock/f%2F1"))["state"]).toBe(4));
  await eventually(async () => expect(await visibleIds()).toEqual(["order/f/2"]));

  await panel.getByRole("button", { name: /^Discard/ }).dblclick();
  expect((await request("failures"))["failures"]).toHaveLength(1);
  await panel.getByRole("button", { name: /^Confirm discard/ }).click();
  await expectText(page, "Failures", "No failures.");
  expect((await request("failures"))["failures"]).toEqual([]);
});

it.each([
  { kind: "a slow double click", clickCount: 2 },
  { kind: "two quick taps", clickCount: 1 },
])("Retry and Resume act once on $kind", async ({ clickCount }) => {
  const ids = [1, 2].map((row) => `twice${clickCount}-${row}`);
  for (const id of ids) await execute("order", id, "ship");
  const page = await open("ada", "Failures");
  const panel = region(page, "Failures");
  await eventually(async () => expect(await panel.getByRole("rowheader").count()).toBe(2));
  for (const id of ids) await execute("stock", id, "add");
  const posts: string[] = [];
  page.on("request", (sent) => sent.method() === "POST" && posts.push(sent.url().split("/").at(-1) ?? ""));
  const pressTwice = async (first: Locator, second: Locator): Promise<void> => {
    // The second press lands on the button that the first one moves there. A tap does so before any timer fires.
    if (clickCount === 1) await page.clock.pauseAt((await page.evaluate(() => Date.now())) + 60_000);
    await first.click();
    if (clickCount === 2) await eventually(async () => expect(await first.count()).toBe(0));
    await second.dispatchEvent("click", { detail: clickCount });
    if (clickCount === 1) await page.clock.resume();
  };
  const retryButton = (at: number) => panel.getByRole("button", { name: `Retry: message take of order/${ids[at]}` });
  await pressTwice(retryButton(0), retryButton(1));
  await eventually(async () => expect(await panel.getByRole("rowheader").allInnerTexts()).toEqual([`order/${ids[1]}`]));

  await panel.getByRole("link").click();
  await page.getByRole("button", { name: "Pause" }).click();
  await page.getByText("Paused the instance.").waitFor();
  await pressTwice(page.getByRole("button", { name: "Resume" }), region(page, "Status").getByRole("button"));
  await page.getByText("Resumed the instance.").waitFor();
  await expectText(page, "Status", /^live/);
  expect(posts).toEqual(["retry", "pause", "resume"]);
  for await (const { failureId } of admin.failures.list()) await admin.failures.discard(failureId);
});

it("the console says when it cuts a long state, and shows all of it on request", async () => {
  await execute("order", "long", "touch");
  const { revision: ifRevision } = await request("instances/order/long");
  await request("instances/order/long/replace-state", { state: { status: `${"x".repeat(30_000)}end` }, ifRevision });
  const page = await open("ada");
  await page.goto(page.url().replace("/machines", "/instance?machine=order&id=long"));
  await expectText(page, "State", /Showing the first 20,000 of 30,0\d\d characters/);
  await region(page, "State").getByRole("button", { name: "Show all" }).click();
  await expectText(page, "State", 'xend"');
});

it("the console shows the node's error when the user lacks a permission", async () => {
  await execute("order", "g", "ship");
  const page = await open("bob", "Failures");
  await page.getByRole("link", { name: "order/g" }).waitFor();
  expect(await page.getByRole("main").getByRole("button").count()).toBe(0);
  await page.getByRole("link", { name: "order/g" }).click();
  await region(page, "State").waitFor();
  await expectText(page, "Failures", "order/g");
  expect(await page.getByRole("button", { name: /^(Pause|Edit state|Retry|Discard)/ }).count()).toBe(0);
  await execute("stock", "hidden", "reorder");
  expect((await request("backlog"))["effects"]).toMatchObject([{ machine: "order" }, { oldestId: "hidden" }]);
  await page.getByRole("link", { name: "Machines" }).click();
  await page.reload();
  await expectText(page, "Backlogs and limits", /^(?!.*hidden).*order: email/);
  const choices = region(page, instances).getByRole("combobox", { name: "Machine" }).getByRole("option");
  expect(await choices.allInnerTexts()).toEqual(["order"]);
  browserFixture.ignoreErrors(/status of 403/);
  await page.goto(`${page.url()}?machine=stock`);
  await expectText(page, instances, /The node returned an error: .*bob/);
  expect(await region(page, instances).getByRole("row").count()).toBe(0);
});

function printedUrl(label: string): string {
  return new RegExp(`^${label}: +(\\S+)`, "m").exec(dev.output())?.[1] ?? "";
}

async function open(username: keyof typeof tokens, name = "Machines"): Promise<Page> {
  browserFixture.ignoreErrors(/status of 401/);
  const page = await browserFixture.open(printedUrl("Live"));
  await signIn(page, tokens[username]);
  await region(page, "This node").waitFor();
  await pressWithKeyboard(page.getByRole("link", { name, exact: true }));
  return page;
}

async function request(path: string, body?: object): Promise<Record<string, unknown>> {
  const response = await fetch(`${printedUrl("REST")}/v1/${path}`, {
    headers: { authorization: `Bearer ${tokens.ada}` },
    ...(body && { method: "POST", body: JSON.stringify(body) }),
  });
  const text = await response.text();
  expect(response.status, text).toBe(200);
  return JSON.parse(text) as Record<string, unknown>;
}

async function execute(machine: string, id: string, transition: string): Promise<void> {
  await request(`machines/${machine}/${encodeURIComponent(id)}/execute`, { transition });
}

async function pressWithKeyboard(control: Locator): Promise<void> {
  await control.focus();
  await control.page().keyboard.press("Enter");
}

async function hasFocus(element: Locator): Promise<boolean> {
  return (await element.and(element.page().locator(":focus")).count()) === 1;
}
