import { chownSync, globSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { runCommand } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually } from "@quorate/harness/wait";
import { expect, onTestFinished, type TestContext } from "vitest";
import { captureOutput } from "../../../tools/run.ts";
import { requireProgram } from "../../support/programs.ts";
import { fetchJson } from "./fetch-json.ts";
import type { Application } from "./host-failures.ts";
import { startProcess, temporaryDirectory } from "./server-process.ts";

const nobody = 65_534;

interface Login {
  readonly username: string;
  readonly password: string;
}

/**
 * A PostgreSQL primary and a replica under Patroni. Each step inserts a row, changes the configuration key that Patroni
 * watches, and waits until the primary has published the row's WAL position.
 *
 * The steps avoid Patroni's REST API. After restoring its watch, Patroni 3.0 wakes only one waiting thread, so a
 * concurrent request stalls it for `retry_timeout`, also on etcd.
 */
export async function startPatroni(
  context: TestContext,
  urls: readonly string[],
  ttlSeconds: number,
  login?: Login,
): Promise<Application> {
  const servers = { urls, headers: await authenticate(urls, login) };
  const primary = await startMember(context, "pg1", urls, ttlSeconds, login);
  await primary.waitForRole("primary");
  await primary.sql("create table steps (number int)");
  const replica = await startMember(context, "pg2", urls, ttlSeconds, login);
  await replica.waitForRole("replica");
  return {
    name: "Patroni",
    async step(number) {
      await primary.sql(`insert into steps values (${number})`);
      const position = Number(await primary.sql("select pg_current_wal_lsn() - '0/0'"));
      await callKv(servers, "put", "config", { ...timeoutsOf(ttlSeconds), step: number });
      await eventually("the primary to publish its WAL position", async () => {
        const { kvs } = await callKv(servers, "range", "status");
        return (JSON.parse(atob(kvs[0].value)) as { optime: number }).optime >= position;
      });
    },
    async verify(succeeded) {
      expect(primary.output()).not.toMatch(/demot/i);
      // This is a compare-and-swap, which fails until the primary has seen the last step.
      await eventually("a change of the configuration", () => fetchJson("PATCH", `${primary.url}/config`, { step: 0 }));
      const watchedStep = async () => (await fetchJson<{ step: number }>("GET", `${replica.url}/config`)).step;
      await eventually(async () => expect(await watchedStep()).toBe(0));
      primary.child.kill("SIGTERM");
      await replica.waitForRole("primary");
      expect(await replica.sql("select number from steps order by 1")).toBe(`${succeeded.join("\n")}\n`);
    },
  };
}

function timeoutsOf(ttl: number): object {
  return { ttl, loop_wait: 1, retry_timeout: ttl / 3 };
}

async function authenticate([url]: readonly string[], login: Login | undefined): Promise<Record<string, string>> {
  if (login === undefined) return {};
  const request = { name: login.username, password: login.password };
  return { authorization: (await fetchJson<{ token: string }>("POST", `${url}/v3/auth/authenticate`, request)).token };
}

/** Reads or writes one of Patroni's keys. Each attempt goes to the next gateway. */
function callKv(
  { urls, headers }: { urls: readonly string[]; headers: Record<string, string> },
  method: "put" | "range",
  name: string,
  value?: object,
) {
  const request = { key: btoa(`/service/test/${name}`), value: value && btoa(JSON.stringify(value)) };
  let attempts = 0;
  return eventually(`a ${method} of ${name}`, () =>
    fetchJson<{ kvs: [{ value: string }] }>(
      "POST",
      `${urls[attempts++ % urls.length]}/v3/kv/${method}`,
      request,
      headers,
    ),
  );
}

async function startMember(context: TestContext, name: string, urls: readonly string[], ttl: number, login?: Login) {
  const programs = dirname(globSync("/usr/lib/postgresql/*/bin/initdb")[0] ?? requireProgram(context, "initdb"));
  const cwd = temporaryDirectory();
  const [api, database] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const configuration = {
    scope: "test",
    name,
    etcd3: { hosts: urls.map((url) => new URL(url).host), ...login },
    restapi: { listen: api, connect_address: api },
    watchdog: { mode: "off" },
    bootstrap: { dcs: timeoutsOf(ttl), initdb: ["no-sync"] },
    postgresql: {
      listen: database,
      connect_address: database,
      data_dir: join(cwd, "data"),
      bin_dir: programs,
      pgpass: join(cwd, "pgpass"),
      authentication: { superuser: { username: "postgres" }, replication: { username: "replicator" } },
      basebackup: ["no-sync", { checkpoint: "fast" }],
      parameters: { unix_socket_directories: cwd, fsync: "off" },
    },
  };
  writeFileSync(join(cwd, "patroni.yml"), JSON.stringify(configuration));
  // PostgreSQL refuses to run as root.
  const user = process.getuid?.() === 0 ? { uid: nobody, gid: nobody } : undefined;
  if (user !== undefined) chownSync(cwd, nobody, nobody);
  const options = { ...user, cwd, env: { PATH: "/usr/bin:/bin", HOME: cwd }, inheritEnv: false };
  const patroni = startProcess(requireProgram(context, "patroni"), ["patroni.yml"], options);
  // Patroni can hang after SIGTERM, and SIGKILL leaves PostgreSQL running. pg_ctl fails if it has already stopped.
  onTestFinished(async () => {
    const exited = patroni.kill();
    await runCommand(join(programs, "pg_ctl"), ["stop", "--pgdata=data", "--mode=immediate"], options);
    await exited;
  });
  const url = `http://${api}`;
  return {
    ...patroni,
    url,
    waitForRole: (role: string) => eventually(`${name} as ${role}`, () => fetchJson("GET", `${url}/${role}`)),
    sql: (query: string) => captureOutput(join(programs, "psql"), [`postgres://postgres@${database}`, "-XAtc", query]),
  };
}
