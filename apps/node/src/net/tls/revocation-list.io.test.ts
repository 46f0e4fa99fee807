import { X509Certificate } from "node:crypto";
import { expect, it } from "vitest";
import { createTestPki, revoke } from "./pki.test-support.ts";
import { parseRevocationList, revocationIdOf } from "./revocation-list.ts";

const toPem = (der: Buffer): string =>
  `-----BEGIN X509 CRL-----\r\n${der.toString("base64")}\r\n-----END X509 CRL-----\r\n`;

it("matches the issuer and the serial number, in DER and in each list of a PEM file", async () => {
  const { issue } = createTestPki();
  const a = await issue("a", { subject: "CN=a, O=x", serialNumber: "80" });
  const b = await issue("b", { subject: "CN=b", serialNumber: "80" });
  const c = await issue("c", { subject: "CN=c", issuer: a, serialNumber: "8000" });
  const revokedBy = (file: Buffer) =>
    [a, b, c].map(({ pem }) => parseRevocationList(file).has(revocationIdOf(new X509Certificate(pem))));
  expect(revokedBy(await revoke(a))).toEqual([false, false, false]);
  expect(revokedBy(await revoke({ ...a, subject: "O=x, CN=A" }, a))).toEqual([true, false, false]);
  expect(revokedBy(Buffer.from(toPem(await revoke(a, c)) + toPem(await revoke(b, b))))).toEqual([false, true, true]);
});

it("rejects a certificate, and a list that is truncated at any offset", async () => {
  const ca = await createTestPki().issue("ca", { subject: "CN=ca" });
  const list = await revoke(ca, ca);
  const truncated = Array.from(list, (_, length) => list.subarray(0, length));
  for (const file of [Buffer.from(ca.pem), new X509Certificate(ca.pem).raw, ...truncated])
    expect(() => parseRevocationList(file)).toThrow("must be a complete certificate revocation list");
});
