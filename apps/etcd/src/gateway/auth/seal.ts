import { type AuthChange, type Client, QuorateError } from "@quorate/client";

/**
 * Closes the native keys of a namespace to callers without credentials, or opens them (R79). The client keeps its
 * access. Rejects below format level 9.
 */
export async function sealNamespace(client: Pick<Client, "auth">, namespace: string, enabled: boolean): Promise<void> {
  await client.auth.change({ seal: { namespace, enabled } } as unknown as AuthChange);
}

/** Lets a gateway serve during an upgrade, while its nodes have no seals yet. It repeats its seal until they have. */
export function ignoreOlderCluster(error: unknown): void {
  if (!(error instanceof QuorateError && error.metadata["field"] === "change")) throw error;
}
