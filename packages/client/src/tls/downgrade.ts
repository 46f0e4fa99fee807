/**
 * Whether using a URL that the cluster advertises would send tokens and data in plaintext for a client that was
 * configured with TLS endpoints. A plaintext URL that the caller listed is not a downgrade.
 */
export function isDowngrade(url: string, configured: readonly string[]): boolean {
  return !isTls(url) && !configured.includes(url) && configured.some(isTls);
}

function isTls(url: string): boolean {
  return url.startsWith("https:");
}
