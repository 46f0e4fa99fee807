/** Where a peer listens. */
export interface Place {
  /** A name or an address, an IPv6 one without brackets. */
  readonly host: string;
  readonly port: number;
  /** Whether TLS is spoken there. */
  readonly secure: boolean;
}

/** What a peer's URL, `http://host:port` or `https://host:port`, names; throws on anything else. */
export function placeOf(address: string): Place {
  const url = URL.canParse(address) ? new URL(address) : undefined;
  const secure = url?.protocol === "https:";
  if (url !== undefined && (secure || url.protocol === "http:") && url.host !== "" && url.pathname === "/") {
    const port = Number(url.port || (secure ? 443 : 80));
    return { host: url.hostname.replace(/^\[(.*)\]$/, "$1"), port, secure };
  }
  throw new Error(`peer address must be a URL such as http://127.0.0.1:4270, got ${JSON.stringify(address)}`);
}

/** The gRPC target of a peer's URL. */
export function targetOf(address: string): string {
  const { host, port } = placeOf(address);
  return `dns:${host.includes(":") ? `[${host}]` : host}:${port}`;
}
