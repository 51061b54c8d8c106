/** Recorded output of real servers, and what tickets do to it. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { PasteReport } from "../../src/core.ts";
import { explainPaste } from "../../src/paste/explain.ts";

const FIXTURES = join(import.meta.dirname, "../fixtures");

export function fixture(path: string): string {
  return readFileSync(join(FIXTURES, path), "utf8");
}

/** Terminal sessions on three servers of release 3.1: prompts, statuses and the ends of logs. */
export const SESSIONS: readonly string[] = ["healthy", "lost-quorum", "second-cluster"].map((name) =>
  fixture(`paste/${name}.txt`),
);

/** One status each. */
export const STATUSES: readonly string[] = ["lab", "states"]
  .flatMap((folder) => readdirSync(join(FIXTURES, folder)).map((name) => `${folder}/${name}`))
  .filter((path) => path.endsWith(".txt"))
  .map(fixture)
  .filter((text) => text.includes("\nServers:"));

/** Returns the output of each command of a session. */
export function outputsOf(session: string): string[] {
  return session.split(/^root@.*\n/m).slice(1);
}

type Disguise = (text: string) => string;

function eachLine(change: (line: string, index: number) => string): Disguise {
  return (text) => `${text.replace(/\n$/, "").split("\n").map(change).join("\n")}\n`;
}

const clock = (index: number): string => `10:${String(10 + (index % 50))}:07`;

/** A text has one of each of the following three kinds, in this order. */
export const PREFIXES: Readonly<Record<string, Disguise>> = {
  none: (text) => text,
  journalctl: eachLine((line, index) => `Mar  3 ${clock(index)} node-1 ovn-ctl[4711]: ${line}`),
  rsyslog: eachLine((line, index) => `2024-03-03T${clock(index)}.123456+01:00 node-1 ovn-ctl[${index}]: ${line}`),
  kubectl: eachLine((line, index) => `[pod/ovn-central-0/ovn-central] 2024-03-03T${clock(index)}.123456789Z ${line}`),
  cri: eachLine((line, index) => `2024-03-03T${clock(index)}.123456789Z stdout F ${line}`),
  pdsh: eachLine((line) => `10.0.0.1: ${line}`),
  grep: eachLine((line) => `sos/status.txt:${line}`),
  "grep -n -A": eachLine((line, index) => (index % 9 ? `out.txt-${index}-${line}` : `out.txt:${index}:${line}`)),
  "cat -n": eachLine((line, index) => `${String(index + 1).padStart(6)}\t${line}`),
  chat: eachLine((line, index) => `[${clock(index)}] <ann> ${line}`),
  colours: eachLine((line) => `\u001B[01;32m${line.replace(":", "\u001B[m\u001B[K:")}\u001B[0m`),
};

export const LAYOUTS: Readonly<Record<string, Disguise>> = {
  none: (text) => text,
  indented: eachLine((line) => `\t  ${line}`),
  "indent lost": eachLine((line) => line.trim()),
  quoted: eachLine((line) => `> > ${line}`),
  "double spaced": eachLine((line) => `${line}\n`),
  fenced: (text) => `Hello,\n\nName: Ann\nStatus: open\nwe see this:\n\`\`\`text\n${text.trimEnd()}\`\`\`\nAny idea?\n`,
  jira: (text) => `h2. Output\n{code:bash}${text}{code}\n`,
};

export const ENCODINGS: Readonly<Record<string, Disguise>> = {
  none: (text) => text,
  "CR LF": (text) => `\uFEFF${text.replaceAll("\n", "\r\n")}`,
  "no-break spaces": (text) => text.replaceAll(" ", "\u00A0"),
  html: (text) =>
    text.replaceAll("<", "&lt;").replaceAll(">", "&gt;").replaceAll('"', "&quot;").replaceAll("  ", " &nbsp;"),
  "UTF-16 read as UTF-8": (text) => text.replace(/./gs, "$&\0"),
  "no last line break": (text) => text.trimEnd(),
};

/** These change the line breaks. */
export const BREAKS: Readonly<Record<string, Disguise>> = {
  "mail of 72 columns": eachLine((line) => `> ${line.replace(/(?=.{71})(.{1,70}) /g, "$1\n> ")}`),
  "terminal of 80 columns": eachLine((line) => line.replace(/.{80}(?=.)/g, "$&\n")),
  "terminal of 60 columns": eachLine((line) => line.replace(/.{60}(?=.)/g, "$&\n")),
  "YAML of Ansible": eachLine((line) => `  - '${line.replaceAll("'", "''")}'`),
  "a box": eachLine((line) => `│ ${line.padEnd(100)} │`),
  "a table": eachLine((line) => `| ${line.padEnd(100)} |`),
  "corrected arrows": (text) => text.replace(/->(?=[0-9a-f]{4}\b)/g, "→").replace(/<-(?=[0-9a-f]{4}\b)/g, "←"),
  "a saved mail": (text) =>
    `Content-Transfer-Encoding: quoted-printable\n\n${text.replaceAll("=", "=3D").replace(/.{75}(?=.)/g, "$&=\n")}`,
  "the log of Docker": eachLine((line) => JSON.stringify({ log: `${line}\n`, time: "2024-03-03T10:10:07.1Z" })),
  "the journal as JSON": eachLine((line) =>
    JSON.stringify({ __REALTIME_TIMESTAMP: "1709460607000000", MESSAGE: line }),
  ),
  "stdout_lines of Ansible": (text) => JSON.stringify({ stdout_lines: text.split("\n") }, undefined, 4),
};

/** What a report claims, without the places in the text. */
export function claimsOf({ health, verdict, statuses, logs, errors, next }: PasteReport): object {
  return {
    ...{ health, next },
    // A quoted log line keeps the marks of its disguise.
    verdict: verdict.databases.map((one) => ({
      ...one,
      findings: one.findings.map((finding) =>
        finding.evidence.some(({ source }) => source === "log") ? [finding.code, finding.severity] : finding,
      ),
    })),
    statuses: statuses.map(({ status, cut, member }) => ({ status, cut, member })),
    logs: logs.flatMap(({ findings, to }) => findings.map(({ code, severity }) => ({ code, severity, to }))),
    errors: errors.map(({ meaning }) => meaning),
  };
}

export function codesOf({ verdict, logs }: PasteReport): string[] {
  const all = new Set([...verdict.databases, ...logs].flatMap(({ findings }) => findings));
  return [...all].map(({ code }) => code);
}

/** Returns all the advice about the logs in a text. */
export function adviceIn(text: string): string {
  const texts = explainPaste(text).logs.flatMap(({ findings, notices = [], notes = [] }) => [
    ...findings.map(({ remedy }) => remedy.text),
    ...notices.map(({ remedy }) => remedy),
    ...notes.map(({ meaning }) => meaning),
  ]);
  return texts.join("\n");
}
