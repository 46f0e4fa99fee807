/** The TLS flags, whose names match etcd's, and their help text. */
export const tlsFlags = [
  {
    name: "cert-file",
    value: "<file>",
    description: "server certificate for https:// URLs; reloaded when the file changes",
  },
  { name: "key-file", value: "<file>", description: "private key of --cert-file" },
  { name: "trusted-ca-file", value: "<file>", description: "CA certificate that verifies client certificates" },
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
  { name: "peer-cert-file", value: "<file>", description: "certificate for peer connections (default: --cert-file)" },
  { name: "peer-key-file", value: "<file>", description: "private key of --peer-cert-file" },
  {
    name: "peer-trusted-ca-file",
    value: "<file>",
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
] as const;

export type TlsFlagName = (typeof tlsFlags)[number]["name"];
