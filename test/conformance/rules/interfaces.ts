import { spawn } from "node:child_process";
import { on } from "node:events";
import type { Client } from "@quorate/client";
import { quorate, resolveCliScript } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { services } from "@quorate/protos/contract";
import { ttlLeftInBackup } from "@quorate/services/values";
import { openBackup } from "../../../apps/node/src/backup/format/reader.ts";
import { cliDriver } from "../drivers/cli.ts";
import { clientDriver, embeddedDriver } from "../drivers/client.ts";
import { type Connection, grpcDriver, invoke } from "../drivers/grpc.ts";
import { restDriver } from "../drivers/rest.ts";
import { operate, sessionDriver, wholeList } from "../drivers/session.ts";
import type { Driver, Request, Result, Target } from "../request.ts";

/** A key, and the time that it has left; undefined if it has no expiry. */
export interface KeyWithTtl {
  readonly key: string;
  readonly ttlMs?: number | undefined;
}

/** The calls that the conformance suite's drivers lack. An interface omits those that it does not have. Each rejects with a `reason`. */
interface MoreCalls {
  readonly deletePrefix?: (prefix: string) => Promise<unknown>;
  /** Yields the key of each initial value, and of each later put. */
  readonly watch?: (prefix: string) => AsyncIterable<string>;
  readonly inspect?: (key: string) => Promise<unknown>;
  /** Yields the keys of one snapshot, and fetches no further than it must. */
  readonly export?: (prefix: string) => AsyncIterable<KeyWithTtl>;
  /** Yields the registers of a backup. */
  readonly backup?: () => AsyncIterable<KeyWithTtl>;
  readonly transaction?: Client["transaction"];
  /** Overwrites the keys of a file in the format of `quorate export`. */
  readonly import?: (file: string) => Promise<unknown>;
}

/** One interface to one node. */
export interface Interface extends MoreCalls {
  /** Resolves with the result, or with the `reason` and `outcome` of the error. */
  send(request: Request): Promise<Result>;
  close(): void;
}

type Open = (target: Target, embedded: unknown) => Interface;

function extend<Handle>(driver: Driver<Handle>, more: (connection: Handle, target: Target) => MoreCalls): Open {
  return (target, embedded) => {
    const connection = driver.connect(target, embedded);
    return {
      ...more(connection, target),
      send(request) {
        const call = driver.prepare(request);
        if (typeof call === "string") throw new Error(`${driver.name} cannot send ${request.kind}: ${call}`);
        return call.send(connection);
      },
      close: () => driver.close(connection),
    };
  };
}

const errorWith = (fields: unknown): Error => Object.assign(new Error(JSON.stringify(fields)), fields);

/** The time that the key had left when the backup was taken. */
function fromBackup({ key, tag }: { readonly key: string; readonly tag?: string | undefined }): KeyWithTtl {
  return { key, ttlMs: ttlLeftInBackup(tag, 0, 0) };
}

function clientCalls(client: Omit<Client, "close" | "status" | "health">, { url }: Target): MoreCalls {
  return {
    deletePrefix: (prefix) => client.deletePrefix(prefix),
    async *watch(prefix) {
      for await (const event of client.watch({ prefix })) if (event.type === "put") yield event.key;
    },
    inspect: (key) => client.inspect(url, { key }),
    export: (prefix) => client.list({ prefix, withTtl: true }),
    async *backup() {
      for await (const entries of (await client.backup()).entries) yield* entries.map(fromBackup);
    },
    transaction: (act) => client.transaction(act),
  };
}

interface Page {
  readonly entries: readonly { readonly key: string; readonly ttlMs?: number | string | undefined }[];
  readonly next: string;
}

async function* readPages(read: (after: string) => Promise<Page>): AsyncGenerator<KeyWithTtl> {
  let after = "";
  do {
    const page = await read(after);
    for (const { key, ttlMs } of page.entries) yield { key, ttlMs: Number(ttlMs) || undefined };
    after = page.next;
  } while (after !== "");
}

function throwGrpcError(error: unknown): never {
  const [reason] = (error as { readonly metadata?: Connection["metadata"] }).metadata?.get("quorate-reason") ?? [];
  throw reason === undefined ? error : errorWith({ reason });
}

