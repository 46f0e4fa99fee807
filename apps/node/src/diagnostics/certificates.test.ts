import { X509Certificate } from "node:crypto";
import { describe, expect, it } from "vitest";
import { issueCertificate, makeAuthority } from "../net/tls/certificate-authority.ts";
import type { Certificates } from "../net/tls/certificates.ts";
import { describeCertificates } from "./certificates.ts";
import { diagnoseCertificates } from "./finding.ts";

const day = 86_400_000;

async function describeCertificatesAt(address: string, hosts = ["10.0.0.1", "db.example"]) {
  const issued = await issueCertificate(await makeAuthority("ca", 365), {
    name: "n1",
    hosts,
    days: 100,
  });
  const own = { certificate: new X509Certificate(issued.cert), origin: "n1.pem" };
  const side = { credentials: { own, verifies: true } };
  return describeCertificates({ now: { clients: side, peers: side } } as unknown as Certificates, address);
}

describe("certificate diagnostics", () => {
  it("reports each certificate once, and flags an advertised host that it is not valid for", async () => {
    const [facts, ...others] = await describeCertificatesAt("https://10.0.0.1:4270");
    expect(others).toEqual([]);
    expect(facts).toMatchObject({ name: "the certificate CN=n1 (n1.pem)", unnamed: "" });
    expect((await describeCertificatesAt("https://db.example:4270"))[0]?.unnamed).toBe("");
    expect((await describeCertificatesAt("https://10.0.0.2:4270"))[0]?.unnamed).toBe("10.0.0.2");
    expect((await describeCertificatesAt("http://10.0.0.2:4270"))[0]?.unnamed).toBe("");
  });

  it("accepts the common name as TLS does: only without a DNS subject alternative name", async () => {
    expect((await describeCertificatesAt("https://n1:4270", []))[0]?.unnamed).toBe("");
    expect((await describeCertificatesAt("https://n1:4270"))[0]?.unnamed).toBe("n1");
    expect((await describeCertificatesAt("https://[::1]:4270", ["::1"]))[0]?.unnamed).toBe("");
  });

  it("requires renewal two weeks before expiry, or after four fifths of a short lifetime", () => {
    const findingsFor = (lifetimeMs: number, remainingMs: number, unnamed = ""): readonly string[] => {
      const certificate = { name: "it", fromMs: day - lifetimeMs + remainingMs, untilMs: day + remainingMs, unnamed };
      return diagnoseCertificates("n1", [certificate], day).map(({ urgency, found }) => `${urgency} ${found}`);
    };
    expect(findingsFor(365 * day, 15 * day)).toEqual(["ok it is valid until 1970-01-17"]);
    expect(findingsFor(365 * day, 13 * day)).toEqual(["must it expires on 1970-01-15"]);
    expect(findingsFor(10 * day, 3 * day)).toEqual(["ok it is valid until 1970-01-05"]);
    expect(findingsFor(10 * day, -1)).toEqual(["must it expired on 1970-01-01"]);
    expect(findingsFor(365 * day, 99 * day, "n1")).toEqual([expect.stringMatching(/^must it is not valid for .*n1/)]);
  });
});
