import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { type Client, connect } from "@quorate/client";
import { type Cluster, createCluster } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually, hangMs } from "@quorate/harness/wait";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { orderHandlers } from "../../examples/shop/src/handlers.ts";
import { httpPayments } from "../../examples/shop/src/http-payments.ts";
import { article, order } from "../../examples/shop/src/shop.ts";
import { expectReadable, expectText } from "./support/assertions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { signIn } from "./support/console.ts";
import { button, panelText, press, region } from "./support/page-actions.ts";

// Operates the shop from the console of a standby that has no machines of its own, with authentication enabled.

const browserFixture = useBrowser();
let cluster: Cluster;
let client: Client;
let token: string;

beforeAll(async () => {
  const files = ["../../examples/shop/src/shop.ts", "support/door-machine.ts", "support/crashing-machine.ts"];
  const flags = files.flatMap((file) => ["--machines", join(import.meta.dirname, file)]);
  cluster = await createCluster({ flags: [] });
  await cluster.form({ name: "n1", flags });
  await cluster.start("s1", ["--role", "standby", "--join", cluster.endpoints("n1").join(",")]);
  const anonymous = connect({ endpoints: cluster.endpoints("n1"), timeoutMs: hangMs });
  await anonymous.auth.change({ addUser: "ada" });
  await anonymous.auth.change({ giveRole: { user: "ada", role: "admin" } });
  token = (await anonymous.auth.change({ addToken: "ada" })).token ?? "";
  anonymous.close();
  client = connect({ endpoints: cluster.endpoints("n1"), token, timeoutMs: hangMs });
  await client.auth.change({ enabled: true });
  await client.machine(article, "tea").execute("supply", { count: 100, priceCents: 450 });
});
afterAll(async () => {
  client?.close();
  await cluster?.close();
});

it("an operator finds a stuck order, reads the cause, retries the charge and sees the order paid", async () => {
  const port = await freePort();
  startWorker(port);
  await placeAndPay("1001");

  const page = await open("");
  await region(page, "Needs attention").getByRole("link", { name: "1 retrying instance" }).click();
  await expectText(page, "Retrying", /order\/1001 charge .*fetch failed Caused by: .*ECONNREFUSED/);
  await expectReadable(page);
  await region(page, "Retrying").getByRole("link", { name: "order/1001" }).click();
  await expectText(page, "Pending work", `ECONNREFUSED 127.0.0.1:${port}`);
  await expectText(page, "Pending work", /attempt 2 of \d+ starts in \d\d min/);
  await region(page, "Pending work").getByText("Stack trace").click();
  await expectText(page, "Pending work", /TypeError: fetch failed .* at TCPConnectWrap/);
  await expectText(page, "Timeline", /pay call .* user ada .*status: "open" → "paying"/);
  await expectReadable(page);

  const payments = createServer((_, response) => response.end('{"chargeId":"ch-1"}')).listen(port, "127.0.0.1");
  onTestFinished(() => void payments.close());
  await once(payments, "listening");
  await press(page, "Pending work", "Retry now: charge");
  await expectText(page, "State", '"status": "paid"');
  await expectText(
    page,
    "Timeline",
    /charged result of effect charge .*"paying" → "paid".* retry-effect repair charge .* user ada/,
  );
  await expectText(page, "Pending work", "None pending.");

  const [download] = await Promise.all([page.waitForEvent("download"), press(page, "Timeline", "Export history")]);
  const exported = JSON.parse(readFileSync(await download.path(), "utf8")) as unknown;
  const response = await page.request.get(`${cluster.node("n1").info.httpUrl}/v1/instances/order/1001/history`, {
    headers: { authorization: `Bearer ${token}` },
  });
  expect(exported).toEqual(await response.json());

  await page.goBack();
  await expectText(page, "Retrying", "No effect is retrying.");
  await page.getByRole("link", { name: "Tutorial" }).click();
  await page.getByRole("link", { name: "Console", exact: true }).click();
  await expectText(page, "This node", "Node s1");
});

it("the console ends all backoffs with one button, and does not show the card", async () => {
  const port = await freePort();
  startWorker(port);
  for (const id of ["1002", "1003"]) await placeAndPay(id);
  const page = await open("#console/instance?machine=order&id=1002");
  await expectText(page, "Pending work", "[redacted]");
  await page.getByRole("link", { name: "Failures" }).click();
  await expectText(page, "Retrying", /order\/1002 .* order\/1003/);
  const payments = createServer((_, response) => response.end('{"chargeId":"ch-2"}')).listen(port, "127.0.0.1");
  onTestFinished(() => void payments.close());
  await once(payments, "listening");
  await press(page, "Retrying", "End all backoffs");
  await expectText(page, "Retrying", "Queued 2 effects for a retry. No effect is retrying.");
});

it("the timeline shows a transition that threw an error in the sandbox", async () => {
  await expect(client.machine("till", "1").execute("round")).rejects.toThrow("toFixed");
  const page = await open("#console/instance?machine=till&id=1");
  await expectText(page, "Timeline", /round call Not applied .* user ada Threw an error: toFixed/);
});

