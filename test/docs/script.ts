import { join } from "node:path";
import type { Step } from "./steps.ts";

/** The line that a script prints before each step, and with `end` after the last. */
export function stepMarker(place: string): string {
  return `\n### ${place}\n`;
}

/**
 * A Bash script that runs `setup` and then the steps, and stops at the first failing command. System directories in the
 * examples are moved below `directory`.
 */
export function buildScript(setup: string, steps: readonly Step[], directory: string): string {
  const printMarkerCommand = (place: string): string => `printf %s '${stepMarker(place)}'`;
  const lines = [
    setup,
    ...steps.flatMap((step) => [step.before ?? "", printMarkerCommand(step.place), commandsOf(step), step.after ?? ""]),
    printMarkerCommand("end"),
  ];
  const body = lines.join("\n").replaceAll(/(?<=[\s"=:>'])\/(?=(etc|var|backups)\b)/g, () => `${directory}/`);
  return `source '${join(import.meta.dirname, "session.sh")}'\n${body}\n`;
}

/** The code of a step with its placeholder replaced and, for a program, with the code that surrounds it. */
export function sourceOf(step: Step): string {
  const code = step.replace === undefined ? step.code : step.code.replace(...step.replace);
  if (step.action !== "program") return code;
  return [clientPrelude(code), step.prelude ?? "", code, step.epilogue ?? ""].join("\n");
}

function commandsOf(step: Step): string {
  const code = sourceOf(step);
  if (step.file !== undefined) return saveFileCommand(step.file, code);
  if (step.action !== "program") return code.replaceAll(/(?<= )CLONE(?=\/)/g, '"$$CLONE"');
  const file = step.language === "ts" ? "example.mts" : "example.mjs";
  const command = step.until === undefined ? `node ${file}` : `background_until '${step.until}' node ${file}`;
  return `${saveFileCommand(file, code)}\n${command}`;
}

function saveFileCommand(file: string, text: string): string {
  return `cat >${file} <<'END_OF_BLOCK'\n${text.replace(/\n$/, "")}\nEND_OF_BLOCK`;
}

/** Declares `client` for a fragment that uses it. It is closed last, after the fragment's own `using` declarations. */
function clientPrelude(code: string): string {
  if (!/\bclient\./.test(code) || /\b(const|using) client\b|"@quorate\/testing"/.test(code)) return "";
  return `import { connect } from "@quorate/client";
    const client = connect({ endpoints: ["http://127.0.0.1:4270"] });
    using closing = { [Symbol.dispose]: () => client.close() };`;
}
