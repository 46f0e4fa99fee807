import { brandError } from "@quorate/protos/calls";

/** A listen or advertised address of a node. */
export interface NodeUrl {
  readonly host: string;
  readonly port: number;
  /** Set for an `https://` URL. */
  readonly secure?: true;
}

/** An invalid URL. The message gives the requirement and the value. */
export class UrlError extends Error {
  static {
    brandError(this, "@quorate/services.UrlError");
  }

  override name = "UrlError";
}

const urlPattern = /^http(s?):\/\/(\[[0-9a-f:.]{2,45}\]|[a-z0-9._-]{1,253}):(\d{1,5})\/?$/i;

/** Parses a listen URL, `http://HOST:PORT` or `https://HOST:PORT`; port 0 is allowed. Throws {@link UrlError}. */
export function parseListenUrl(text: string): NodeUrl {
  const [, secure, host, digits] = urlPattern.exec(text.trim()) ?? [];
  const port = Number(digits);
  if (host === undefined || port > 65_535) {
    throw new UrlError(`URL must have only a scheme, host and port, such as http://127.0.0.1:4270, got "${text}"`);
  }
  return { host: canonicalHostOf(host), port, ...(secure === "" ? {} : { secure: true }) };
}

/** An IP address has many spellings, such as `[0:0:0:0:0:0:0:1]` and `127.1`. This is the one that peers connect to. */
function canonicalHostOf(host: string): string {
  return URL.parse(`http://${host}`)?.hostname ?? host.toLowerCase();
}

/** Whether two URLs differ only in their spelling. A stored IP address may be spelled as it was typed. */
export function isSameUrl(one: string, other: string): boolean {
  return (URL.parse(one)?.href ?? one) === (URL.parse(other)?.href ?? other);
}

/** Parses an advertised URL and returns its canonical form. Throws {@link UrlError}. */
export function parsePeerUrl(text: string): string {
  const url = parseListenUrl(text);
  if (url.port === 0) throw new UrlError(`peer URL must have a port other than 0, got "${text}"`);
  if (isWildcard(url))
    throw new UrlError(`peer URL must be an address that other nodes can connect to, not a wildcard, got "${text}"`);
  return formatUrl(url);
}

/** Formats a URL as `http://HOST:PORT` or `https://HOST:PORT`. */
export function formatUrl({ host, port, secure }: NodeUrl): string {
  return `${secure === true ? "https" : "http"}://${host}:${port}`;
}

/** Whether the host is a loopback address, to which only this machine can connect. */
export function isLoopback({ host }: NodeUrl): boolean {
  return /^(localhost|127\.\d{1,3}\.\d{1,3}\.\d{1,3}|\[::1\]|\[::ffff:7f[0-9a-f]{2}:[0-9a-f]{1,4}\])$/.test(host);
}

/** Whether the host is a wildcard address, which can be bound but not connected to. */
export function isWildcard({ host }: NodeUrl): boolean {
  return host === "0.0.0.0" || host === "[::]";
}
