/** Decides what `protect` installs. Each step enables its units last, so the next run repeats a step that was interrupted. */
import { IDENTITY_PATH } from "@ovnha/backup/internal";
import { type Binary, binaryObstacle } from "./binary.ts";
import type { Observation, Verdict } from "@ovnha/cluster/core";
import { baseName, DATABASE_OF, serverRowOf, type Site, type SiteMember } from "@ovnha/cluster/internal/core";
import { localTlsError } from "@ovnha/cluster/internal";
import { stopMarkerIn, streamDirectoryIn } from "../examine/continuous-backup.ts";
import {
  AWAIT_STREAMS,
  AWAIT_UNIT,
  CHECK_GUARD_RAN,
  CHECK_IDENTITY,
  CHECK_UPLOADED,
  hasNode,
  type HostState,
  MARK_STOPPED,
  PUT_PROGRAM,
  PUT_UNIT,
  removeUnits,
  RESTART_UNITS,
  RUN_UNITS,
  script,
} from "./host-scripts.ts";
import {
  BACKUP,
  BACKUPS,
  CONTINUOUS_BACKUP,
  EXPORTER,
  guardOf,
  KEEPER,
  PROGRAM,
  REHEARSAL,
  UNIT_FOLDER,
} from "./units.ts";
import { type ProtectionFiles, siteLine, type UnitSet, unitText } from "./units.ts";
import { type Offsite, offsiteComment, offsiteLines } from "./offsite.ts";
import { lacksVerdict } from "./guard-verdicts.ts";
import { type InstallStep, withRollback } from "./rollback.ts";
import { type Scope, scopeOf } from "./scope.ts";
import { allowHealing, nameBackups } from "./site-edits.ts";
import type { Command, ProtectionPlan } from "./types.ts";

type PlanPart = Partial<Omit<ProtectionPlan, "steps">> & { readonly steps?: readonly InstallStep[] };

/** This machine, a member, or both. */
export type ProtectedHost = HostState & {
  readonly name: string;
  readonly member?: SiteMember | undefined;
  readonly isHere: boolean;
};

export type ProtectionFacts = {
  readonly site: Site & { readonly path: string };
  readonly hosts: readonly ProtectedHost[];
  /** The file in which the keeper that systemd runs notes its last decision. */
  readonly decisionFile: string;
};

export type InstallFacts = ProtectionFacts & {
  /** `binary` is set if the program is the single executable. */
  readonly shipped: ProtectionFiles & { readonly sha256: string; readonly binary?: Binary | undefined };
  /** The versions of the installed and the new programs, by SHA-256. */
  readonly versions?: ReadonlyMap<string, string> | undefined;
  readonly observation: Observation;
  readonly verdict: Verdict;
  readonly continuous?: boolean | undefined;
  readonly lacksBackupDirectory?: boolean | undefined;
  readonly offsite?: Offsite | undefined;
};

/** systemd gives spaces, quotes, `%` and `$` a meaning. */
const PLAIN_PATH = /^\/[\w@+:,./-]+$/;
const USING_BUCKET: readonly UnitSet[] = [KEEPER, BACKUP, CONTINUOUS_BACKUP];

/** Joins plans, and keeps their order. */
export function joinPlans(parts: readonly PlanPart[]): ProtectionPlan & PlanPart {
  return {
    blockers: parts.flatMap((part) => part.blockers ?? []),
    warnings: parts.flatMap((part) => part.warnings ?? []),
    steps: parts.flatMap((part) => part.steps ?? []),
    ...(parts.some(({ isPartial }) => isPartial) ? { isPartial: true } : {}),
  };
}

/** Returns the plan that installs what is missing or outdated. */
export function planInstall(facts: InstallFacts): ProtectionPlan {
  const { site, hosts } = facts;
  // One host is finished before the next is touched, so a faulty update stops at the first. The keeper comes last.
  const hereLast = hosts.toSorted((first, second) => Number(first.isHere) - Number(second.isHere));
  const here = hosts.find((host) => host.isHere && canRun(facts, host));
  const scope = scopeOf({ ...facts, here });
  // The permission comes first, because a run that finds units of an interrupted one takes them for an earlier installation.
  const permission = here !== undefined && scope.addsHealing ? allowHealing(site, here.name) : {};
  const plan = joinPlans([permission, ...hereLast.map((host) => planHost(facts, scope, host))]);
  const files = site.members.flatMap(({ serves, databases }) => serves.map((key) => databases[key].file));
  const odd = [...new Set([site.path, site.backups, site.identity, ...files])]
    .filter((path) => path !== undefined && !PLAIN_PATH.test(path))
    .map(
      (path) =>
        `Cannot use ${JSON.stringify(path)} in a systemd unit. Use an absolute path without spaces or special characters.`,
    );
  const blockers = [...odd, ...(plan.steps.length === 0 ? [] : findDoubts(facts))];
  // Without steps, nothing is decided, and the list of what is unprotected says the same.
  const isDeclined = facts.continuous === true && !scope.hasContinuousBackup;
  const warnings = plan.steps.length === 0 && !isDeclined ? [] : scope.warnings;
  return { ...joinPlans([{ blockers }, plan, { warnings }]), ...(here !== undefined && { may: scope.may }) };
}

