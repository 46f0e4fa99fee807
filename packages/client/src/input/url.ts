import { endpointsMax } from "../limits.ts";
import { invalidArgument } from "./validate.ts";

const endpointPattern = /^(?:(https?):\/\/)?(\[[0-9a-f:.]+\]|[a-z0-9._-]+):(\d{1,5})\/?$/i;

/**
 * Normalizes an endpoint to a lowercase `http://host:port` or `https://host:port`. The scheme defaults to http. Returns
 * undefined if the text is invalid.
 */
export function parseEndpoint(text: string): string | undefined {
  const match = endpointPattern.exec(text);
  const [scheme = "http", host, port] = [match?.[1], match?.[2], Number(match?.[3])];
  if (host === undefined || port < 1 || port > 65_535) return undefined;
  return `${scheme.toLowerCase()}://${host.toLowerCase()}:${port}`;
}

/** Returns the host and port of an endpoint URL, without the brackets of an IPv6 address. */
export function hostAndPortOf(url: string): { readonly host: string; readonly port: number } {
  const [, , host = "", port] = endpointPattern.exec(url) ?? [];
  return { host: host.replace(/^\[(.*)\]$/, "$1"), port: Number(port) };
}

/** Like {@link parseEndpoint}, but throws a TypeError for an invalid endpoint. */
export function requireEndpoint(text: unknown): string {
  const url = typeof text === "string" ? parseEndpoint(text) : undefined;
  if (url === undefined) {
    throw new TypeError(
      `endpoint must be "https://host:port", "http://host:port" or "host:port", got ${JSON.stringify(text) ?? typeof text}`,
    );
  }
  return url;
}

/** Parses the `members` metadata of an error, such as "n1=http://host:port,n2=http://host:port". Skips invalid URLs. */
export function parseMembers(text: string): readonly string[] {
  const urls = text.split(",", endpointsMax).map((entry) => parseEndpoint(entry.slice(entry.indexOf("=") + 1).trim()));
  return urls.filter((url) => url !== undefined);
}

/** Like {@link requireEndpoint}, for the argument of a method: throws INVALID_ARGUMENT. */
export function requireUrlArgument(url: string): string {
  try {
    return requireEndpoint(url);
  } catch (error) {
    throw invalidArgument((error as Error).message);
  }
}

/**
 * Whether using a URL that the cluster advertises would send tokens and data in plaintext for a client that was
 * configured with TLS endpoints. A plaintext URL that the caller listed is not a downgrade.
 */
export function isDowngrade(url: string, configured: readonly string[]): boolean {
  return !isTls(url) && !configured.includes(url) && configured.some(isTls);
}

function isTls(url: string): boolean {
  return url.startsWith("https:");
}
