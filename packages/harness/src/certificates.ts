import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import type { TlsOptions } from "@quorate/client";
import { resolveCliScript } from "./node-process.ts";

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
  await promisify(execFile)(process.execPath, [
    resolveCliScript(),
    "cert",
    "node",
    "--client",
    "client",
    "--out",
    folder,
  ]);
  const pathOf = (file: string): string => join(folder, file);
  const client = { ca: pathOf("ca.pem"), cert: pathOf("client.pem"), key: pathOf("client.key") };
  const own = ["--cert-file", pathOf("node.pem"), "--key-file", pathOf("node.key")];
  return { flags: [...own, "--trusted-ca-file", client.ca, "--client-cert-auth"], client };
}
