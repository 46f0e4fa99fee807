import { connect } from "node:net";
import type { Encryption } from "../tls/renewal.ts";
import { secure } from "../tls/secure.ts";
import { hostAndPortOf } from "./url.ts";

/** The timeout of one probe. */
const probeTimeoutMs = 1_000;
/**
 * The probes in flight by URL, shared by concurrent operations. TLS probes depend on the credentials, so they are per
 * client.
 */
const probesInFlight = new WeakMap<object, Map<string, Promise<string>>>();
/** The key for plaintext probes, which all clients share. */
const plaintextKey = {};

/**
 * Diagnoses misconfigured URLs: an HTTP/1.1 port such as a node's REST address, an unknown host, TLS at only one end,
 * or a rejected certificate. Resolves with text to append to an error message, which is empty for nodes that are merely
 * down. Never rejects.
 */
export async function diagnoseUrls(urls: readonly string[], encryption: Encryption): Promise<string> {
  return (await Promise.all(urls.map((url) => getOrStartProbe(url, encryption)))).join("");
}

function getOrStartProbe(url: string, encryption: Encryption): Promise<string> {
  const hasTls = url.startsWith("https:");
  const scope = hasTls ? encryption : plaintextKey;
  const own = probesInFlight.getOrInsertComputed(scope, () => new Map<string, Promise<string>>());
  return own.getOrInsertComputed(url, () =>
    (hasTls ? probeTls(url, encryption) : probePlaintext(url))
      .then((why) => (why === undefined ? "" : `; ${url} ${why}`))
      .finally(() => own.delete(url)),
  );
}

function probePlaintext(url: string): Promise<string | undefined> {
  const { host, port } = hostAndPortOf(url);
  const socket = connect(port, host);
  return new Promise((resolve) => {
    const finishProbe = (why?: string): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(why);
    };
    const timer = setTimeout(finishProbe, probeTimeoutMs);
    socket.on("connect", () =>
      socket.write(`HEAD /livez HTTP/1.1\r\nhost: ${new URL(url).host}\r\nconnection: close\r\n\r\n`),
    );
    socket.on("data", (bytes) => {
      const response = bytes.toString("latin1");
      if (!response.startsWith("HTTP/1.")) return finishProbe();
      // Nodes and most servers answer a plaintext request on a TLS port with a 400 that mentions HTTPS.
      finishProbe(/^HTTP\/1.. 400 .*https/is.test(response) ? requiresTls : noGrpc);
    });
    socket.on("error", ({ code }: NodeJS.ErrnoException) => finishProbe(code === "ENOTFOUND" ? noHost : undefined));
    socket.on("close", () => finishProbe());
  });
}

/** Error codes that mean that the node is down or unreachable, not misconfigured. */
const unreachableCodes: ReadonlySet<unknown> = new Set(["ECONNREFUSED", "EHOSTUNREACH", "ENETUNREACH", "ETIMEDOUT"]);

async function probeTls(url: string, encryption: Encryption): Promise<string | undefined> {
  const securing = secure({ ...hostAndPortOf(url), serverName: encryption.serverName }, encryption.current());
  let isSilent = false;
  const timer = setTimeout(() => {
    isSilent = true;
    securing.cancel();
  }, probeTimeoutMs);
  try {
    (await securing.ready).destroy();
    return undefined;
  } catch (error) {
    const { message, cause } = error as Error;
    const { code } = (cause ?? {}) as NodeJS.ErrnoException;
    if (code === "ENOTFOUND") return noHost;
    // A proxy that waits for data has not rejected the certificate.
    const isClosed = isSilent || (cause === undefined && message === "the connection was closed");
    return unreachableCodes.has(code) || isClosed ? undefined : message;
  } finally {
    clearTimeout(timer);
  }
}

const noHost = "has a host name that does not resolve";
const noGrpc = "serves HTTP/1.1, not gRPC: use the node's --listen-url, not its --listen-http-url";
const requiresTls = "requires TLS: use https:// instead of http://";
