import { connect } from "node:net";
import type { Encryption } from "../tls/renewal.ts";
import { secure } from "../tls/secure.ts";
import { placeOf } from "./url.ts";

/** The timeout of one probe. */
const lookMs = 1_000;
/**
 * The probes in flight by URL, shared by concurrent operations. TLS probes depend on the credentials, so they are per
 * client.
 */
const looks = new WeakMap<object, Map<string, Promise<string>>>();
/** The key for plaintext probes, which all clients share. */
const anybody = {};

/**
 * Diagnoses misconfigured URLs: an HTTP/1.1 port such as a node's REST address, an unknown host, TLS at only one end,
 * or a rejected certificate. Resolves with text to append to an error message, which is empty for nodes that are merely
 * down. Never rejects.
 */
export async function mistakenUrls(urls: readonly string[], encryption: Encryption): Promise<string> {
  return (await Promise.all(urls.map((url) => lookOnce(url, encryption)))).join("");
}

function lookOnce(url: string, encryption: Encryption): Promise<string> {
  const hasTls = url.startsWith("https:");
  const who = hasTls ? encryption : anybody;
  const own = looks.get(who) ?? new Map<string, Promise<string>>();
  looks.set(who, own);
  const known = own.get(url);
  if (known !== undefined) return known;
  const looking = (hasTls ? lookSecurely(url, encryption) : look(url))
    .then((why) => (why === undefined ? "" : `; ${url} ${why}`))
    .finally(() => own.delete(url));
  own.set(url, looking);
  return looking;
}

function look(url: string): Promise<string | undefined> {
  const { host, port } = placeOf(url);
  const socket = connect(port, host);
  return new Promise((resolve) => {
    const settle = (why?: string): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(why);
    };
    const timer = setTimeout(settle, lookMs);
    socket.on("connect", () =>
      socket.write(`HEAD /livez HTTP/1.1\r\nhost: ${new URL(url).host}\r\nconnection: close\r\n\r\n`),
    );
    socket.on("data", (bytes) => {
      const answer = bytes.toString("latin1");
      if (!answer.startsWith("HTTP/1.")) return settle();
      // Nodes and most servers answer a plaintext request on a TLS port with a 400 that mentions HTTPS.
      settle(/^HTTP\/1.. 400 .*https/is.test(answer) ? isSecure : noGrpc);
    });
    socket.on("error", ({ code }: NodeJS.ErrnoException) => settle(code === "ENOTFOUND" ? noHost : undefined));
    socket.on("close", () => settle());
  });
}

/** Error codes that mean that the node is down or unreachable, not misconfigured. */
const absent: ReadonlySet<unknown> = new Set(["ECONNREFUSED", "EHOSTUNREACH", "ENETUNREACH", "ETIMEDOUT"]);

async function lookSecurely(url: string, encryption: Encryption): Promise<string | undefined> {
  const securing = secure({ ...placeOf(url), serverName: encryption.serverName }, encryption.current());
  const timer = setTimeout(securing.cancel, lookMs);
  try {
    (await securing.ready).destroy();
    return undefined;
  } catch (error) {
    const { message, cause } = error as Error;
    const { code } = (cause ?? {}) as NodeJS.ErrnoException;
    if (code === "ENOTFOUND") return noHost;
    return absent.has(code) || (cause === undefined && message === "the connection was closed") ? undefined : message;
  } finally {
    clearTimeout(timer);
  }
}

const noHost = "has a host name that does not resolve";
const noGrpc = "serves HTTP/1.1, not gRPC: use the node's --listen-url, not its --listen-http-url";
const isSecure = "requires TLS: use https:// instead of http://";
