import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import type { TlsOptions } from "@quorate/client";
import { quorateScript } from "./node-process.ts";

/** The TLS configuration of one cluster's nodes and clients. */
export interface Certificates {
  /** The flags for every node. */
  readonly flags: readonly string[];
  /** The file paths for clients. */
  readonly client: TlsOptions & Readonly<Record<"ca" | "cert" | "key", string>>;
}

/** Runs `quorate cert`. All nodes share one certificate, because they all run on this machine. */
export async function makeCertificates(directory: string): Promise<Certificates> {
  const folder = join(directory, "certs");
  await promisify(execFile)(process.execPath, [quorateScript(), "cert", "node", "--client", "client", "--out", folder]);
  const [ca, cert, key] = ["ca.pem", "client.pem", "client.key"].map((file) => join(folder, file)) as [
    string,
    string,
    string,
  ];
  const own = ["--cert-file", join(folder, "node.pem"), "--key-file", join(folder, "node.key")];
  return { flags: [...own, "--trusted-ca-file", ca, "--client-cert-auth"], client: { ca, cert, key } };
}
