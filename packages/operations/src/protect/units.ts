/** The units that `protect` installs. Their texts are the shipped files, with the paths and the units of one site. */
import { baseName, folderOf, type Site, type SiteMember } from "@ovnha/cluster/core";
import { IDENTITY_PATH } from "../survey/facts.ts";

export const UNIT_FOLDER = "/etc/systemd/system";
/** A copy of its own, so that neither npm nor the operator changes what a server needs for its start. */
export const PROGRAM = "/usr/local/lib/ovnha/ovnha.mjs";
export const BACKUPS = "/var/backups/ovn";
const DATABASES = "/var/lib/ovn";

/** Unit files that belong together, and the units of them that are enabled. */
export type UnitSet = { readonly files: readonly string[]; readonly units: readonly string[] };

const service = (name: string): UnitSet => ({ files: [`${name}.service`], units: [`${name}.service`] });
const timer = (name: string): UnitSet => ({ files: [`${name}.service`, `${name}.timer`], units: [`${name}.timer`] });

export const KEEPER: UnitSet = service("ovnha-keep");
export const BACKUP: UnitSet = timer("ovnha-backup");
export const CONTINUOUS_BACKUP: UnitSet = service("ovnha-continuous-backup");
export const REHEARSAL: UnitSet = timer("ovnha-rehearse");
export const EXPORTER: UnitSet = service("ovnha-metrics");
export const GUARD_OF_BOTH: UnitSet = service("ovnha-check-dirs");

/** Returns the guard that has one instance for each of these databases. */
export function guardOfEach(keys: readonly string[]): UnitSet {
  return { files: ["ovnha-check-dirs@.service"], units: keys.map((key) => `ovnha-check-dirs@${key}.service`) };
}

/** The unit that starts a server, for each profile that has a guard. `%i` is nb or sb. */
const SERVER_UNITS: Readonly<Record<string, string>> = {
  debian: "ovn-ovsdb-server-%i.service",
  rpm: "ovn-db@%i.service",
  "rpm-northd": "ovn-northd.service",
};

/** `changes` replace parts of the shipped text. */
export type Guard = UnitSet & { readonly changes: Readonly<Record<string, string>> };

/** Returns the guard of a member; undefined if none fits the units that are active there, or the places of its files. */
export function guardOf(site: Site, member: SiteMember, active: readonly string[]): Guard | undefined {
  const { name } = site.profile;
  const server = SERVER_UNITS[name];
  const files = member.serves.map((key) => member.databases[key].file);
  const folder = folderOf(files[0] ?? "");
  const isUsual = member.serves.every((key, index) => files[index] === `${folder}/ovn${key}_db.db`);
  if (server === undefined || !isUsual) return undefined;
  if (!member.serves.every((key) => active.includes(server.replace("%i", key)))) return undefined;
  const isTogether = !server.includes("%i");
  const identity = site.identity ?? IDENTITY_PATH;
  const flags = [
    `--profile ${name}`,
    ...(isTogether ? ["--together", `--db ${member.serves.join(" ")}`] : []),
    ...(folder === DATABASES ? [] : [`--moved ${DATABASES}=${folder}`]),
  ];
  const changes = {
    [`${DATABASES}/`]: `${folder}/`,
    [`RequiresMountsFor=${DATABASES}\n`]: `RequiresMountsFor=${folder}\n`,
    [mountUnitsAbove(IDENTITY_PATH)]: mountUnitsAbove(identity),
    [IDENTITY_PATH]: identity,
    "--profile debian": flags.join(" "),
    "ovn-ovsdb-server-%i.service": server,
    "ovn-ovsdb-server-nb.service ovn-ovsdb-server-sb.service": server,
  };
  return { ...(isTogether ? GUARD_OF_BOTH : guardOfEach(member.serves)), changes };
}

/** The program as one file, and the texts of the files in `deploy/` by their names. */
export type ProtectionFiles = { readonly program: string; readonly units: Readonly<Record<string, string>> };

/** Returns the line that gives a unit its site file. */
export function siteLine(path: string): string {
  return `Environment=OVNHA_SITE=${path}\n`;
}

/** Returns the text of a unit for a host. It names the program's hash, so a unit of an earlier program is seen to differ. */
export function unitText(shipped: string, sha256: string, changes: Readonly<Record<string, string>>): string {
  // The header explains an installation by hand.
  let text = shipped.replace(/^(#.*\n)+/, `# For ${baseName(PROGRAM)} with the SHA-256 ${sha256}.\n`);
  for (const [from, to] of Object.entries({ "/usr/local/bin/ovnha": PROGRAM, ...changes }))
    text = text.replaceAll(from, () => to);
  return text;
}

/** Returns the names of the mount units that could hold a file, escaped as systemd.unit(5) describes. */
function mountUnitsAbove(path: string): string {
  const escapeByte = (byte: number): string => `\\x${byte.toString(16).padStart(2, "0")}`;
  const escapeText = (text: string): string => [...new TextEncoder().encode(text)].map(escapeByte).join("");
  const parts = folderOf(path)
    .split("/")
    .filter((part) => part !== "")
    .map((part) => part.replace(/[^\w:.]+/g, escapeText));
  return parts.map((_part, index) => `${parts.slice(0, index + 1).join("-")}.mount`).join(" ");
}
