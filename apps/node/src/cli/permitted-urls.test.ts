import { expect, it } from "vitest";
import { restrictToPermittedUrls } from "./permitted-urls.ts";

const send = async (endpoint: string): Promise<string> => endpoint;

it("a CLI command with a TLS endpoint does not contact a member's plaintext URL", async () => {
  const visit = restrictToPermittedUrls(["https://proxy:443"], true, send);
  await expect(visit("https://n1:4270")).resolves.toBe("https://n1:4270");
  await expect(visit("http://n1:4270")).rejects.toThrow("was not contacted: it is a plaintext URL");
});

it("a CLI command contacts only the configured endpoints if discovery is disabled", async () => {
  const visit = restrictToPermittedUrls(["https://proxy:443"], false, send);
  await expect(visit("https://proxy:443")).resolves.toBe("https://proxy:443");
  await expect(visit("https://n1:4270")).rejects.toThrow("was not contacted: discovery is disabled");
});