it("the console shows a backlog with its limit, pauses and resumes, and cancels an effect after confirmation", async () => {
  for (const id of ["2001", "2002"]) await placeAndPay(id);
  const page = await open("#console/machines?machine=order");
  await expectText(page, "Backlogs and limits", /order: charge 2 .*order\/2001 10 at a time, 100 per 1 s/);
  await expectText(page, "State machine instances", "2002");
  await expectText(page, "Code", /a voter.* order 1 /);
  await expectReadable(page);
  await region(page, "Backlogs and limits").getByRole("link", { name: "order/2001" }).click();
  await press(page, "Status", "Pause");
  await expectText(page, "Pending work", "held until the instance is resumed");
  await page.getByRole("link", { name: "Failures" }).click();
  await region(page, "Paused").getByRole("link", { name: "order/2001" }).click();
  await press(page, "Status", "Resume");
  await expectOutcome(page, /Resumed the instance/);
  await expectText(page, "Status", /^live/);

  await button(page, "Pending work", "Cancel effect: charge").dblclick();
  expect((await client.machine(order, "2001").get()).state.status).toBe("paying");
  await press(page, "Pending work", "Confirm cancel: charge");
  await expectText(page, "Timeline", /declined .*"paying" → "open"/);
});

it("the console replaces a state only at the revision that it has shown", async () => {
  browserFixture.ignoreErrors(/status of 412/);
  const mug = client.machine(article, "mug");
  await mug.execute("supply", { count: 1, priceCents: 900 });
  const page = await open("#console/instance?machine=article&id=mug");
  await press(page, "State", "Edit state");
  await page.getByRole("textbox").fill("{");
  await expectText(page, "State", "The state must be valid JSON");
  await page.getByRole("textbox").fill('{"stock": 7, "priceCents": 900}');
  await button(page, "State", "Replace state").dblclick();
  await mug.execute("supply", { count: 1, priceCents: 900 });
  await expectText(page, "State", "stock: 1 → 7 The instance has changed");
  await press(page, "State", "Confirm replace");
  await expectOutcome(page, /The node returned an error: .*revision/);
  expect((await mug.get()).state.stock).toBe(2);
  await expectReadable(page);

  await press(page, "State", "Compare with the current state");
  await expectText(page, "State", "stock: 2 → 7");
  for (const name of ["Replace state", "Confirm replace"]) await press(page, "State", name);
  await expectOutcome(page, /Replaced the state/);
  expect((await mug.get()).state.stock).toBe(7);
});

it("the console says when a repair may have been applied", async () => {
  browserFixture.ignoreErrors(/ERR_FAILED|status of 504/);
  const page = await open("#console/instance?machine=article&id=tea");
  await page.route("**/pause", (route) => route.abort());
  await press(page, "Status", "Pause");
  await expectOutcome(page, /did not respond\. The request to pause the instance may have been applied/);
  const body = JSON.stringify({ reason: "OUTCOME_UNKNOWN", detail: "timed out", outcome: "unknown" });
  await page.route("**/pause", (route) =>
    route.fulfill({ status: 504, contentType: "application/problem+json", body }),
  );
  await press(page, "Status", "Pause");
  await expectOutcome(page, /timed out\. The request to pause the instance may have been applied/);
});

it("the console tells finished and absent instances apart, and offers no repair for them", async () => {
  await client.machine(order, "3001").execute("place", { sku: "none", count: 1, email: "buyer@example.com" });
  const page = await open("#console/failures");
  await region(page, "Finished").getByRole("link", { name: "order/3001" }).click();
  await expectText(page, "Status", /^finished/);
  await expectText(page, "Timeline", /"reserving" → "sold-out" Deleted the instance/);
  expect(await page.getByRole("main").getByRole("button").allInnerTexts()).toEqual(["Export history"]);
  await page.goto(page.url().replace("3001", "3002"));
  await expectText(page, "Status", /^absent/);
  expect(await panelText(page, "Timeline")).not.toContain("sold-out");
});

it("the timeline shows the events and states of an XState machine", async () => {
  await client.machine("door", "front").execute("start");
  await client.machine("door", "front").execute("send", { type: "OPEN" });
  const page = await open("#console/instance?machine=door&id=front");
  await expectText(page, "Timeline", /"type": "OPEN".* value: "closed" → "open".* Set alarm/);
  await expectReadable(page);
});

async function open(hash: string): Promise<Page> {
  browserFixture.ignoreErrors(/status of 401/);
  const page = await browserFixture.open(`${cluster.node("s1").info.httpUrl}/ui/${hash}`);
  await signIn(page, token);
  return page;
}

/** Runs the shop's handlers against a payment service on this port. Only an operator can end their backoff in time. */
function startWorker(port: number): void {
  const payments = httpPayments(new URL(`http://127.0.0.1:${port}`));
  const worker = client.work(order, orderHandlers(payments, { send: async () => {} }), { onError: () => {} });
  onTestFinished(() => worker.close());
}

async function placeAndPay(id: string): Promise<void> {
  const purchase = client.machine(order, id);
  await purchase.execute("place", { sku: "tea", count: 2, email: "buyer@example.com" });
  await purchase.waitFor(({ status }) => status === "open", { timeoutMs: hangMs });
  await purchase.execute("pay", { card: "4242" });
}

async function expectOutcome(page: Page, text: RegExp): Promise<void> {
  await eventually(async () => expect(await page.locator("[role=status]:focus").innerText()).toMatch(text));
}
