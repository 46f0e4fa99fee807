import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";

const run = promisify(execFile);
const quorate = [join(import.meta.dirname, "../../../apps/node/dist/main.js")];

it("the container's liveness and health probes succeed against a server that requires a client certificate", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-live-"));
  const [cert, key] = [join(folder, "n1.pem"), join(folder, "n1.key")];
  try {
    await run(process.execPath, [...quorate, "cert", "n1=127.0.0.1", "--out", folder]);
    const own = { cert: readFileSync(cert), key: readFileSync(key), ca: readFileSync(join(folder, "ca.pem")) };
    const requestedPaths: (string | undefined)[] = [];
    const node = createServer({ ...own, requestCert: true, rejectUnauthorized: true }, ({ url }, response) => {
      requestedPaths.push(url);
      response.end();
    });
    await once(node.listen(0, "127.0.0.1"), "listening");
    try {
      const url = `https://127.0.0.1:${(node.address() as AddressInfo).port}`;
      const env = { QUORATE_LISTEN_HTTP_URL: url, QUORATE_CERT_FILE: cert, QUORATE_KEY_FILE: key };
      for (const verb of ["live", "healthy"]) {
        await run(process.execPath, [join(import.meta.dirname, "main.ts"), verb], { env });
      }
      expect(requestedPaths).toEqual(["/livez", "/healthz"]);
    } finally {
      node.close();
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
});
