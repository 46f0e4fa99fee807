import { type Mutant, byTest } from "../mutant.ts";

/** Mutants of the checks of options and text files. */
export const input: readonly Mutant[] = [
  {
    name: "unknown-option-ignored",
    rule: "R28",
    breaks: "a call ignores an option that it does not know",
    rewrites: [
      {
        file: "packages/primitives/src/options.ts",
        from: "if (Object.hasOwn(names, name) || Object.hasOwn(shared, name)) continue;",
        to: "if (true) continue;",
      },
    ],
    killer: byTest("packages/client/src/input/options.io.test.ts", "is rejected by saveBackup"),
  },
  {
    name: "passphrase-in-any-encoding",
    rule: "R28",
    breaks: "a passphrase in another encoding encrypts a backup with another key",
    rewrites: [
      { file: "apps/node/src/backup/format/passphrase.ts", from: "Buffer.from(decodeText(content))", to: "content" },
    ],
    killer: byTest("apps/node/src/backup/format/passphrase.test.ts", "encrypts no new backup"),
  },
];
