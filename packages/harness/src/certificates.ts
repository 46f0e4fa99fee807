import { join } from "node:path";
import type { TlsOptions } from "@quorate/client";
import { quorate } from "./node-process.ts";

/** The TLS configuration of one cluster's nodes and clients. */
export interface Certificates {
  /** The flags for every node. */
  readonly flags: readonly string[];
  /** The file paths for clients. */
  readonly client: TlsOptions & Readonly<Record<"ca" | "cert" | "key", string>>;
}

/** Runs `quorate cert`. All nodes share one certificate, because they all run on this machine. */
export async function makeCertificates(directory: string, script?: string): Promise<Certificates> {
  const folder = join(directory, "certs");
  const { code, stderr } = await quorate(["cert", "node", "--client", "client", "--out", folder], { script });
  if (code !== 0) throw new Error(`quorate cert failed: ${stderr}`);
  const pathOf = (file: string): string => join(folder, file);
  const client = { ca: pathOf("ca.pem"), cert: pathOf("client.pem"), key: pathOf("client.key") };
  const own = ["--cert-file", pathOf("node.pem"), "--key-file", pathOf("node.key")];
  return { flags: [...own, "--trusted-ca-file", client.ca, "--client-cert-auth"], client };
}
