import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { readPem } from "@quorate/client/tls";
import { X509Certificate } from "node:crypto";
import { writeSmallFile } from "../../base/small-file.ts";
import {
  type Authority,
  type IssuedCertificate,
  issueCertificate,
  makeAuthority,
  readAuthority,
} from "./certificate-authority.ts";

/** The names by which a node is reached from its own host. */
const loopbackHosts = ["localhost", "127.0.0.1", "::1"];
const authorityDays = 3_650;

/** The certificates to issue in a directory. A CA is created there if it has none. */
export interface IssueRequest {
  readonly folder: string;
  readonly nodes: readonly { readonly name: string; readonly hosts: readonly string[] }[];
  readonly clients: readonly string[];
  readonly days: number;
}

/** The paths of the files that were written. */
export interface IssuedFiles {
  readonly authority: string;
  readonly certificates: readonly {
    readonly name: string;
    readonly cert: string;
    readonly key: string;
    readonly until: string;
  }[];
}

/** Issues the certificates and writes them, replacing existing files. */
export async function writeCertificates({ folder, nodes, clients, days }: IssueRequest): Promise<IssuedFiles> {
  await mkdir(folder, { recursive: true });
  const authority = await loadOrCreateAuthority(folder);
  const wanted = [
    ...nodes.map(({ name, hosts }) => ({ name, hosts: [...new Set([...hosts, ...loopbackHosts])], days })),
    ...clients.map((name) => ({ name, hosts: [], days })),
  ];
  const certificates = [];
  for (const one of wanted) {
    const issued = await issueCertificate(authority, one);
    const files = await writeKeyPair(folder, one.name, issued);
    const until = new Date(new X509Certificate(issued.cert).validTo).toISOString();
    certificates.push({ name: one.name, ...files, until });
  }
  return { authority: join(folder, "ca.pem"), certificates };
}

async function loadOrCreateAuthority(folder: string): Promise<Authority> {
  const [cert, key] = await Promise.all(
    ["ca.pem", "ca.key"].map((file) =>
      readFile(join(folder, file))
        .then((bytes) => readPem(bytes, join(folder, file)).text)
        .catch((error: NodeJS.ErrnoException) => {
          if (error.code === "ENOENT") return undefined;
          throw error;
        }),
    ),
  );
  if (cert !== undefined && key !== undefined) return await readAuthority({ cert, key });
  if (cert !== undefined || key !== undefined) {
    const missing = join(folder, cert === undefined ? "ca.pem" : "ca.key");
    throw new Error(
      `${missing} is missing, but the CA needs both ca.pem and ca.key; restore the file, or use another --out directory`,
    );
  }
  const authority = await makeAuthority("quorate authority", authorityDays);
  await writeKeyPair(folder, "ca", authority);
  return authority;
}

/** Writes each file atomically, because running nodes reload them. */
async function writeKeyPair(
  folder: string,
  name: string,
  issued: IssuedCertificate,
): Promise<{ readonly cert: string; readonly key: string }> {
  const files = { cert: join(folder, `${name}.pem`), key: join(folder, `${name}.key`) };
  await writeSmallFile(files.key, issued.key, { mode: 0o600 });
  await writeSmallFile(files.cert, issued.cert, { mode: 0o644 });
  return files;
}
