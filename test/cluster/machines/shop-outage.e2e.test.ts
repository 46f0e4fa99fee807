import { once } from "node:events";
import { createServer } from "node:http";
import { join } from "node:path";
import { connect } from "@quorate/client";
import { quorate } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually, hangMs } from "@quorate/harness/wait";
import type { InstanceHistory } from "@quorate/machine";
import { replay } from "@quorate/testing";
import { expect, it, onTestFinished } from "vitest";
import { orderHandlers } from "../../../examples/shop/src/handlers.ts";
import { httpPayments } from "../../../examples/shop/src/http-payments.ts";
import { order } from "../../../examples/shop/src/shop.ts";
import { addAdministrator, withClient, withCluster } from "../support/cluster-fixture.ts";

const flags = ["--machines", join(import.meta.dirname, "../../../examples/shop/src/shop.ts")];
const card = "4242 4242";

/** Returns a function that runs a command against one node, and expects it to succeed. */
function cliOf(url: string, token?: string) {
  const env = {
    QUORATE_ENDPOINTS: url,
    QUORATE_DISCOVERY: "false",
    QUORATE_TIMEOUT: `${hangMs}ms`,
    ...(token && { QUORATE_TOKEN: token }),
  };
  return async (...args: string[]) => {
    const result = await quorate(args, { env });
    expect(result.code, result.stderr).toBe(0);
    return result;
  };
}

async function placeOrder(cli: ReturnType<typeof cliOf>, id: string): Promise<void> {
  await cli("execute", "article", "tea", "supply", '{"count":2,"priceCents":450}');
  await cli("execute", "order", id, "place", '{"sku":"tea","count":2,"email":"buyer@example.com"}');
  await cli("wait", "order", id, "--match", '{"status":"open"}');
}

async function repairStuckOrder(id: string, url: string, token?: string): Promise<InstanceHistory> {
  const [cli, port] = [cliOf(url, token), await freePort()];
  const client = connect({ endpoints: [url], discovery: false, token });
  onTestFinished(() => client.close());
  const handlers = orderHandlers(httpPayments(new URL(`http://127.0.0.1:${port}`)), { send: async () => {} });
  await using _ = client.work(order, handlers, { onError: () => {} });
  await placeOrder(cli, id);
  await cli("execute", "order", id, "pay", JSON.stringify({ card }));

  const listed = new RegExp(`^order, ${id}, charge, \\S+, fetch failed, .*ECONNREFUSED 127.0.0.1:${port}.*\n$`);
  await eventually(async () => expect((await cli("instances", "list", "retrying")).stdout).toMatch(listed));
  const { stderr } = await cli("state", "order", id);
  expect(stderr).toMatch(/cause: .*ECONNREFUSED[^]* at /);
  const [, nextAttempt = "", advice = ""] = /next attempt at (\S+);.*`quorate (.*)`/.exec(stderr) ?? [];
  expect(Date.parse(nextAttempt) - Date.now()).toBeGreaterThan(5 * 60_000);

  let charges = 0;
  await using service = createServer((_, response) => response.end(JSON.stringify({ chargeId: `c${++charges}` })));
  await once(service.listen(port, "127.0.0.1"), "listening");
  await cli(...advice.split(" "));
  await cli("wait", "order", id, "--match", '{"status":"paid","chargeId":"c1"}');
  expect((await cli("instances", "list", "retrying")).stdout).toBe("");

  const { stdout } = await cli("history", "order", id, "--json");
  expect(stdout).not.toContain(card);
  const history = JSON.parse(stdout) as InstanceHistory;
  expect(history.entries.map(({ cause, transition }) => `${cause} ${transition}`)).toEqual([
    "user place",
    "message reserved",
    "user pay",
    "repair retry-effect",
    "effect charged",
  ]);
  expect(replay(order, history)).toMatchObject({ difference: undefined, state: { status: "paid" } });
  return history;
}

it("the CLI finds and repairs an order whose payment service was down, also through a standby with authentication", async () => {
  await withCluster({ names: ["a", "b", "c"], flags }, async (cluster) => {
    const voter = cluster.node("a").info.grpcUrl;
    await repairStuckOrder("first", voter);

    const standby = await cluster.start("s", ["--join", voter, "--role", "standby"]);
    const token = await withClient({ endpoints: [voter], timeoutMs: hangMs }, addAdministrator);
    await cliOf(voter, token)("auth", "enable");
    const { entries } = await repairStuckOrder("second", standby.info.grpcUrl, token);
    expect(entries[3]).toMatchObject({ user: "root", source: "charge" });
  });
});

it("a restored cluster keeps the history and the pause of an order, and a restored instance only the pause", async () => {
  await withCluster({ names: ["a"], flags }, async (cluster) => {
    const [cli, file] = [cliOf(cluster.node("a").info.grpcUrl), join(cluster.directory, "shop.backup")];
    await placeOrder(cli, "1");
    await cli("instances", "pause", "order", "1");
    const history = (await cli("history", "order", "1")).stdout;
    expect(history).toMatch(/^#3 .* pause /m);
    await cli("backup", "save", file);
    expect((await cli("backup", "get", file, "1", "--machine", "order")).stdout).toContain('"status":"open"');

    const restored = cliOf((await cluster.start("r", ["--form", "--restore", file])).info.grpcUrl);
    expect((await restored("history", "order", "1")).stdout).toBe(history);
    await eventually(async () => expect((await restored("instances", "list", "paused")).stdout).toMatch(/^order, 1, /));

    await cli("state", "order", "1", "--delete");
    await cli("backup", "put", file, "1", "--machine", "order");
    expect((await cli("state", "order", "1")).stderr).toMatch(/^paused since .*\nalarm expire/);
    expect((await cli("history", "order", "1")).stdout).toMatch(/^#1 .* restore [^#]*$/);
  });
});
