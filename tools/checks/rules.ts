// The rules of docs/internals/rules.md and those who cite them.

/** Where rules are written down, and where their mutants are. */
export const rulesFile = "docs/internals/rules.md";
export const mutantsFolder = "test/mutants/registry";

/** Numbers begin with R1: tests of reports make up R0. */
const citation = /\b(?:R[1-9]\d?|T[1-9])\b/g;
const heading = /^#+ ([RT]\d+) /gm;
/** The last section of the page, which lists the mutants of each rule. */
const watchers = /^## Tests for each rule$[^]*/gm;
const mutantName = /`([a-z]+(?:-[a-z]+)+)`/g;

/**
 * What is wrong between the rules and the rest: a rule that is cited and not written down, one that nobody cites, and a
 * mutant that is named and does not exist. `texts` are the sources by path, and `mutants` is the source of the registry.
 */
export function ruleProblems(texts: ReadonlyMap<string, string>, rules: string, mutants: string): readonly string[] {
  const written = new Set([...rules.matchAll(heading)].map(([, rule]) => rule));
  const cited = new Map<string, string>();
  for (const [file, text] of texts) {
    if (file === rulesFile) continue;
    for (const [rule] of text.matchAll(citation)) if (!cited.has(rule)) cited.set(rule, file);
  }
  const named = [...rules.matchAll(watchers)].flatMap(([words]) =>
    [...words.matchAll(mutantName)].map(([, name]) => name),
  );
  return [
    ...[...cited]
      .filter(([rule]) => !written.has(rule))
      .map(([rule, file]) => `${file}: cites ${rule}, which is not defined in ${rulesFile}`),
    ...[...written].filter((rule) => !cited.has(rule ?? "")).map((rule) => `${rulesFile}: nothing cites ${rule}`),
    ...named
      .filter((name) => !mutants.includes(`"${name}"`))
      .map((name) => `${rulesFile}: ${mutantsFolder} has no ${name}`),
  ];
}
