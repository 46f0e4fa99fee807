import { existsSync, readFileSync, writeFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { otherPodUrls, statefulSetName } from "./bootstrap.ts";
import { createCli } from "./command.ts";
import type { Context } from "./context.ts";
import { readStatefulSet } from "./kubernetes.ts";
import { prepareStart } from "./start.ts";
import { prepareStop } from "./stop.ts";

// The container's helper. `live` is the image's health check, and `healthy` also requires a quorum. `start` and `leave` are
// the entry point and the preStop hook of a StatefulSet's pods.

const probeTimeoutMs = 3_000;
const program = "/usr/local/bin/quorate";
/** The optional secret `quorate-admin`. */
const adminTokenFile = "/admin/token";

const pod = { name: process.env["QUORATE_NAME"] ?? "", url: process.env["QUORATE_ADVERTISE_URL"] ?? "" };
const directory = process.env["QUORATE_DATA_DIR"] ?? "/data";
const context: Context = {
  pod,
  directory,
  quorate: createCli({ program, env: process.env, directory, adminTokenFile }),
  readStatefulSet: () => readStatefulSet(statefulSetName(pod)),
  otherPodUrls: (set) => otherPodUrls(pod, set),
  log,
};

const [verb, ...rest] = process.argv.slice(2);
switch (verb) {
  case "live":
    probeAndExit("/livez");
    break;
  case "healthy":
    probeAndExit("/healthz");
    break;
  case "start":
    // The kernel does not deliver a signal to PID 1 unless it has a handler.
    for (const signal of ["SIGTERM", "SIGINT"]) process.on(signal, () => process.exit(0));
    execNode(await prepareStart(context));
    break;
  case "leave":
    await prepareStop(context);
    break;
  default:
    process.stderr.write("usage: quorate-pod live | healthy | start [FLAGS] | leave\n");
    process.exitCode = 64;
}

/** Exits with 0 if this container's node responds to `path` with 200. Health paths require no token. */
function probeAndExit(path: string): void {
  const { port, protocol } = new URL(process.env["QUORATE_LISTEN_HTTP_URL"] ?? "http://127.0.0.1:4280");
  const fail = (): void => process.exit(1);
  // The request goes to localhost, so the server's certificate need not be verified.
  const options = { port, path, timeout: probeTimeoutMs, rejectUnauthorized: false, ...readOwnCertificate() };
  const request = (protocol === "https:" ? https : http).get(options, ({ statusCode }) =>
    process.exit(statusCode === 200 ? 0 : 1),
  );
  request.on("timeout", fail).on("error", fail);
}

/** With `--client-cert-auth`, every request needs a client certificate. The node's own certificate is valid as one. */
function readOwnCertificate(): https.RequestOptions {
  const { QUORATE_CERT_FILE: cert, QUORATE_KEY_FILE: key } = process.env;
  return cert && key ? { cert: readFileSync(cert), key: readFileSync(key) } : {};
}

/** Replaces this process with the node, which becomes process 1. */
function execNode(bootstrapFlags: readonly string[]): void {
  const flags = [...bootstrapFlags, ...rest];
  const needsToken = bootstrapFlags.includes("--join") && existsSync(adminTokenFile);
  const env = { ...(needsToken ? { QUORATE_TOKEN_FILE: adminTokenFile } : {}), ...process.env };
  log(`quorate start ${flags.join(" ")}`);
  process.execve?.(process.execPath, [process.execPath, program, "start", ...flags], env);
}

/** Writes to the container's log through PID 1, because Kubernetes discards a hook's output. */
function log(text: string): void {
  const line = `${JSON.stringify({ level: 30, time: new Date().toISOString(), node: pod.name, msg: text.trim() })}\n`;
  try {
    writeFileSync("/proc/1/fd/2", line);
  } catch {
    process.stderr.write(line);
  }
}
