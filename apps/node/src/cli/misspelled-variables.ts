import { editDistance } from "@quorate/primitives";
import { environmentName, flags } from "../start/settings/flags.ts";

const prefix = /^quorate_/i;

/** Every environment variable that quorate reads: server flags, client flags and test hooks. */
const known: ReadonlySet<string> = new Set(
  [
    ...flags.map(({ name }) => name),
    "config-file",
    "endpoints",
    "discovery",
    "timeout",
    "token",
    "token-file",
    "failpoint",
    "unsafe-failpoints",
    "fence",
    "cacert",
    "cert",
    "key",
    "insecure-skip-tls-verify",
  ].map(environmentName),
);

/**
 * Returns an error message if a QUORATE_ variable looks like a misspelling of a known one. Other unknown variables are
 * ignored, because Kubernetes defines some for every service, and images and scripts have their own.
 */
export function findMisspelledVariable(environment: Readonly<Record<string, string | undefined>>): string | undefined {
  for (const [name, value] of Object.entries(environment)) {
    if (!prefix.test(name) || value === undefined || value === "") continue;
    // Variable names are case-insensitive on Windows.
    if (known.has(name.toUpperCase()) && environment[name.toUpperCase()] === value) continue;
    const meant = [...known].find((candidate) => isSimilar(normalizeName(name), normalizeName(candidate)));
    if (meant !== undefined) return `unknown environment variable ${name}; did you mean ${meant}?`;
  }
  return undefined;
}

function normalizeName(name: string): string {
  return name
    .replace(prefix, "")
    .replaceAll(/[^A-Za-z0-9]/g, "")
    .toUpperCase();
}

/** Matches an abbreviation, an extension of a long name, or a name with at most one edit per four letters. */
function isSimilar(given: string, meant: string): boolean {
  // Scripts may have their own QUORATE_WAIT.
  if (given.length >= 4 && given !== "WAIT" && meant.startsWith(given)) return true;
  // Kubernetes defines QUORATE_DISCOVERY_PORT for a service named quorate-discovery.
  if (meant.length >= 6 && meant !== "DISCOVERY" && given.startsWith(meant)) return true;
  return editDistance(given, meant) <= Math.floor(meant.length / 4);
}
