import type { CodeBlock } from "./blocks.ts";
import { type BlockContext, contexts } from "./contexts.ts";

/** A block with its context, and what the test does with it. */
export interface Step extends CodeBlock, BlockContext {
  /**
   * - `install`: a shell block that starts with `npm init` or `npm install`. It runs first, with network access.
   * - `shell`, `program`: runs in the page's Bash session.
   * - `save`: is written to a file, which a later step uses.
   * - `text`: is sample output or a diagram, and says so with the language `text`.
   * - `not-run`: has a reason in its context.
   * - `unknown`: none of these, which fails `coverage.test.ts`.
   */
  readonly action: "install" | "shell" | "program" | "save" | "text" | "not-run" | "unknown";
}

/** Joins the blocks of a page with their contexts. */
export function buildSteps(page: string, blocks: readonly CodeBlock[]): readonly Step[] {
  const known = Object.entries(contexts[page]?.blocks ?? {});
  return blocks.map((block) => {
    const context = known.find(([excerpt]) => block.code.includes(excerpt))?.[1];
    const step = { ...block, ...context, file: context?.saveAs ?? block.file };
    return { ...step, action: classifyBlock(step) };
  });
}

/** Whether the test executes the step. */
export function isExecuted({ action }: Step): boolean {
  return ["install", "shell", "program", "save"].includes(action);
}

function classifyBlock({ language, code, file, notRun }: CodeBlock & BlockContext): Step["action"] {
  if (notRun !== undefined) return "not-run";
  if (file !== undefined) return "save";
  if (language === "sh") return /^npm (init|install) /.test(code) ? "install" : "shell";
  if (language === "ts" || language === "js") return "program";
  return language === "text" ? "text" : "unknown";
}
