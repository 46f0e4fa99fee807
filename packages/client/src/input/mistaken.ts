import { connect } from "node:net";
import type { Encryption } from "../tls/renewal.ts";
import { secure } from "../tls/secure.ts";
import { placeOf } from "./url.ts";

/** How long one look may take. */
const lookMs = 1_000;
/** One look at a time at each URL, however many operations wait for it: of every client its own where TLS is spoken. */
const looks = new WeakMap<object, Map<string, Promise<string>>>();
/** Whoever speaks no TLS sees what all others see. */
const anybody = {};

/**
 * Why some of these URLs can never be reached, where that can be told: a port that speaks HTTP/1.1, as a node's REST
 * address does, a host that does not exist, TLS at one end alone, a certificate that one end does not accept. Empty for
 * nodes that are just not there. Never rejects.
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
      // What is a plain question at a port for TLS is told so by most servers, and by nodes.
      settle(/^HTTP\/1.. 400 .*https/is.test(answer) ? isSecure : noGrpc);
    });
    socket.on("error", ({ code }: NodeJS.ErrnoException) => settle(code === "ENOTFOUND" ? noHost : undefined));
    socket.on("close", () => settle());
  });
}

/** Failures of the network, not of one of the ends. */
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

const noHost = "names a host that does not exist";
const noGrpc = "speaks HTTP/1.1 and no gRPC: take the node's --listen-url, not its --listen-http-url";
const isSecure = "speaks TLS: write https:// instead of http://";
