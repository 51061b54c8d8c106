/** What systemd says of the services and the disk guards. */
import { parseRemembered, type RememberedFile } from "@ovnha/backup/internal";
import type { Observation } from "@ovnha/cluster/core";
import { baseName, HERE, serverRowOf, type Site } from "@ovnha/cluster/internal/core";
import { disksOn, lacksVerdict } from "../guard-verdicts.ts";
import { hasRuntime } from "../host-scripts.ts";
import type { ProtectedHost } from "../plan.ts";
import {
  BACKUP,
  CONTINUOUS_BACKUP,
  EXPORTER,
  GUARD_OF_BOTH,
  guardOf,
  guardOfEach,
  KEEPER,
  REHEARSAL,
} from "../units.ts";
import { programHashIn, UNIT_FOLDER, type UnitSet } from "../units.ts";
import { failing, type Status, type Statuses, unknown, working, worstOf } from "./facts.ts";

const GUARD_FILES: readonly string[] = [...GUARD_OF_BOTH.files, ...guardOfEach([]).files];

/** Returns the name of a host for messages. */
export function placeOf({ name }: Pick<ProtectedHost, "name">): string {
  return name === HERE ? "this machine" : name;
}

/** Returns whether all these units are active on a host. */
export function runs({ active }: ProtectedHost, { units }: UnitSet): boolean {
  return units.every((unit) => active.includes(unit));
}

/** Returns the status of each service that is installed on a host. */
export function servicesOn(host: ProtectedHost): Statuses {
  return {
    keeper: unitStatus(host, KEEPER),
    backups: worstOf([unitStatus(host, BACKUP), unitStatus(host, REHEARSAL)]),
    "continuous-backup": unitStatus(host, CONTINUOUS_BACKUP),
    exporter: unitStatus(host, EXPORTER),
  };
}

/** Returns undefined for units that are not set up. A package may ship units that nobody has enabled. */
export function unitStatus(host: ProtectedHost, set: UnitSet): Status | undefined {
  const [place, units] = [placeOf(host), set.units.join(" ")];
  const written = [
    ...Object.keys(host.own),
    ...host.foreign.filter((path) => path.startsWith(UNIT_FOLDER)).map(baseName),
  ];
  const isEnabled = set.units.every((unit) => host.enabled.includes(unit));
  if (!isEnabled && !runs(host, set) && !set.files.every((name) => written.includes(name))) return undefined;
  const failed = set.files.find((name) => host.failed.includes(name));
  // The services of ovnha 0.6 run on every Node.js 26.
  const oldestNode = runs(host, set) && failed === undefined ? "26" : undefined;
  if (host.isRoot && set.files.some((name) => name in host.own) && !hasRuntime(host, oldestNode))
    return failing(`${units} cannot start on ${place}, because it needs Node.js 26.15 or newer. Install that there.`);
  const enable = `as root on that host:\nsystemctl enable --now ${units}`;
  if (!runs(host, set)) return failing(`${units} is not running on ${place}. To start it, run ${enable}`);
  if (!isEnabled) return failing(`${units} would not start after a reboot of ${place}. Run ${enable}`);
  if (failed === undefined) return working();
  return failing(
    `The last run of ${failed} on ${place} failed. Read its log, and then run:\nsystemctl start ${failed}`,
  );
}

/** Returns whether a member is known to lack a working guard. Only root can read the identity, and sees systemd's Node.js. */
export function isUnarmed(site: Site, host: ProtectedHost): boolean {
  const { member, active, enabled, identity, isRoot, own, hasProgram } = host;
  const guard = member && guardOf(site, member, active);
  if (member === undefined || guard === undefined) return false;
  const isEnabled = [guard, GUARD_OF_BOTH].some(({ units }) => units.every((unit) => enabled.includes(unit)));
  const isRemembered = member.serves.every((key) => identity.includes(member.databases[key].file));
  // A guard that cannot run neither compares identities nor learns new ones. It runs on every Node.js 26.
  const isSkipped = guard.files.some((name) => name in own) && (!hasProgram || !hasRuntime(host, "26"));
  return !isEnabled || (isRoot && (!isRemembered || isSkipped));
}

export type HostSurvey = {
  readonly hosts: readonly ProtectedHost[];
  /** A sentence for each host that did not answer. */
  readonly failures: readonly string[];
  /** A sentence for each guard whose identity file a reboot would erase. */
  readonly identitiesInRam: readonly string[];
};

