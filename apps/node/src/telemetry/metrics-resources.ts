import type { X509Certificate } from "node:crypto";
import { statfs } from "node:fs/promises";
import { Gauge, type Registry } from "prom-client";
import type { Certificates } from "../net/tls/certificates.ts";
import { authoritiesInUse } from "../net/tls/chain.ts";

/** The size and free space of the file system that holds the data directory. */
export function addDiskMetrics(registry: Registry, directory: string | undefined): void {
  const gauge = (name: string, help: string, field: "bavail" | "blocks"): void =>
    void new Gauge({
      name,
      help,
      registers: [registry],
      async collect() {
        const stats = directory === undefined ? undefined : await statfs(directory).catch(() => undefined);
        // Some file systems report no size. No sample is better than a zero that looks like a full disk.
        if (stats === undefined || stats.blocks === 0) this.remove();
        else this.set(stats[field] * stats.bsize);
      },
    });
  gauge("quorate_disk_available_bytes", "Free space on the file system of the data directory", "bavail");
  gauge("quorate_disk_size_bytes", "Size of the file system of the data directory", "blocks");
}

/** The validity period of each certificate in use: the node's own, and the CAs that it depends on. */
export function addCertificateMetrics(registry: Registry, certificates: Pick<Certificates, "now"> | undefined): void {
  const gauge = (name: string, help: string, field: "validFrom" | "validTo"): void =>
    void new Gauge({
      name,
      help,
      labelNames: ["source", "subject", "serial"],
      registers: [registry],
      collect() {
        this.reset();
        for (const { origin: source, certificate } of certificates === undefined ? [] : inUse(certificates)) {
          // Undefined for a certificate that has only alternative names.
          const subject = (certificate.subject as string | undefined)?.replaceAll("\n", ", ") ?? "";
          this.set({ source, subject, serial: certificate.serialNumber }, Date.parse(certificate[field]) / 1_000);
        }
      },
    });
  gauge(
    "quorate_tls_certificate_start_timestamp_seconds",
    "Unix time from which the certificate is valid",
    "validFrom",
  );
  gauge("quorate_tls_certificate_expiry_timestamp_seconds", "Unix time at which the certificate expires", "validTo");
}

function inUse({ now }: Pick<Certificates, "now">): readonly { origin: string; certificate: X509Certificate }[] {
  const own = [now.clients, now.peers].flatMap(({ credentials }) => credentials.own ?? []);
  return [...own, ...authoritiesInUse(now)];
}
