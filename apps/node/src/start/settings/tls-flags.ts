/** The names of the TLS flags, which match etcd's. */
export type TlsFlagName =
  | "cert-file"
  | "key-file"
  | "trusted-ca-file"
  | "client-cert-auth"
  | "auto-tls"
  | "peer-cert-file"
  | "peer-key-file"
  | "peer-trusted-ca-file"
  | "peer-client-cert-auth"
  | "peer-cert-allowed-cn"
  | "peer-auto-tls"
  | "tls-min-version";

interface TlsFlag {
  readonly name: TlsFlagName;
  readonly value: string | undefined;
  readonly description: string;
}

const file = "<file>";

/** The TLS flags and their help text. */
export const tlsFlags: readonly TlsFlag[] = [
  {
    name: "cert-file",
    value: file,
    description: "server certificate for https:// URLs; reloaded when the file changes",
  },
  { name: "key-file", value: file, description: "private key of --cert-file" },
  { name: "trusted-ca-file", value: file, description: "CA certificate that verifies client certificates" },
  {
    name: "client-cert-auth",
    value: undefined,
    description: "require a client certificate signed by --trusted-ca-file",
  },
  {
    name: "auto-tls",
    value: undefined,
    description: "generate a self-signed certificate on each start; encrypts, but does not authenticate the server",
  },
  { name: "peer-cert-file", value: file, description: "certificate for peer connections (default: --cert-file)" },
  { name: "peer-key-file", value: file, description: "private key of --peer-cert-file" },
  {
    name: "peer-trusted-ca-file",
    value: file,
    description:
      "CA certificate that verifies peers; every peer must then present a certificate (default: --trusted-ca-file)",
  },
  {
    name: "peer-client-cert-auth",
    value: undefined,
    description: "accepted for etcd compatibility; a peer CA alone already requires peer certificates",
  },
  {
    name: "peer-cert-allowed-cn",
    value: "<names>",
    description: "common names allowed in peer certificates (NAME[,NAME])",
  },
  { name: "peer-auto-tls", value: undefined, description: "like --auto-tls, for peer connections" },
  {
    name: "tls-min-version",
    value: "<version>",
    description: "minimum TLS version: TLS1.2 or TLS1.3 (default: TLS1.2)",
  },
];
