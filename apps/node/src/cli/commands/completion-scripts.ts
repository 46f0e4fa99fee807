/** The value that a flag takes: none, anything, a path, or one of a fixed set. */
export type FlagValues = "none" | "any" | "files" | "folders" | readonly string[];

export interface Flag {
  /** The flag's names, including their dashes. */
  readonly names: readonly string[];
  readonly about: string;
  readonly values: FlagValues;
}

/** The completions that are available after one command path. */
export interface CommandCompletions {
  /** The command names that lead here, each preceded by a space. Empty for the top level. */
  readonly path: string;
  readonly words: readonly { readonly word: string; readonly about: string }[];
  readonly flags: readonly Flag[];
  readonly takesFiles: boolean;
}

// Each script derives the command path from the words before the cursor. It skips flag values, and treats everything
// after -- as the user's own command.

/** A script for bash 3.2 and later. */
export function generateBashScript(commands: readonly CommandCompletions[]): string {
  const values = groupFlagsByValues(commands).map(({ patterns, values }) => {
    const found =
      values === "files"
        ? "_quorate_files"
        : `COMPREPLY=($(compgen ${values === "folders" ? "-d" : `-W ${shellQuote(values.join(" "))}`} -- "$current"))`;
    return `    ${patterns}) ${found}; return ;;`;
  });
  const cases = commands.map(({ path, words, flags, takesFiles }) => {
    const [subcommands, options] = [words.map(({ word }) => word), flags.flatMap(({ names }) => names)];
    return `    ${shellQuote(path)}) words=${shellQuote(subcommands.join(" "))} flags=${shellQuote(options.join(" "))} files=${takesFiles ? 1 : ""} ;;`;
  });
  return `# bash completion for quorate
_quorate_files() {
  compopt -o default 2>/dev/null || COMPREPLY=($(compgen -f -- "$current"))
}
_quorate() {
  local path='' flag='' words='' flags='' files='' word i current="\${COMP_WORDS[COMP_CWORD]}"
  COMPREPLY=()
  for ((i = 1; i < COMP_CWORD; i++)); do
    word="\${COMP_WORDS[i]}"
    # Bash has three words where --flag=value is one.
    if [[ -n $flag ]]; then [[ $word == = ]] || flag=''; continue; fi
    case "$word" in
    --) _quorate_files; return ;;
    ${valuedFlags(commands).join("|")}) flag="$word"; continue ;;
    esac
    case "$path $word" in
    ${quotedPaths(commands).join("|")}) path="$path $word" ;;
    esac
  done
  if [[ $current == = ]]; then current=''; fi
  case "$path $flag" in
${values.join("\n")}
  esac
  if [[ -n $flag ]]; then return; fi
  case "$path" in
${cases.join("\n")}
  esac
  if [[ $current == -* ]]; then words="$flags"; files=''; fi
  COMPREPLY=($(compgen -W "$words" -- "$current"))
  if [[ -n $files ]]; then _quorate_files; fi
}
complete -F _quorate quorate
`;
}