/** Returns the status of all guards. `serviceHosts` run the site's keeper and backups. */
export function guardStatus(
  site: Site,
  { hosts, failures: [failure], identitiesInRam: [inRam] }: HostSurvey,
  observation: Observation,
  serviceHosts: readonly ProtectedHost[],
): Status | undefined {
  // protect installs both together, so the guards are expected even if every member was replaced since.
  const areExpected = serviceHosts.some(({ own }) => CONTINUOUS_BACKUP.files.every((name) => name in own));
  const members = hosts.filter(({ member }) => member !== undefined);
  const fits = ({ member, active }: ProtectedHost): boolean => (member && guardOf(site, member, active)) !== undefined;
  if (!members.some((host) => host.usingIdentity.length > 0 || (areExpected && fits(host))))
    return failure === undefined ? undefined : { state: "not-found", text: failure };

  const readable = members.filter((host) => host.isRoot && fits(host));
  const blocking = readable.filter((host) => !isUnarmed(site, host) && remembersOtherCluster(host, observation));
  if (blocking.length > 0)
    return failing(
      `The disk guard on ${blocking.map(placeOf).join(", ")} remembers another cluster, and will block the next start. If the running cluster has the right data, run \`ovnha accept\`.`,
    );
  const unarmed = members.filter(
    (host) => isUnarmed(site, host) || (readable.includes(host) && !knowsRunningServers(host, observation)),
  );
  if (unarmed.length > 0)
    return failing(
      `The disk guard is not active on ${unarmed.map(placeOf).join(", ")}. Run \`ovnha protect\` again on the keeper's host.`,
    );
  const fault = findGuardFault(readable, serviceHosts, observation);
  if (fault !== undefined) return fault;
  if (inRam !== undefined) return failing(`${inRam}.`);
  if (failure !== undefined) return unknown(failure);
  const unseen = readable.find(({ name }) => disksOn(name, observation).includes(undefined));
  if (unseen !== undefined)
    return unknown(`Cannot check the disk guard on ${unseen.name}, because its data directory could not be read.`);
  const unread = members.find((host) => !readable.includes(host));
  if (unread === undefined) return working(`on ${members.map(placeOf).join(", ")}`);
  const reason = unread.isRoot ? "a server is not running in its usual systemd unit" : "that needs root access";
  return unknown(`Cannot check the disk guard on ${unread.name}, because ${reason}.`);
}

/** Returns the first fault of guards that are enabled. */
function findGuardFault(
  members: readonly ProtectedHost[],
  serviceHosts: readonly ProtectedHost[],
  observation: Observation,
): Status | undefined {
  const current = serviceHosts.flatMap(({ own }) => KEEPER.files.flatMap((name) => programHashIn(own[name]) ?? []));
  const isOutdated = ({ own }: ProtectedHost): boolean =>
    current.length > 0 && GUARD_FILES.some((name) => name in own && !current.includes(programHashIn(own[name]) ?? ""));
  const isUnproven = ({ name }: ProtectedHost): boolean => lacksVerdict(name, observation);
  // protect never changes a unit that was installed or edited by hand.
  const isManual = ({ foreign }: ProtectedHost): boolean =>
    foreign.some((path) => GUARD_FILES.includes(baseName(path)));
  const unproven = "has left no proof that it ran since the last boot.";
  const faults: readonly (readonly [(host: ProtectedHost) => boolean, string])[] = [
    [
      (host) => host.hasGuardCrashed,
      "crashed in its last run. Read `journalctl --unit 'ovnha-check-dirs*'` there, and run",
    ],
    [isOutdated, "has another version of ovnha than the keeper. Run"],
    [
      (host) => isUnproven(host) && isManual(host),
      `${unproven} Its unit was created or edited manually, so add --leave-verdict to its check-dirs command, and run \`systemctl daemon-reload\` there. Then run`,
    ],
    [isUnproven, `${unproven} Run`],
  ];
  for (const [hasFault, text] of faults) {
    const names = members.filter(hasFault).map(placeOf).join(", ");
    if (names !== "")
      return failing(`The disk guard on ${names} ${text} \`ovnha protect\` again on the keeper's host.`);
  }
  return undefined;
}

function remembersOtherCluster({ name, member, identity }: ProtectedHost, { databases }: Observation): boolean {
  const paths = member?.serves.map((key) => member.databases[key].file) ?? [];
  return savedFiles(identity).some(({ path, database, cid }) => {
    const seen = databases.find((each) => each.database === database)?.members.find((each) => each.member === name);
    const runningId = seen && serverRowOf(seen)?.cid;
    return paths.includes(path) && cid !== undefined && runningId !== undefined && runningId !== cid;
  });
}

/** A guard with an invalid identity file compares no IDs. */
function savedFiles(identity: string): readonly RememberedFile[] {
  try {
    return parseRemembered(identity, "the identity file").files;
  } catch {
    return [];
  }
}

function knowsRunningServers({ name, identity }: ProtectedHost, { databases }: Observation): boolean {
  return databases
    .flatMap(({ members }) => members.filter(({ member }) => member === name))
    .every((seen) => identity.includes(serverRowOf(seen)?.sid ?? ""));
}
