// Checks that the protocol rules and their citations agree.

/** The pages in this folder define the rules. The page with the same name is their index. */
const rulesPath = "docs/internals/rules";

/** Rule numbers start at R1. R0 is excluded, because tests use it as a placeholder. A suffix makes a citation undefined. */
const citation = /(?<!%)\b(?:[ER][1-9]\d?|[GTW][1-9])[a-z]?\b/g;
const heading = /^#+ ([EGRTW]\d+) /gm;

/** Finds rules that are cited but not defined, or defined but never cited. `texts` are the sources by path. */
export function findRuleProblems(texts: ReadonlyMap<string, string>): readonly string[] {
  const rules = [...texts].flatMap(([file, text]) => (file.startsWith(rulesPath) ? [text] : [])).join("\n");
  const written = new Set([...rules.matchAll(heading)].map(([, rule]) => rule));
  const cited = new Map<string, string>();
  for (const [file, text] of texts) {
    // A hash in the lockfile can look like a citation.
    if (file.startsWith(rulesPath) || file === "pnpm-lock.yaml") continue;
    for (const [rule] of text.matchAll(citation)) if (!cited.has(rule)) cited.set(rule, file);
  }
  return [
    ...[...cited]
      .filter(([rule]) => !written.has(rule))
      .map(([rule, file]) => `${file}: cites ${rule}, which is not defined in ${rulesPath}`),
    ...[...written].filter((rule) => !cited.has(rule ?? "")).map((rule) => `${rulesPath}: nothing cites ${rule}`),
  ];
}