/** A script for zsh, to be sourced or placed in a directory in `fpath`. */
export function generateZshScript(commands: readonly CommandCompletions[]): string {
  const values = groupFlagsByValues(commands).map(({ patterns, values }) => {
    const found =
      values === "files"
        ? "_files"
        : values === "folders"
          ? "_files -/"
          : `compadd -- ${values.map(shellQuote).join(" ")}`;
    return `    (${patterns}) ${found}; return ;;`;
  });
  const formatEntry = (word: string, about: string): string => shellQuote(`${word}:${about.replaceAll(":", "\\:")}`);
  const cases = commands.map(({ path, words, flags, takesFiles }) => {
    const found = words.map(({ word, about }) => formatEntry(word, about)).join(" ");
    const options = flags.flatMap(({ names, about }) => names.map((name) => formatEntry(name, about))).join(" ");
    return `    (${shellQuote(path)}) subcommands=(${found}); flags=(${options}); files=${takesFiles ? 1 : "''"} ;;`;
  });
  return `#compdef quorate
_quorate() {
  local at='' flag='' files='' word i
  local -a subcommands flags
  for ((i = 2; i < CURRENT; i++)); do
    word="\${words[i]}"
    if [[ -n $flag ]]; then flag=''; continue; fi
    case "$word" in
    (--) words=("\${(@)words[i+1,-1]}"); ((CURRENT -= i)); _normal; return ;;
    (${valuedFlags(commands).join("|")}) flag="$word"; continue ;;
    esac
    case "$at $word" in
    (${quotedPaths(commands).join("|")}) at="$at $word" ;;
    esac
  done
  if [[ -z $flag && $PREFIX == --*=* ]]; then flag="\${PREFIX%%=*}"; compset -P '*='; fi
  case "$at $flag" in
${values.join("\n")}
  esac
  if [[ -n $flag ]]; then return 1; fi
  case "$at" in
${cases.join("\n")}
  esac
  if [[ $PREFIX == -* ]]; then _describe -o flag flags; return; fi
  _describe command subcommands
  if [[ -n $files ]]; then _files; fi
}
if [[ $funcstack[1] == _quorate ]]; then _quorate "$@"; else compdef _quorate quorate; fi
`;
}

/** A script for fish. */
export function generateFishScript(commands: readonly CommandCompletions[]): string {
  const lines = commands.flatMap(({ path, words, flags, takesFiles }) => {
    const here = `complete -c quorate -n ${shellQuote(`__quorate_at "${path}"`)}`;
    return [
      ...words.map(({ word, about }) => `${here} -a ${shellQuote(word)} -d ${shellQuote(about)}`),
      ...flags.map(({ names, about, values }) => {
        const named = names.map((name) => (name.startsWith("--") ? `-l ${name.slice(2)}` : `-s ${name.slice(1)}`));
        return `${here} ${named.join(" ")}${formatFishValues(values)} -d ${shellQuote(about)}`;
      }),
      ...(takesFiles ? [`${here} -F`] : []),
    ];
  });
  return `# fish completion for quorate
function __quorate_at
  set -l at ''
  set -l flag ''
  set -l given (commandline -opc)
  for word in $given[2..-1]
    if test -n "$flag"
      set flag ''
    else if test "$word" = --
      return 1
    else if contains -- "$word" ${valuedFlags(commands).join(" ")}
      set flag "$word"
    else if contains -- "$at $word" ${quotedPaths(commands).join(" ")}
      set at "$at $word"
    end
  end
  test "$at" = "$argv[1]"
end
complete -c quorate -f
${lines.join("\n")}
`;
}

function formatFishValues(values: FlagValues): string {
  if (values === "none") return "";
  if (values === "any") return " -x";
  if (values === "files") return " -r -F";
  return values === "folders" ? " -x -a '(__fish_complete_directories)'" : ` -x -a ${shellQuote(values.join(" "))}`;
}

/** The names of the flags that take a value. */
function valuedFlags(commands: readonly CommandCompletions[]): readonly string[] {
  const valued = commands.flatMap(({ flags }) => flags).filter(({ values }) => values !== "none");
  return [...new Set(valued.flatMap(({ names }) => names))];
}

function quotedPaths(commands: readonly CommandCompletions[]): readonly string[] {
  return commands.flatMap(({ path }) => (path === "" ? [] : shellQuote(path)));
}

/** Returns a `case` pattern for each kind of value. It includes the path, because commands can give a flag different values. */
function groupFlagsByValues(commands: readonly CommandCompletions[]) {
  const uses = commands.flatMap(({ path, flags }) =>
    flags.flatMap(({ names, values }) =>
      values === "none" || values === "any" ? [] : names.map((name) => ({ words: `${path} ${name}`, values })),
    ),
  );
  const groups = Map.groupBy(uses, ({ values }) => String(values));
  return Array.from(groups.values(), (same) => ({
    patterns: same.map(({ words }) => shellQuote(words)).join("|"),
    values: same[0]?.values ?? [],
  }));
}

/** Quotes a word in a way that all three shells accept. */
function shellQuote(text: string): string {
  return `'${text.replaceAll("'", "’")}'`;
}