function canRun({ shipped }: InstallFacts, host: ProtectedHost): boolean {
  return shipped.binary !== undefined || hasNode(host);
}

/** Returns the ids of the servers that answer. */
export function serverIdsOf({ databases }: Observation): string[] {
  return databases.flatMap(({ members }) => members.flatMap((seen) => serverRowOf(seen)?.sid ?? []));
}

/** The guard and the keeper take what runs now for the real cluster. */
function findDoubts({ verdict, observation }: InstallFacts): string[] {
  const [localError] = observation.databases.flatMap(({ members }) =>
    members.flatMap((seen) => localTlsError(seen) ?? []),
  );
  if (localError !== undefined)
    return [
      `This machine cannot load its TLS files, so it cannot check the cluster: ${localError}. Copy the files here, or correct "tls" in the site file.`,
    ];
  return observation.databases.flatMap(({ database, members }) => {
    const findings = verdict.databases.find((each) => each.database === database)?.findings ?? [];
    const doubts = [
      ...findings.filter(({ severity }) => severity === "critical").map(({ title }) => title),
      ...members
        .filter((seen) => seen.asked?.isRelay !== true && !serverRowOf(seen)?.connected)
        .map(({ member }) => `${member} is not connected to the cluster`),
    ];
    if (doubts.length === 0) return [];
    return `${database} is not healthy: ${doubts[0]}. Installing now could record the wrong cluster ID. Run \`ovnha doctor\` first.`;
  });
}

function planHost(facts: InstallFacts, scope: Scope, host: ProtectedHost): PlanPart {
  const guard = host.member !== undefined && scope.hasGuards ? arm(facts, host, host.member) : {};
  const work = joinPlans([guard, host.isHere ? startServices(facts, scope, host) : {}]);
  if (work.steps.length + host.usingProgram.length === 0) return work;
  const { binary, sha256 } = facts.shipped;
  if (!canRun(facts, host)) return { warnings: [...work.warnings, missingNodeText(host, scope)], isPartial: true };
  const obstacle = host.program === sha256 ? undefined : binary && binaryObstacle(binary, host.system);
  if (obstacle !== undefined) return { blockers: [`${host.name}: ${obstacle}`] };
  return { ...work, steps: withRollback([...putProgram(facts, host), ...work.steps]) };
}

function missingNodeText({ name, node, member, isHere }: ProtectedHost, { hasGuards }: Scope): string {
  const found = node === undefined ? "no Node.js" : `Node.js ${node}`;
  const skipped = [
    ...(member !== undefined && hasGuards ? ["the disk guard"] : []),
    ...(isHere ? ["the keeper", "backups", "restore tests", "the exporter"] : []),
  ];
  const remedy =
    "Install Node.js 26.15 or newer, which needs libatomic, in /usr/bin or /usr/local/bin, and run `ovnha protect` again. The single executable of ovnha needs no Node.js.";
  const guards = hasGuards ? "" : " Without a restore, no member gets a disk guard either.";
  return `${name}: found ${found} in systemd's PATH. Skipped on this host: ${skipped.join(", ")}.${guards} ${remedy}`;
}

function putProgram({ shipped, versions }: InstallFacts, host: ProtectedHost): InstallStep[] {
  if (host.program === shipped.sha256) return [];
  const commands = [script(PUT_PROGRAM, PROGRAM, shipped.sha256)];
  const replaces = host.program === undefined ? [] : [PROGRAM];
  const title =
    host.program === undefined
      ? `Install ovnha as ${PROGRAM}`
      : updateTitle(versions?.get(host.program), versions?.get(shipped.sha256));
  return [{ at: host.name, title, commands, input: shipped.program, replaces }];
}

function updateTitle(from: string | undefined, to: string | undefined): string {
  if (to === undefined) return `Update ${PROGRAM}`;
  return from === to
    ? `Update ovnha ${to} to another build`
    : `Update ovnha from ${from ?? "an unknown version"} to ${to}`;
}

