import { editDistance } from "@quorate/primitives";
import { environmentName, flags } from "../start/settings/flags.ts";

/** Every environment variable that quorate reads: server flags, client flags and test hooks. */
export const knownVariables: readonly string[] = [
  ...flags.map(({ name }) => name),
  "config-file",
  "endpoints",
  "discovery",
  "cluster-id",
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
].map(environmentName);

/** Kubernetes sets these for every service, whose name may be that of a setting, as in `quorate-discovery`. */
const serviceLink = /_(SERVICE_(HOST|PORT(_\w+)?)|PORT(_\d+_\w+)?)$/;

/**
 * Returns an error message if a variable is a near miss of a known one. Other unknown variables are ignored, because
 * images and scripts have their own.
 */
export function findMisspelledVariable(environment: Readonly<Record<string, string | undefined>>): string | undefined {
  for (const [name, value] of Object.entries(environment)) {
    if (value === undefined || value === "" || serviceLink.test(name)) continue;
    // Variable names are case-insensitive on Windows.
    if (knownVariables.includes(name.toUpperCase()) && environment[name.toUpperCase()] === value) continue;
    // Scripts may have their own QUORATE_WAIT.
    const meant = name === "QUORATE_WAIT" ? undefined : findMeantVariable(name, "QUORATE", knownVariables);
    if (meant !== undefined) return `unknown environment variable ${name}; did you mean ${meant}?`;
  }
  return undefined;
}

/** The variable of which `name` is a near miss, if any. All of `known` start with `prefix` and an underscore. */
export function findMeantVariable(name: string, prefix: string, known: readonly string[]): string | undefined {
  const given = lettersOf(name);
  // The prefix may be misspelled too. Most variables are unrelated, so compare it first.
  if (editDistance(given.slice(0, prefix.length), prefix) > 2) return undefined;
  const hasPrefix = name.toUpperCase().startsWith(`${prefix}_`);
  const near = known.flatMap((variable) => {
    const meant = lettersOf(variable);
    const distance = editDistance(given, meant);
    const isNear = hasPrefix ? isSimilar(given.slice(prefix.length), meant.slice(prefix.length)) : distance <= 1;
    return isNear ? [{ variable, distance }] : [];
  });
  return near.toSorted((a, b) => a.distance - b.distance)[0]?.variable;
}

function lettersOf(name: string): string {
  return name.toUpperCase().replaceAll(/[^A-Z0-9]/g, "");
}

/** Matches an abbreviation, an extension of a long name, or a name with at most one edit per four letters. */
function isSimilar(given: string, meant: string): boolean {
  if ((given.length >= 4 && meant.startsWith(given)) || (meant.length >= 6 && given.startsWith(meant))) return true;
  return editDistance(given, meant) <= Math.max(1, Math.floor(meant.length / 4));
}
