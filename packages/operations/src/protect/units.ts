/** The units that `protect` installs. Their texts are the shipped files, with the paths and the units of one site. */
import { IDENTITY_PATH } from "@ovnha/backup/internal";
import { baseName, folderOf, type Site, type SiteMember } from "@ovnha/cluster/internal/core";

export const UNIT_FOLDER = "/etc/systemd/system";
/**
 * A copy of its own, so that neither npm nor the operator changes what a server needs for its start. The single executable gets the
 * same name, so one rename switches all units between the two, including those that the operator has edited.
 */
export const PROGRAM = "/usr/local/lib/ovnha/ovnha.mjs";
export const BACKUPS = "/var/backups/ovn";

/** The usual directory of the database files, and their paths below it. `%i` is nb or sb. */
const OF_PACKAGES = { directory: "/var/lib/ovn", file: "/ovn%i_db.db" };
const OF_KOLLA = { directory: "/var/lib/docker/volumes", file: "/ovn_%i_db/_data/ovn%i.db" };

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
  kolla: "kolla-ovn_%i_db-container.service",
};

/** `changes` replace parts of the shipped text. */
export type Guard = UnitSet & { readonly changes: Readonly<Record<string, string>> };

/** Returns the guard of a member; undefined if none fits the units that are active there, or the places of its files. */
export function guardOf(site: Site, member: SiteMember, active: readonly string[]): Guard | undefined {
  const { name } = site.profile;
  const server = SERVER_UNITS[name];
  const files = member.serves.map((key) => member.databases[key].file);
  const usual = name === "kolla" ? OF_KOLLA : OF_PACKAGES;
  const folder = (files[0] ?? "").slice(0, -usual.file.length);
  const isUsual = member.serves.every((key, index) => files[index] === folder + usual.file.replaceAll("%i", key));
  if (server === undefined || !isUsual) return undefined;
  if (!member.serves.every((key) => active.includes(server.replace("%i", key)))) return undefined;
  const isTogether = !server.includes("%i");
  const identity = site.identity ?? IDENTITY_PATH;
  const flags = [
    `--profile ${name}`,
    ...(isTogether ? ["--together", `--db ${member.serves.join(" ")}`] : []),
    ...(folder === usual.directory ? [] : [`--moved ${usual.directory}=${folder}`]),
  ];
  const changes = {
    [`${OF_PACKAGES.directory}/`]: `${folder}/`,
    [OF_PACKAGES.file]: usual.file,
    [`RequiresMountsFor=${OF_PACKAGES.directory}\n`]: `RequiresMountsFor=${folder}\n`,
    [mountUnitsAbove(IDENTITY_PATH)]: mountUnitsAbove(identity),
    [IDENTITY_PATH]: identity,
    "--profile debian": flags.join(" "),
    "ovn-ovsdb-server-%i.service": server,
    "ovn-ovsdb-server-nb.service ovn-ovsdb-server-sb.service": server,
    ...(usual === OF_KOLLA && admitNewVolume(member, folder, `${flags.join(" ")} --db %i --identity ${identity}`)),
  };
  return { ...(isTogether ? GUARD_OF_BOTH : guardOfEach(member.serves)), changes };
}

/**
 * Returns the change that lets Kolla deploy or replace a member. It then creates both the volume and the container, whereas an
 * upgrade keeps the volume, and a wiped member keeps its container. Older Podman calls a container "created" again after a power
 * cut, but keeps its start time. Both engines report the year 1 for a container that has never started.
 */
function admitNewVolume({ databases }: SiteMember, volumes: string, flags: string): Guard["changes"] {
  const engine = databases.nb.toolPrefix.includes("podman") ? "podman" : "docker";
  const lines = [
    "Type=oneshot",
    "# Forget the previous server if Kolla has just created the volume, and the container has never run.",
    "ExecStartPre=-/bin/sh -c '\\",
    `  [ -n "$$(find ${volumes}/ovn_%i_db -maxdepth 0 -mmin -10)" ] || exit 0; \\`,
    `  timeout 30 ${engine} container inspect --format {{.State.Status}},{{.State.StartedAt}} ovn_%i_db | \\`,
    "    grep -q ^created,0001- || exit 0; \\",
    `  timeout --signal=KILL 60 "$$@" >/dev/null' ovnha-check-dirs \\`,
    `  ${PROGRAM} backup check-dirs ${flags} --remember --accept new-identity`,
  ];
  return { "Type=oneshot": lines.join("\n") };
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
  return text.includes("\nRestart=always\n") ? awaitNode(startThroughEnv(text)) : startThroughEnv(text);
}

/** Returns the hash of the program for which {@link unitText} has written a unit. */
export function programHashIn(text: string | undefined): string | undefined {
  return /^# For \S+ with the SHA-256 (\w+)\.$/m.exec(text ?? "")?.[1];
}

/**
 * SELinux takes a service out of systemd's own domain only if its first program has the label of a `bin` directory. In that
 * domain, Node.js could neither compile code nor run ssh. The journal would name the service "env" without the identifier.
 */
function startThroughEnv(text: string): string {
  const direct = `ExecStart=${PROGRAM} `;
  return text
    .replace(direct, `SyslogIdentifier=${baseName(PROGRAM)}\n# SELinux needs the start through env.\n${direct}`)
    .replaceAll(direct, `ExecStart=/usr/bin/env ${PROGRAM} `);
}

/**
 * Arguments: the program, and its own. An older Node.js cannot parse the program, so the service would crash at every restart. If
 * it stopped instead, nothing would start it after the upgrade, and a stopped keeper sends no alert. `<3>` marks an error in the journal.
 */
export const AWAIT_NODE_SCRIPT = `
  program=$1;
  can_start() { head -c 4 "$program" | grep -q ELF || node --version 2>&1 | grep -qE "^v(2[6-9]|[3-9][0-9]|[0-9]{3})"; };
  can_start || echo "<3>ovnha needs Node.js 26.15 or newer. Install it, and this service will start by itself.";
  until can_start; do sleep 10; done;
  exec "$@"`;

/** Lets a service that always restarts wait for a usable Node.js. */
function awaitNode(text: string): string {
  const script = AWAIT_NODE_SCRIPT.replaceAll("$", () => "$$").replaceAll("\n", " \\\n");
  return text.replace(`/usr/bin/env ${PROGRAM} `, () => `/usr/bin/env sh -c '${script}' ovnha \\\n  ${PROGRAM} `);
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