function grpcCalls(connection: Connection): MoreCalls {
  const { KV, Maintenance, Watch } = services;
  const { client, metadata } = connection;
  return {
    async deletePrefix(prefix) {
      // Each response has the fields of the next request.
      for (let next: unknown; next !== "";)
        ({ next } = await invoke(connection, KV.DeletePrefix, { prefix, after: next }).catch(throwGrpcError));
    },
    async *watch(prefix) {
      const { path, requestSerialize, responseDeserialize } = Watch.Watch;
      const stream = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, metadata);
      stream.on("error", () => {}).write({ create: { id: 1, prefix } });
      try {
        for await (const [response] of on(stream, "data")) {
          for (const { events, error } of (response as ReturnType<typeof responseDeserialize>).watches) {
            if (error) throw errorWith(error);
            for (const { kind, key } of events) if (kind === "PUT") yield key;
          }
        }
      } finally {
        stream.cancel();
      }
    },
    inspect: (key) => invoke(connection, Maintenance.Inspect, { key }).catch(throwGrpcError),
    export: (prefix) =>
      readPages(async (after) => {
        const page = await invoke(connection, KV.List, { prefix, after, withTtl: true }).catch(throwGrpcError);
        return page as unknown as Page;
      }),
    async *backup() {
      const { path, requestSerialize, responseDeserialize } = Maintenance.Backup;
      const stream = client.makeServerStreamRequest(path, requestSerialize, responseDeserialize, {}, metadata);
      try {
        for await (const part of stream)
          yield* (part as ReturnType<typeof responseDeserialize>).entries.map(fromBackup);
      } catch (error) {
        throwGrpcError(error);
      }
    },
  };
}

function sessionCalls(connection: Connection): MoreCalls {
  return {
    export: (prefix) => readPages((after) => operate(connection, { ...wholeList, prefix, after, withTtl: true })),
  };
}

function restCalls(_: unknown, { httpUrl, token, allowEtcdKeys }: Target): MoreCalls {
  const headers = {
    ...(token && { authorization: `Bearer ${token}` }),
    ...(allowEtcdKeys && { "Quorate-Allow-Etcd-Keys": "true" }),
  };
  const request = async (method: string, path: string, prefix: string): Promise<Response> => {
    const response = await fetch(`${httpUrl}${path}?${new URLSearchParams({ prefix })}`, { method, headers });
    if (!response.ok) throw errorWith(await response.json());
    return response;
  };
  return {
    deletePrefix: async (prefix) => await (await request("DELETE", "/v1/kv", prefix)).json(),
    async *watch(prefix) {
      const { body } = await request("GET", "/v1/watch", prefix);
      let text = "";
      for await (const chunk of body?.pipeThrough(new TextDecoderStream()) ?? []) {
        const lines = (text + chunk).split("\n");
        text = lines.pop() ?? "";
        for (const line of lines.filter((each) => each.startsWith("data: "))) {
          const { key, reason } = JSON.parse(line.slice("data: ".length)) as Result;
          if (reason !== undefined) throw errorWith({ reason });
          if (typeof key === "string") yield key;
        }
      }
    },
  };
}

function cliCalls(_: unknown, { url, token, allowEtcdKeys }: Target): MoreCalls {
  const flags = [
    `--endpoints=${url}`,
    "--no-discovery",
    `--timeout=${hangMs}ms`,
    "--write-out=json",
    ...(token ? [`--token=${token}`] : []),
    ...(allowEtcdKeys ? ["--allow-etcd-keys"] : []),
  ];
  const failureIn = (stderr: string): Error => {
    const line = stderr.split("\n").find((each) => each.startsWith('{"error"'));
    return line === undefined ? new Error(stderr) : errorWith((JSON.parse(line) as Result)["error"]);
  };
  const run = async (...args: string[]): Promise<void> => {
    const { code, stderr } = await quorate([...args, ...flags]);
    if (code !== 0) throw failureIn(stderr);
  };
  /** The command waits while nobody reads its output. */
  async function* readOutput(...args: string[]): AsyncGenerator<Buffer> {
    const child = spawn(process.execPath, [resolveCliScript(), ...args, ...flags]);
    const stderr = child.stderr.toArray();
    const exit = new Promise((resolve) => child.once("close", resolve));
    try {
      yield* child.stdout;
      if ((await exit) !== 0) throw failureIn((await stderr).join(""));
    } finally {
      child.kill("SIGKILL");
    }
  }
  async function* readLines(...args: string[]): AsyncGenerator<KeyWithTtl> {
    let text = "";
    for await (const chunk of readOutput(...args)) {
      const lines = (text + chunk.toString()).split("\n");
      text = lines.pop() ?? "";
      for (const line of lines) yield JSON.parse(line) as KeyWithTtl;
    }
  }
  return {
    async *backup() {
      const { entries } = await openBackup(readOutput("backup", "save", "-"), undefined);
      for await (const page of entries) yield* page.map(fromBackup);
    },
    deletePrefix: (prefix) => run("del", "--prefix", prefix),
    async *watch(prefix) {
      for await (const { key } of readLines("watch", "--prefix", prefix)) if (key !== undefined) yield key;
    },
    inspect: (key) => run("explain", key),
    export: (prefix) => readLines("export", "--prefix", prefix),
    import: (file) => run("import", file, "--if-exists=overwrite"),
  };
}

/** Opens each interface. Only `embedded` uses the second argument, a node of `open()`. */
export const interfaces = {
  client: extend(clientDriver, clientCalls),
  gRPC: extend(grpcDriver, grpcCalls),
  session: extend(sessionDriver, sessionCalls),
  REST: extend(restDriver, restCalls),
  CLI: extend(cliDriver, cliCalls),
  embedded: extend(embeddedDriver, clientCalls),
} satisfies Record<string, Open>;