type Installation = UnitSet & {
  readonly title: string;
  readonly changes: Readonly<Record<string, string>>;
  readonly isWorking: boolean;
  /** The units are started and tested again even if they are current and running. */
  readonly needsRestart?: boolean | undefined;
  readonly isGuard?: true;
  readonly before?: readonly Command[];
  /** They show that the units work, before those are enabled. */
  readonly proof: readonly Command[];
  readonly cleanUp: readonly Command[];
};

function install({ shipped }: InstallFacts, host: ProtectedHost, wanted: Installation): PlanPart {
  const { files, units, title, proof } = wanted;
  const at = host.name;
  const isEnabled = units.every((unit) => host.enabled.includes(unit));
  const foreign = host.foreign.filter((path) => files.includes(baseName(path)));
  if (foreign.length > 0) {
    const text = `${at}: ${foreign.join(" and ")} ${foreign.length === 1 ? "was" : "were"} created or edited manually, and will not be changed.`;
    const remedy = `To keep your version, enable ${units.join(" and ")} yourself. Otherwise disable the unit and move its file elsewhere.`;
    if (!isEnabled) return { blockers: [`${text} ${remedy}`] };
    // A guard that is enabled protects only after its first run. The operator may have stopped a service on purpose.
    return { warnings: [text], steps: wanted.isWorking || !wanted.isGuard ? [] : [{ at, title, commands: proof }] };
  }
  const textOf = (name: string): string => unitText(shipped.units[name] ?? "", shipped.sha256, wanted.changes);
  const isCurrent = files.every((name) => host.own[name] === textOf(name));
  if (isEnabled && wanted.isWorking && isCurrent && wanted.needsRestart !== true) return {};
  const commands = [
    ...(wanted.before ?? []),
    ...files.map((name) => script(PUT_UNIT, `${UNIT_FOLDER}/${name}`, textOf(name))),
    ["systemctl", "daemon-reload"],
    ...proof,
    ["systemctl", "enable", "--quiet", ...units],
    ["sync", "-f", UNIT_FOLDER],
  ];
  const replaces = files.filter((name) => name in host.own).map((name) => `${UNIT_FOLDER}/${name}`);
  const onFailure = [...wanted.cleanUp, ...(replaces.length === 0 ? [removeUnits(wanted)] : [])];
  // The servers require a guard, so a guard is never restarted.
  const resume = wanted.isWorking && !wanted.isGuard ? [script(RESTART_UNITS, ...units)] : [];
  const isUpdate = host.program !== shipped.sha256 && isEnabled && wanted.isWorking && wanted.needsRestart !== true;
  const update = wanted.isGuard ? "Update the disk guard" : `Update and restart ${units.join(" and ")}`;
  return { steps: [{ at, title: isUpdate ? update : title, commands, onFailure, replaces, resume }] };
}

/** A start of the guard never affects a server that runs. A stop would, so no plan has one. */
function arm(facts: InstallFacts, host: ProtectedHost, member: SiteMember): PlanPart {
  const guard = guardOf(facts.site, member, host.active);
  if (guard === undefined && host.enabled.some((unit) => unit.startsWith("ovnha-check-dirs")))
    return {
      warnings: [
        `${host.name}: the disk guard was not checked, because a database server is not running in its systemd unit.`,
      ],
    };
  if (guard === undefined) {
    const text = `Cannot install the disk guard on ${host.name}: its servers do not use the systemd units or file names of the Debian or RPM packages, or of Kolla.`;
    return {
      warnings: [`${text} Run \`ovnha backup check-dirs\` before each server start. Its --help has an example.`],
    };
  }
  const identity = facts.site.identity ?? IDENTITY_PATH;
  // A standalone server has no id.
  const ids = member.serves.map((key) => {
    const { members = [] } = facts.observation.databases.find(({ database }) => database === DATABASE_OF[key]) ?? {};
    const seen = members.find((each) => each.member === member.name);
    return (seen && serverRowOf(seen)?.sid) ?? member.databases[key].file;
  });
  const hasRun = !host.hasGuardCrashed && !lacksVerdict(host.name, facts.observation);
  return install(facts, host, {
    ...guard,
    isGuard: true,
    title: "Enable the disk guard, so that no server starts on an empty disk",
    isWorking: hasRun && ids.every((id) => host.identity.includes(id)),
    proof: [
      script(RUN_UNITS, ...guard.units),
      script(CHECK_GUARD_RAN, ...guard.units),
      script(CHECK_IDENTITY, identity, ...ids),
    ],
    // The member may have been wiped since the plan was made.
    cleanUp: host.identity === "" ? [["rm", "-f", identity]] : [],
  });
}

