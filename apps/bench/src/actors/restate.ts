import { type ClientHttp2Session, connect } from "node:http2";
import { setTimeout as sleep } from "node:timers/promises";
import { withTimeout } from "@quorate/harness/wait";
import type { OnClose } from "../suite.ts";
import type { RestateInstallation } from "../systems.ts";
import { spawnRestateNodes } from "./restate-nodes.ts";
import { type ActorSystem, startHandlerProcess, TIMEOUT_MS } from "./system.ts";

const RETRY_MS = 200;
/** Enough instances to reach each of the 24 partitions, which elect their leaders separately. */
const PROBES = 200;
const JSON_HEADERS = { "content-type": "application/json" };

/** Starts the application on Restate. Like quorate's client, the driver uses one HTTP/2 connection. */
export async function startRestateActors({ server, sdk }: RestateInstallation, onClose: OnClose): Promise<ActorSystem> {
  const { pids, adminUrl, ingressUrl, exited } = await spawnRestateNodes(server, onClose);
  const service = await startHandlerProcess("restate-service", [sdk], onClose);
  await retryDuringStartup(exited, async () => {
    const body = JSON.stringify({ uri: service.message });
    const response = await fetch(`${adminUrl}/deployments`, { method: "POST", headers: JSON_HEADERS, body });
    if (!response.ok) throw new Error(`cannot register the service: ${await response.text()}`);
  });
  const session = await retryDuringStartup(exited, async () => {
    // A connection error also fails the requests, which report it.
    const opened = connect(ingressUrl).on("error", () => undefined);
    onClose(() => opened.destroy());
    await Promise.all(Array.from({ length: PROBES }, (_, index) => invoke(opened, `/counter/probe-${index}/read`)));
    return opened;
  });
  return {
    pids: [...pids, service.pid],
    add: (id) => invoke(session, `/counter/${id}/add`),
    send: (id, to) => invoke(session, `/counter/${id}/send`, to),
    read: (id) => invoke(session, `/counter/${id}/read`),
    runWorkflow: (id, value) => invoke(session, `/workflow/${id}/run`, value),
  };
}

async function retryDuringStartup<Result>(exited: AbortSignal, attempt: () => Promise<Result>): Promise<Result> {
  for (const deadline = performance.now() + TIMEOUT_MS; ; await sleep(RETRY_MS)) {
    exited.throwIfAborted();
    try {
      return await withTimeout("Restate to start", TIMEOUT_MS, attempt());
    } catch (error) {
      if (performance.now() > deadline) throw error;
    }
  }
}

function invoke(session: ClientHttp2Session, path: string, input?: string | number): Promise<number> {
  return new Promise((resolve, reject) => {
    let status: number | undefined;
    let body = "";
    session
      .request({ ":method": "POST", ":path": path, ...(input !== undefined && JSON_HEADERS) })
      .setEncoding("utf8")
      .on("response", (headers) => (status = headers[":status"]))
      .on("data", (text: string) => (body += text))
      .on("end", () => (status === 200 ? resolve(Number(body)) : reject(new Error(`${path}: ${status} ${body}`))))
      .on("error", reject)
      .end(JSON.stringify(input));
  });
}
