/**
 * The settings that `protect` adds to the site file. They are there and not in the units, so that `doctor`, `recover` and a keeper
 * that is started by hand see them too. The commands contain only the new lines, because the file may hold a password.
 */
import { parseSite } from "@ovnha/cluster/internal";
import type { Site } from "@ovnha/cluster/internal/core";
import { APPEND_TO_SITE, EDIT_SITE, script } from "./host-scripts.ts";
import type { Command, ProtectionPlan, ProtectionStep } from "./types.ts";
import { BACKUPS } from "./units.ts";

type SiteFile = Site & { readonly path: string };
type Edit = { readonly text: string; readonly command: Command };

/** Part of the stored format: the undo finds these exact lines in site files that earlier versions have edited. */
const ADDED = "# added by ovnha protect";
const BACKUPS_LINE = `backups: ${BACKUPS} ${ADDED}`;
const KEEPER_LINE = `keeper: ${ADDED}`;
const HEAL_LINE = `may: [heal] ${ADDED}`;

/** Returns the step that gives the site a backup directory. */
export function nameBackups(site: SiteFile, at: string): Partial<ProtectionPlan> {
  const { text, command } = append(site, `${BACKUPS_LINE}\n`);
  if (parsed(text, site.path) === undefined)
    return {
      blockers: [`${site.path} has no backup directory. Add the key "backups" with a path such as ${BACKUPS}.`],
    };
  const commands = [["mkdir", "-p", "-m", "750", BACKUPS], command];
  return { steps: [{ at, title: `Add "backups: ${BACKUPS}" to ${site.path}`, commands }] };
}

/** Returns the step that sets `keeper.may` to `heal`, and keeps the other settings and the comments. */
export function allowHealing(site: SiteFile, at: string): Partial<ProtectionPlan> {
  const { text, command } = addHealing(site);
  if (parsed(text, site.path)?.keeper?.may?.join() !== "heal")
    return {
      blockers: [
        `Cannot add keeper.may to ${site.path}. Set it to ["heal"] to allow automatic repairs, or to [] to allow none.`,
      ],
    };
  return { steps: [{ at, title: `Set keeper.may to [heal] in ${site.path}`, commands: [command] }] };
}

function addHealing(site: SiteFile): Edit {
  const { text = "", path, keeper } = site;
  if (keeper === undefined) return append(site, `${KEEPER_LINE}\n  ${HEAL_LINE}\n`);
  const [, indent] = /^keeper:[^{\n]*\n(?:\s*#.*\r?\n|\s*\n)*?( +)[^\s#]/m.exec(text) ?? [];
  if (indent === undefined)
    return {
      text: text.replace(/^keeper: *\{/m, "$& may: [heal],"),
      command: script(EDIT_SITE, path, "s/^keeper: *{/& may: [heal],/"),
    };
  return {
    text: text.replace(/^keeper:[^\n]*\n/m, `$&${indent}${HEAL_LINE}\n`),
    command: script(EDIT_SITE, path, `/^keeper:/a\\${indent}${HEAL_LINE}`),
  };
}

function append({ text = "", path }: SiteFile, lines: string): Edit {
  const added = `${text.endsWith("\n") ? "" : "\n"}${lines}`;
  return { text: text + added, command: script(APPEND_TO_SITE, path, added) };
}

/** Returns the step that removes the line of {@link nameBackups}, if it is there. */
export function unnameBackups(site: SiteFile, at: string): ProtectionStep[] {
  if (!linesOf(site).includes(BACKUPS_LINE)) return [];
  const title = `Remove "backups" from ${site.path} (existing backups are kept in ${site.backups})`;
  return [{ at, title, commands: [removeLines(site, [BACKUPS_LINE])] }];
}

/** Returns the step that removes the lines of {@link allowHealing}. The key `keeper` stays if it has other settings. */
export function revokeHealing(site: SiteFile, at: string): ProtectionStep[] {
  const may = linesOf(site).filter((line) => line.trimStart() === HEAL_LINE);
  if (may.length === 0) return [];
  const hasOthers = Object.entries(site.keeper ?? {}).some(([key, value]) => key !== "may" && value !== undefined);
  const key = hasOthers ? [] : linesOf(site).filter((line) => line.startsWith("keeper:"));
  return [{ at, title: `Remove keeper.may from ${site.path}`, commands: [removeLines(site, [...key, ...may])] }];
}

function removeLines({ path }: SiteFile, lines: readonly string[]): Command {
  const deletions = lines.map((line) => `/^${line.replace(/[[\]\\/.*^$]/g, "\\$&")}$/d`);
  return script(EDIT_SITE, path, deletions.join("\n"));
}

function linesOf({ text = "" }: SiteFile): string[] {
  return text.split("\n");
}

function parsed(text: string, path: string): Site | undefined {
  try {
    return parseSite(text, path);
  } catch {
    return undefined;
  }
}
