/** `ovnha completion`: a script for the shell, made from the definition of the commands. */
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { type CommandNode, treeOf } from "./tree.ts";

const HELP = `
Examples:
  ovnha completion bash > /etc/bash_completion.d/ovnha
  ovnha completion zsh > /usr/local/share/zsh/site-functions/_ovnha
  ovnha completion fish > ~/.config/fish/completions/ovnha.fish`;

const SHELLS: Readonly<Record<string, (tree: CommandNode) => string>> = { bash, zsh, fish };

export function define(command: Command, { terminal, end, definition }: CommandContext): void {
  command
    .argument("<shell>", "bash, zsh or fish")
    .addHelpText("after", HELP)
    .action(async (name: string) => {
      const script = Object.hasOwn(SHELLS, name) ? SHELLS[name] : undefined;
      if (script === undefined)
        throw new UsageError(`unsupported shell "${name}". Choose one of: ${Object.keys(SHELLS).join(", ")}`);
      terminal.out(script(treeOf(await definition())));
      end(EXIT.good);
    });
}

function nodesOf(node: CommandNode): CommandNode[] {
  return [node, ...node.commands.flatMap(nodesOf)];
}

/** The words that can follow a command: its commands, else its options. */
function wordsOf({ commands, options }: CommandNode): string[] {
  return commands.length > 0
    ? [...commands.map(({ path }) => path.at(-1) ?? ""), "--help"]
    : [...options.map(({ long }) => long), "--help"];
}

/** Options whose value is not a path: nothing is offered for them. */
function valueOptions(tree: CommandNode): string[] {
  const options = nodesOf(tree).flatMap((node) => node.options);
  const withFile = new Set(options.filter(({ takesFile }) => takesFile).map(({ long }) => long));
  return [
    ...new Set(options.filter(({ takesValue, long }) => takesValue && !withFile.has(long)).map(({ long }) => long)),
  ];
}

function bash(tree: CommandNode): string {
  const groups = tree.commands.filter(({ commands }) => commands.length > 0).map(({ path }) => path[0]);
  const cases = nodesOf(tree).map((node) => `    "${node.path.join(" ")}") words="${wordsOf(node).join(" ")}" ;;`);
  return `# bash completion for ovnha; printed by "ovnha completion bash"
_ovnha() {
  local word=\${COMP_WORDS[COMP_CWORD]} before=\${COMP_WORDS[COMP_CWORD-1]} command="" words=""
  case $before in ${valueOptions(tree).join("|")}) return ;; esac
  if ((COMP_CWORD > 1)); then
    command=\${COMP_WORDS[1]}
    case $command in ${groups.join("|")}) ((COMP_CWORD > 2)) && command+=" \${COMP_WORDS[2]}" ;; esac
  fi
  case $command in
${cases.join("\n")}
  esac
  if [[ $word == -* || ! $words == -* ]]; then COMPREPLY=($(compgen -W "$words" -- "$word")); fi
}
complete -o default -F _ovnha ovnha
`;
}

/** In single quotes, for zsh and fish. */
function quote(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

function zsh(tree: CommandNode): string {
  const describe = (node: CommandNode): string => {
    const entries =
      node.commands.length > 0
        ? node.commands.map(({ path, summary }) => [path.at(-1) ?? "", summary] as const)
        : node.options.map(({ long, about }) => [long, about] as const);
    const items = entries.map(([word, about]) => quote(`${word}:${about.replaceAll(":", " -")}`));
    return `    ${quote(node.path.join(" "))}) items=(${items.join(" ")}) ;;`;
  };
  const groups = tree.commands.filter(({ commands }) => commands.length > 0).map(({ path }) => path[0]);
  return `#compdef ovnha
# zsh completion for ovnha; printed by "ovnha completion zsh"
_ovnha() {
  local command="" 
  local -a items
  case $words[CURRENT-1] in ${valueOptions(tree).join("|")}) return ;; esac
  if ((CURRENT > 2)); then
    command=$words[2]
    case $command in ${groups.join("|")}) ((CURRENT > 3)) && command+=" $words[3]" ;; esac
  fi
  case $command in
${nodesOf(tree).map(describe).join("\n")}
  esac
  if [[ $words[CURRENT] == -* || $items[1] != -* ]]; then _describe command items; else _files; fi
}
compdef _ovnha ovnha
`.replace('command="" \n', 'command=""\n');
}

function fish(tree: CommandNode): string {
  const lines = nodesOf(tree).flatMap((node) => {
    const condition = quote(`__ovnha_at ${node.path.join(" ")}`.trim());
    const commands = node.commands.map(
      ({ path, summary }) => `complete -c ovnha -f -n ${condition} -a ${path.at(-1)} -d ${quote(summary)}`,
    );
    const options = node.options.map(({ long, about, takesValue, takesFile }) => {
      const value = takesFile ? " -r -F" : takesValue ? " -x" : "";
      return `complete -c ovnha -n ${condition} -l ${long.slice(2)}${value} -d ${quote(about)}`;
    });
    return [...commands, ...(node.commands.length > 0 ? [] : options)];
  });
  const groups = tree.commands.filter(({ commands }) => commands.length > 0).map(({ path }) => path[0]);
  return `# fish completion for ovnha; printed by "ovnha completion fish"
function __ovnha_at
  set -l words (commandline -opc)[2..-1]
  set -l depth 1
  contains -- "$words[1]" ${groups.join(" ")}; and set depth 2
  test "$words[1..$depth]" = "$argv"
end
${lines.join("\n")}
`;
}
