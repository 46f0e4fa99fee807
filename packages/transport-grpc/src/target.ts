/** A parsed peer address. */
export interface Place {
  /** The host name or IP address. An IPv6 address has no brackets. */
  readonly host: string;
  /** The TCP port. */
  readonly port: number;
  /** Whether the peer uses TLS. */
  readonly secure: boolean;
}

/** Parses a peer URL of the form `http://host:port` or `https://host:port`. Throws if it is invalid. */
export function placeOf(address: string): Place {
  const url = URL.parse(address);
  const secure = url?.protocol === "https:";
  if (url !== null && (secure || url.protocol === "http:") && url.host !== "" && url.pathname === "/") {
    const port = Number(url.port || (secure ? 443 : 80));
    return { host: url.hostname.replace(/^\[(.*)\]$/, "$1"), port, secure };
  }
  throw new Error(`peer address must be a URL such as http://127.0.0.1:4270, got ${JSON.stringify(address)}`);
}

/** Converts a peer URL to a gRPC target string. */
export function targetOf(address: string): string {
  const { host, port } = placeOf(address);
  return `dns:${host.includes(":") ? `[${host}]` : host}:${port}`;
}