function startServices(facts: InstallFacts, scope: Scope, host: ProtectedHost): PlanPart {
  const { site, decisionFile, offsite, lacksBackupDirectory = false } = facts;
  const folder = site.backups ?? BACKUPS;
  const keyLines = offsite === undefined ? "" : offsiteLines(offsite);
  const changesFor = (set: UnitSet): Installation["changes"] => ({
    [BACKUPS]: folder,
    "[Service]\n": `[Service]\n${siteLine(site.path)}${USING_BUCKET.includes(set) ? keyLines : ""}`,
  });
  // One backup that fails must not cost a timer that has worked before, with the same directory and bucket.
  const hasTimer =
    BACKUP.units.every((unit) => host.enabled.includes(unit)) &&
    [`=${folder}\n`, offsite === undefined ? "" : offsiteComment(offsite)].every((line) =>
      host.own["ovnha-backup.service"]?.includes(line),
    );
  const backsUpNow = !hasTimer || lacksBackupDirectory;
  const start = (set: UnitSet, title: string, proof: Command[], leftovers: Command[] = []): PlanPart => {
    const isWorking = set.units.every((unit) => host.active.includes(unit));
    const stop = ["systemctl", "stop", ...set.units];
    return install(facts, host, {
      ...set,
      title,
      changes: changesFor(set),
      isWorking,
      needsRestart: set === BACKUP && backsUpNow,
      // Otherwise an interrupted update would leave the earlier program running behind a current unit.
      before: isWorking ? [stop, ...leftovers] : leftovers,
      proof: [["systemctl", "restart", ...set.units], ...proof],
      cleanUp: [stop, ...leftovers],
    });
  };
  const keeperDecides = [script(AWAIT_UNIT, ...KEEPER.units, decisionFile)];
  const firstBackup = [["mkdir", "-p", "-m", "750", folder], script(RUN_UNITS, "ovnha-backup.service")];
  if (offsite !== undefined) firstBackup.push(script(CHECK_UPLOADED, "ovnha-backup.service", offsite.statusFile));
  const missing = `The backup directory ${folder} is missing, and will be created. If it is on a volume, mount that instead.`;
  const targets = offsite === undefined ? folder : `${folder} and ${offsite.address}`;
  const backupTitle = `Back up to ${targets} ${backsUpNow ? "now and " : ""}nightly; keep only 7 daily, 4 weekly and 12 monthly backups`;
  return joinPlans([
    { warnings: hasTimer && lacksBackupDirectory ? [missing] : [] },
    site.backups === undefined ? nameBackups(site, host.name) : {},
    start(KEEPER, `Start the keeper (automatic recovery) with ${site.path}`, keeperDecides, [
      ["rm", "-f", decisionFile],
    ]),
    start(BACKUP, backupTitle, backsUpNow ? firstBackup : []),
    scope.hasContinuousBackup ? startContinuousBackup(facts, host, changesFor(CONTINUOUS_BACKUP)) : {},
    start(REHEARSAL, "Schedule a weekly restore test on a temporary server", []),
    start(EXPORTER, "Serve metrics on port 9476 (all addresses, no authentication)", [
      script(AWAIT_UNIT, ...EXPORTER.units),
    ]),
  ]);
}

function startContinuousBackup(facts: InstallFacts, host: ProtectedHost, changes: Installation["changes"]): PlanPart {
  const { site, observation } = facts;
  const { files, units } = CONTINUOUS_BACKUP;
  const isInstalled = files.every((name) => name in host.own);
  const backups = site.backups ?? BACKUPS;
  const directory = streamDirectoryIn(backups);
  const databases = observation.databases.map(({ database }) => database);
  // The process reads its retention only once. With that setting in the unit, protect restarts it after a change.
  const retention = site.retention === undefined ? "" : `# Retention: ${JSON.stringify(site.retention)}\n`;
  const isWorking = units.every((unit) => host.active.includes(unit));
  const stop = ["systemctl", "stop", ...units];
  return install(facts, host, {
    ...CONTINUOUS_BACKUP,
    title: `Back up every change to ${directory}`,
    changes: { ...changes, "[Unit]\n": `${retention}[Unit]\n` },
    isWorking,
    // systemd lets the process write only to the directory that existed at its start.
    needsRestart: facts.lacksBackupDirectory,
    before: isWorking ? [stop] : [],
    proof: [
      ["systemctl", "restart", ...units],
      script(AWAIT_STREAMS, ...units, directory, ...databases),
      ["rm", "-f", stopMarkerIn(backups)],
    ],
    cleanUp: isInstalled ? [stop] : [stop, script(MARK_STOPPED, stopMarkerIn(backups))],
  });
}
