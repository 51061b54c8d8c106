/** `ovnha protect` for programs: plans the units of a site on hosts, or their removal, and carries that plan out. */
import { createReadStream, existsSync } from "node:fs";
import { stat } from "node:fs/promises";
import { userInfo } from "node:os";
import { join } from "node:path";
import { checkDirectories } from "@ovnha/backup";
import { observe } from "@ovnha/cluster";
import { databasesOf, type Site } from "@ovnha/cluster/internal/core";
import { withRemedy } from "@ovnha/client/util/with-remedy";
import { KEY_FILE, KEY_FILE_VARIABLE, IDENTITY_PATH } from "@ovnha/backup/internal";
import { type ClusterDoubt, doubtText } from "@ovnha/cluster/internal";
import { findClusterDoubts } from "../../memory/edge/identity.ts";
import { examine } from "../../examine/edge/examine.ts";
import { operationsUnderWay } from "../../execute/lock/edge/under-way.ts";
import type { SiteMemory } from "../../memory/edge/site-memory.ts";
import { stateFolder } from "../../memory/edge/state-files.ts";
import { PlanError } from "../../plan/error.ts";
import { commandText } from "../../plan/text.ts";
import { checkOptions } from "../../safety.ts";
import { joinPlans, planInstall, type ProtectedHost, serverIdsOf } from "../plan.ts";
import type { ProtectionPlan, ProtectionStep } from "../types.ts";
import { planUndo } from "../undo.ts";
import { guardOf, type ProtectionFiles } from "../units.ts";
import { hostAt, isForPractice, readHosts } from "./hosts.ts";
import { checkDisks, checkOffsite } from "./storage.ts";
import { INSTALL_CHART } from "./unprotected.ts";
import { readShipped, readVersions } from "./programs.ts";

const SURVEY_MS = 30_000;
/** The unit of the backup has the longest limit, one hour. */
const COMMAND_MS = 3_700_000;

export type PlanProtectionOptions = {
  /** What to install, or `undo` for the plan that removes it. */
  readonly install: ProtectionFiles | "undo";
  /**
   * Whether to add the continuous backup, without which no disk guards are added either. Default: on a first run, and whenever the
   * keeper may restore. Once installed, it is updated and removed with the other units.
   */
  readonly continuous?: boolean | undefined;
  /** With `undo`: removes only the services on this machine, for a site that another keeper still protects. */
  readonly keepGuards?: boolean | undefined;
  /** Installs even if the backups or the keeper's state are on a file system in RAM. An update never needs this. */
  readonly acceptInRam?: boolean | undefined;
  /** Default: the memory that `ovnha` has of this site. */
  readonly memory?: SiteMemory | undefined;
  readonly signal?: AbortSignal | undefined;
};

/**
 * Returns the plan that installs the keeper, the backups and the exporter here, and the disk guard on every member. It changes
 * nothing. The plan of a site's first installation sets `keeper.may` to `heal`, unless the site file has that key.
 */
