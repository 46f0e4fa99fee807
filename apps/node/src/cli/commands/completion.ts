import { type Command, Argument, type Option } from "commander";
import { logFormats, logLevels } from "../../base/log-options.ts";
import type { StartRole } from "../../start/settings/bootstrap-mode.ts";
import type { Shell } from "../shell.ts";
import { defineCommand } from "../command.ts";
import {
  type Flag,
  type CommandCompletions,
  type FlagValues,
  generateBashScript,
  generateFishScript,
  generateZshScript,
} from "./completion-scripts.ts";

const scripts = { bash: generateBashScript, zsh: generateZshScript, fish: generateFishScript } as const;
const shells = Object.keys(scripts) as (keyof typeof scripts)[];

/** The values of the flags that accept a fixed set, but validate it without commander. */
const flagChoices: Readonly<Record<string, readonly string[]>> = {
  "-w, --write-out <format>": ["simple", "json", "table"],
  "--order <order>": ["ascend", "descend"],
  "--role <role>": ["voter", "standby", "witness"] satisfies readonly StartRole[],
  "--log-level <level>": logLevels,
  "--log-format <format>": logFormats,
};

/** `quorate completion bash|zsh|fish`: prints a completion script for the command tree `program`. */
export function completionCommand(shell: Shell, program: Command): Command {
  const command = defineCommand("completion", "print a shell completion script", [
    "completion bash >/etc/bash_completion.d/quorate   # or in ~/.bashrc: source <(quorate completion bash)",
    "completion zsh >~/.zfunc/_quorate                 # a directory in $fpath",
    "completion fish >~/.config/fish/completions/quorate.fish",
  ]);
  return command
    .addArgument(new Argument("<shell>", "the shell to generate the script for").choices(shells))
    .action((name: keyof typeof scripts) => {
      shell.stdout.write(scripts[name](collectCompletions(program)));
    });
}

/** Collects the subcommands and flags of a command and of all its descendants. */
function collectCompletions(command: Command, path = ""): readonly CommandCompletions[] {
  const help = command.createHelp();
  const subcommands = help.visibleCommands(command);
  const [first] = command.registeredArguments;
  const completions = {
    path,
    words: [
      ...subcommands.map((each) => ({ word: each.name(), about: each.description() })),
      ...(first?.argChoices ?? []).map((word) => ({ word, about: first?.description ?? "" })),
    ],
    flags: help.visibleOptions(command).map(toCompletionFlag),
    takesFiles: command.registeredArguments.some((argument) => isFile(argument.name()) || isFolder(argument.name())),
  };
  return [completions, ...command.commands.flatMap((each) => collectCompletions(each, `${path} ${each.name()}`))];
}

function toCompletionFlag(option: Option): Flag {
  const names = [option.short, option.long].filter((name) => typeof name === "string");
  return { names, about: option.description, values: flagValuesOf(option) };
}

function flagValuesOf({ argChoices, flags, required, optional }: Option): FlagValues {
  if (!required && !optional) return "none";
  const chosen = argChoices ?? flagChoices[flags];
  if (chosen !== undefined) return chosen;
  const [, name = ""] = /[<[](.*)[>\]]/.exec(flags) ?? [];
  return isFolder(name) ? "folders" : isFile(name) ? "files" : "any";
}

function isFile(name: string): boolean {
  return /^files?$/.test(name);
}

function isFolder(name: string): boolean {
  return /^(director(y|ies)|folder)$/.test(name);
}
