import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { json, text } from "node:stream/consumers";
import { freePort } from "@quorate/harness/ports";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect } from "vitest";
import type { Application } from "./host-failures.ts";
import { startProcess, temporaryDirectory } from "./server-process.ts";

interface ConfigMap {
  readonly metadata: { readonly name: string };
}

const configMaps = "/api/v1/namespaces/default/configmaps";
const numberOf = ({ metadata }: ConfigMap): number => Number(metadata.name);

/** kube-apiserver with one watch that is never reopened. Each step creates a ConfigMap and waits for its event. */
export async function startKubeApiserver(
  program: string,
  urls: readonly string[],
  tls: readonly string[] = [],
): Promise<Application> {
  const send = await startServer(program, urls, tls);
  await eventually("kube-apiserver", () => send("/readyz").then(text));
  const watched: number[] = [];
  const watch = createInterface({ input: await send(`${configMaps}?watch=true`) });
  watch.on("line", (line) => watched.push(numberOf((JSON.parse(line) as { object: ConfigMap }).object)));
  // The watch fails when the server is killed after the test. An earlier failure blocks the next step.
  watch.on("error", () => undefined);
  return {
    name: "kube-apiserver",
    async step(number) {
      await text(await send(configMaps, { metadata: { name: String(number) } }));
      await eventually("the watch event", () => watched.includes(number));
    },
    async verify(succeeded) {
      expect(watched.filter((number) => succeeded.includes(number))).toEqual(succeeded);
      const { items } = (await json(await send(configMaps))) as { items: ConfigMap[] };
      expect(new Set(items.map(numberOf))).toEqual(new Set(watched));
    },
  };
}

async function startServer(program: string, urls: readonly string[], tls: readonly string[]) {
  const [cwd, port, token] = [temporaryDirectory(), await freePort(), randomUUID()];
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  writeFileSync(join(cwd, "accounts.key"), privateKey.export({ type: "pkcs1", format: "pem" }));
  writeFileSync(join(cwd, "tokens"), `${token},admin,1,system:masters\n`);
  const flags = [
    `--etcd-servers=${urls.join(",")}`,
    ...tls,
    "--etcd-compaction-interval=15s",
    "--bind-address=127.0.0.1",
    `--secure-port=${port}`,
    "--advertise-address=127.0.0.1",
    "--endpoint-reconciler-type=none",
    "--cert-dir=.",
    "--token-auth-file=tokens",
    "--service-cluster-ip-range=10.96.0.0/24",
    "--service-account-issuer=https://kubernetes.default.svc",
    "--service-account-key-file=accounts.key",
    "--service-account-signing-key-file=accounts.key",
  ];
  await startProcess(program, flags, { cwd }).waitFor(/Serving securely/);
  const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
  const options = { host: "127.0.0.1", port, headers, ca: readFileSync(join(cwd, "apiserver.crt")) };
  return async (path: string, body?: object): Promise<IncomingMessage> => {
    const sent = request({ ...options, path, method: body === undefined ? "GET" : "POST" }).end(JSON.stringify(body));
    const [response] = (await once(sent, "response", { signal: AbortSignal.timeout(hangMs) })) as [IncomingMessage];
    if ((response.statusCode ?? 0) >= 300) throw new Error(`${path}: ${await text(response)}`);
    return response;
  };
}