export async function planProtection(given: Site, options: PlanProtectionOptions): Promise<ProtectionPlan> {
  checkOptions("planProtection", options);
  const { install, continuous, keepGuards, acceptInRam = false, memory, signal } = options;
  const refusal = refusalOf(given);
  if (refusal !== undefined || given.path === undefined)
    return joinPlans([{ blockers: [refusal ?? "The systemd units need a site file. Create one with `ovnha init`."] }]);
  const site = { ...given, path: given.path };
  const own = await ownObstacle(site.path, options);
  if (own !== undefined) return joinPlans([{ blockers: [own] }]);
  const survey = { timeoutMs: SURVEY_MS, hashesProgram: true, signal };
  const { hosts, failures } = await readHosts(install === "undo" ? site : withoutAgent(site), survey);
  const blockers = hosts.flatMap(obstaclesOf);
  if (failures.length > 0 && install !== "undo")
    blockers.push(
      ...failures,
      "Make sure that root can reach every member without a prompt or an ssh agent, because the systemd units have neither.",
    );
  if (blockers.length > 0) return joinPlans([{ blockers }]);

  const facts = { site, hosts, decisionFile: join(stateFolder(site, { HOME: userInfo().homedir }), "keeper.json") };
  if (install === "undo") {
    // A member that does not answer has nothing to remove in this case.
    if (keepGuards && hosts.some(({ isHere }) => isHere)) return planUndo(facts, true);
    const warnings = failures.map(
      (text) => `${text} The disk guard was not removed there. Run this command again when the host is reachable.`,
    );
    return { ...joinPlans([{ warnings }, planUndo(facts, keepGuards)]), isPartial: failures.length > 0 };
  }
  const disks = await checkDisks(facts, acceptInRam);
  const { offsite, ...bucket } = await checkOffsite(facts, signal);
  const shipped = await readShipped(install, signal);
  const versions = await readVersions({ site, hosts, shipped }, signal);
  const { observation, verdict, history } = await examine(site, {
    depth: "databases",
    databases: databasesOf(site),
    memory,
    signal,
  });
  const lacksBackupDirectory = site.backups !== undefined && !existsSync(site.backups);
  const units = planInstall({
    ...facts,
    shipped,
    versions,
    observation,
    verdict,
    continuous,
    offsite,
    lacksBackupDirectory,
  });
  const plan = joinPlans([disks, bucket, units]);
  if (plan.blockers.length > 0) return plan;
  const comparison = {
    history,
    stateFolder: memory?.folder ?? stateFolder(site),
    env: { ...process.env, [KEY_FILE_VARIABLE]: KEY_FILE },
    signal,
  };
  const [doubt] = plan.steps.length === 0 ? [] : await findClusterDoubts(site, observation, comparison);
  if (doubt !== undefined) return joinPlans([plan, { blockers: [unconfirmedText(doubt)] }]);
  const changed = hosts.filter(({ name }) => plan.steps.some(({ at }) => at === name));
  const refusals = await Promise.all(changed.map((host) => askGuard(site, host, signal)));
  return { ...joinPlans([plan, { blockers: refusals.flat() }]), may: units.may, serverIds: serverIdsOf(observation) };
}

/** The guard would record an empty cluster as the real one, and the keeper could replace a reinstalled one. */
function unconfirmedText(doubt: ClusterDoubt): string {
  const remedy =
    doubt.isUnread && doubt.answer === "unknown"
      ? "Check the bucket and its keys."
      : "If the members were wiped, run `ovnha recover`. If this cluster is the right one, run `ovnha accept`.";
  return `${doubtText(doubt)}. ${remedy}`;
}

function refusalOf(site: Site): string | undefined {
  if (site.members.some(({ tools }) => tools.kind === "pod"))
    return `This command is for systemd hosts, but the database servers run in Kubernetes. For Kube-OVN, install the Helm chart with \`${INSTALL_CHART} --namespace kube-system\`.`;
  if (isForPractice(site))
    return "This looks like a sandbox, because all members run on this machine. To try automatic recovery, run `ovnha keep`.";
  return databasesOf(site).length === 0 ? "No member serves Northbound or Southbound. Check the site file." : undefined;
}

/** The units do not have the agent of the operator's session. */
function withoutAgent(site: Site): Site {
  if (!process.env["SSH_AUTH_SOCK"]) return site;
  const members = site.members.map(({ host, ...member }) => ({
    ...member,
    host: host.kind === "ssh" ? { ...host, options: { IdentityAgent: "none", ...host.options } } : host,
  }));
  return { ...site, members };
}

async function ownObstacle(
  path: string,
  { install, continuous, keepGuards }: PlanProtectionOptions,
): Promise<string | undefined> {
  const flags = install === "undo" ? ["--undo"] : [];
  if (continuous !== undefined) flags.push(continuous ? "--continuous" : "--no-continuous");
  if (keepGuards === true) flags.push("--keep-guards");
  const command = ["sudo", "ovnha", "protect", ...flags, "--site", path];
  if (process.getuid?.() !== 0) return `Only root can change systemd units. Run \`${commandText(command)}\`.`;
  if (install === "undo" || (await stat(path)).uid === 0) return undefined;
  const chown = commandText(["sudo", "chown", "root:", path]);
  return `The site file must be owned by root, because the systemd units run as root. Copy it to /etc/ovnha, or run \`${chown}\`.`;
}

