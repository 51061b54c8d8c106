/** What is not protected yet, for the terminal. */
import type { ProtectionCheck, ProtectionPart, Unprotected } from "@ovnha/operations";
import { problemsText } from "./protection.ts";
import type { SiteFlags } from "../site/options.ts";
import { visibleLine } from "../terminal/output.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";
import { completeCommand, completeCommands } from "./advice.ts";

/** Adds the user's site options to the commands of `ovnha`. */
export function typedUnprotected(found: readonly Unprotected[], flags: SiteFlags): Unprotected[] {
  return found.map((each) => ({ ...each, command: completeCommand(each.command, flags) }));
}

/** The codes of the notices and the missing protections that describe a fault of the same part. */
const CODES_OF_PART: Partial<Record<ProtectionPart["name"], readonly string[]>> = {
  keeper: ["no-keeper", "in-ram"],
  backups: ["no-backups", "backup-stale", "in-ram"],
  "continuous-backup": ["no-continuous-backup", "backup-lagging"],
  offsite: ["offsite-lagging"],
  "disk-guards": ["no-guard"],
};

/** Returns the parts that were set up, but are not known to work. A keeper that cannot alert or act is among them. */
export function lostParts({ parts, repair, warnings = [] }: ProtectionCheck): ProtectionPart[] {
  const ofKeeper = [
    ...warnings.filter(({ code }) => code === "alerts-undelivered").map(({ text }) => text),
    ...(repair.isBlocked ? [`It could not restore a wiped site now: ${repair.reasons.join("; ")}.`] : []),
  ];
  return [
    ...parts.filter(({ state }) => state === "failing" || state === "unknown"),
    ...ofKeeper.map((text): ProtectionPart => ({ name: "keeper", state: "failing", text })),
  ];
}

/** Prints the lost protection that the notices above have not explained, and then what was never set up. */
export function printProtection(
  terminal: Terminal,
  check: ProtectionCheck,
  notices: readonly { readonly code: string }[],
  flags: SiteFlags,
): void {
  const isAbout = ({ name }: ProtectionPart, code: string): boolean => CODES_OF_PART[name]?.includes(code) === true;
  const lost = lostParts(check).filter((part) => !notices.some(({ code }) => isAbout(part, code)));
  if (lost.length > 0)
    print(terminal, completeCommands(`\n${problemsText(lost)}For details, run \`ovnha protect --check\`.\n`, flags));
  const others = check.unprotected.filter(({ code }) => !lost.some((part) => isAbout(part, code)));
  const weaknesses = (check.warnings ?? [])
    .filter(({ code }) => code !== "alerts-undelivered")
    .map(({ text }) => ({ text: completeCommands(visibleLine(text), flags), command: "" }));
  printUnprotected(terminal, [...typedUnprotected(others, flags), ...weaknesses]);
}

export function printUnprotected(terminal: Terminal, found: readonly Pick<Unprotected, "text" | "command">[]): void {
  if (found.length === 0) return;
  print(terminal, `\n${colours(terminal).bold("Not protected yet")}:\n`);
  for (const { text } of found) print(terminal, `  ${text.replaceAll("\n", "\n    ")}\n`);
  const commands = new Set(found.flatMap(({ command }) => (command === "" ? [] : `  ${command}\n`)));
  // "protect --continuous" also does everything that "protect" does.
  for (const command of commands)
    if (command.includes(" --continuous")) commands.delete(command.replace(" --continuous", ""));
  if (commands.size > 0) terminal.out(`Command:\n${[...commands].join("")}`);
}
