/** The reference page `docs/reference/commands.md`. */
import type { CommandNode } from "../src/reference/tree.ts";
import { leavesOf } from "../src/reference/tree.ts";

const HEAD = `# Commands of ovnha

This page is generated from the definition of the commands; \`ovnha COMMAND --help\` prints the same. Every command has \`--help\`.
For Kubernetes, every command also takes \`--context\`, \`--namespace\` (\`-n\`) and \`--kubeconfig\`, as kubectl does.

| exit code | |
|---|---|
| 0 | success |
| 1 | warning, failed check or refusal |
| 2 | critical |
| 3 | the result is unknown, or the operation is unfinished |
| 64 | usage error |
| 125 | \`gate -- COMMAND\` did not start the command |
| 130 | interrupted |

\`--json\` prints one object with \`version\`, or one object on each line for \`watch\`. An error is an object with \`error\`, which has \`code\` and
\`message\`. A new key does not change the version.

## Progress

When a command has printed nothing for a few seconds, it reports its progress on standard error. In a pipe or a file, these lines start with
\`progress: \`. The time left covers only the current pass over the named file. \`watch\`, \`keep\` and \`metrics\` report no progress.

Set \`OVNHA_PROGRESS=off\` to turn progress off, for example in a cron job that should send mail only on errors.

A program can subscribe to the \`ovnha:progress\` channel of \`node:diagnostics_channel\`. Events can be frequent, and \`doneBytes\` decreases when a
file is read again.

| Key | Value |
|---|---|
| \`work\` | \`read\`, \`replay\` (of a log), \`hash\`, \`fetch\` (from a host) or \`send\` (to a host) |
| \`path\` | The file being read |
| \`host\` | The remote host, if any |
| \`doneBytes\`, \`totalBytes\` | The current position and the file size |
| \`entry\`, \`entries\` | For \`replay\`, the current log entry and the length of the log |
`;

/** An option that has the same description in this many commands is described only once. */
const COMMON_USES_MIN = 6;

type Option = CommandNode["options"][number];

export function referencePage(tree: CommandNode): string {
  const commands = leavesOf(tree);
  const rows = commands.flatMap(({ options }) => options.map(optionRow));
  const common = new Set(rows.filter((one) => rows.filter((other) => other === one).length >= COMMON_USES_MIN));
  const sections = commands.map((command) => section(command, common));
  return `${HEAD}\n## Common options\n\nEach command below lists the ones that it takes.\n${table([...common])}${sections.join("")}`;
}

function section(command: CommandNode, commonRows: ReadonlySet<string>): string {
  const { path, summary, usage, arguments: given, options } = command;
  const common = options.filter((option) => commonRows.has(optionRow(option)));
  const own = options.filter((option) => !common.includes(option));
  const rows = [...given.map(({ name, about }) => row(name, about)), ...own.map(optionRow)];
  const names = common.map(({ flags }) => `\`${flags.split(" ")[0]}\``).join(", ");
  const footer = names === "" ? "" : `\n[Common options](#common-options): ${names}.\n`;
  return `\n## ovnha ${path.join(" ")}\n\n${sentence(summary)}\n\n    ${usage}\n${table(rows)}${footer}`;
}

function optionRow({ flags, about, usually }: Option): string {
  return row(flags, usually === undefined ? about : `${about}. Default: ${usually}`);
}

function row(name: string, about: string): string {
  return `| \`${name}\` | ${about.replaceAll("|", "\\|")} |\n`;
}

function table(rows: readonly string[]): string {
  return rows.length === 0 ? "" : `\n| | |\n|---|---|\n${rows.join("")}`;
}

function sentence(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}