function obstaclesOf({ name, machine, isRoot, isHere }: ProtectedHost): string[] {
  if (machine === undefined && isHere)
    return ["This machine does not use systemd. Run this command on a host that does, such as a member."];
  if (machine === undefined)
    return [
      `${name} does not use systemd. Configure your service manager to run \`ovnha backup check-dirs\` and \`ovnha keep\`.`,
    ];
  return isRoot || isHere
    ? []
    : [`${name}: ovnha needs root access. Add "sudo: true" to the site file, or log in as root.`];
}

/** Makes the guard's check from here, so that one that would keep a sound server off is known before the first change. */
async function askGuard(site: Site, host: ProtectedHost, signal: AbortSignal | undefined): Promise<string[]> {
  if (host.member === undefined || guardOf(site, host.member, host.active) === undefined) return [];
  const identity = site.identity ?? IDENTITY_PATH;
  const { findings } = await checkDirectories({ site, member: host.name, signal });
  // The member may not have ovnha yet, which the usual remedy needs.
  const forget = "if the running server is the correct one, run `ovnha accept`";
  return findings
    .filter(({ severity, path, code }) => severity === "refuse" || (path === identity && code !== "VOLATILE"))
    .map(
      ({ code, message, remedy }) =>
        `${host.name}: the data directory check failed: ${withRemedy({ text: message, remedy: code === "IDENTITY_CHANGED" ? forget : remedy })}.`,
    );
}

export type ProtectOptions = {
  /** Ends the work after the step that runs. */
  readonly signal?: AbortSignal | undefined;
  /** Called before each step; `number` counts from 1. */
  readonly onStep?: ((step: ProtectionStep, number: number) => void) | undefined;
};

/**
 * Carries out a plan of {@link planProtection}. It never stops or starts a database server. After a failure, make a new plan.
 * @throws BackupError `REFUSED` if the plan has blockers, is out of date, or an operation is under way, `TOOL_FAILED`, `ABORTED`
 */
export async function protect(site: Site, plan: ProtectionPlan, options: ProtectOptions = {}): Promise<void> {
  checkOptions("protect", options);
  const { signal, onStep } = options;
  // A keeper that is stopped in the middle of a repair would leave servers stopped.
  const busy = (await operationsUnderWay(site)).map(withRemedy);
  const running = plan.serverIds && serverIdsOf(await observe(site, { databases: databasesOf(site), signal }));
  const gone = (plan.serverIds ?? []).filter((id) => !running?.includes(id));
  const [blocker] = [
    ...plan.blockers,
    ...busy,
    ...gone.map((id) => `server ${id} has stopped responding. Run the command again`),
  ];
  if (blocker !== undefined) throw new PlanError("REFUSED", `nothing was changed: ${blocker}`);
  for (const [index, step] of plan.steps.entries()) {
    if (signal?.aborted === true)
      throw new PlanError("ABORTED", "interrupted. Run the command again to finish the remaining steps");
    onStep?.(step, index + 1);
    await carryOut(site, step);
  }
}

async function carryOut(site: Site, step: ProtectionStep): Promise<void> {
  const {
    at,
    title,
    commands,
    input,
    onFailure = [],
    failureNote = "The systemd units that this step installed were removed.",
  } = step;
  const host = hostAt(site, at);
  const run = async (command: readonly string[]): Promise<void> => {
    const options = { timeoutMs: COMMAND_MS, ownGroup: true, input: input && createReadStream(input) };
    const { exitCode, stderr } = await host.exec(command, options);
    if (exitCode !== 0)
      throw new Error(
        stderr.trim() ||
          `${command[0]} ${exitCode === undefined ? "was killed by a signal" : `exited with code ${exitCode}`}`,
      );
  };
  try {
    for (const command of commands) await run(command);
  } catch (cause) {
    const lines = [`${at}: "${title}" failed: ${(cause as Error).message}`];
    for (const command of onFailure)
      await run(command).catch((error: Error) => lines.push(`Rolling back the step also failed: ${error.message}`));
    if (onFailure.length > 0 && lines.length === 1) lines.push(failureNote);
    lines.push("Fix the cause and run the command again. Completed steps are skipped.");
    throw new PlanError("TOOL_FAILED", lines.join("\n"), { cause });
  }
}
