/** `ovnha restore`: builds the cluster again from backups or database files; resumes or takes back what was begun. */
import { resolve } from "node:path";
import type { Choice } from "@ovnha/backup";
import { aboutFile, BUCKET_COPIES } from "@ovnha/backup/internal";
import { readSite, type Site } from "@ovnha/cluster";
import {
  type Plan,
  PlanError,
  planRestore,
  type PlanState,
  readOperation,
  readSource,
  rehearseInSurvey,
  renderPlan,
  type RestorePlan,
  surveySite,
} from "@ovnha/operations";
import { ACCEPTABLE, withAlternative } from "@ovnha/operations/internal";
import { type Command, Option } from "commander";
import { showingAddresses } from "../backup/bucket.ts";
import { chooseIn, noBackupFolder } from "../backup/folder.ts";
import { INPUT_FILE, Inputs } from "../backup/input.ts";
import { upload } from "../backup/upload.ts";
import { memoryOf } from "../site/memory.ts";
import type { CommandContext } from "../command.ts";
import { moment } from "../terminal/arguments.ts";
import { addConfirmOptions, confirm } from "../terminal/confirm.ts";
import { flagsOfSite, namedSite, orKubeOvn, quoted, resolveSite, siteArguments } from "../site/site.ts";
import { renderRemedy } from "../report/advice.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { addRiskOption, type RiskFlags, riskName } from "../terminal/risk.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { print as printText } from "../terminal/text.ts";
import { isChartBackup, reachBackups } from "./chart-backups.ts";
import { carryOut, type ChangeFlags, operate } from "./operate.ts";
import { acceptedCodes, addStageOptions, freshBackup, type StageFlags, backUpAfterUndo } from "./restore-parts.ts";
import { printProgress } from "./restore-status.ts";
import { SourcesAt } from "./restore-at.ts";
import { inputFolder, releaseInput } from "./restore-input.ts";
import { bucketIfNewer } from "./site-bucket.ts";
import { reachFiles } from "./workloads.ts";

type Flags = ChangeFlags &
  StageFlags &
  RiskFlags & {
    readonly rebuildSb?: boolean;
    readonly committedOnly?: boolean;
    readonly work?: string | undefined;
    readonly resume?: string;
    readonly at?: number;
    readonly undo?: string;
    readonly status?: string;
  };

export function define(command: Command, { terminal, end }: CommandContext): void {
  const risks = [...[...ACCEPTABLE].map(riskName), "lose-writes"];
  addRiskOption(addStageOptions(addConfirmOptions(command)), "proceed despite the refusal with this code", risks)
    .argument("[sources...]", "files, directory, archive, s3:// address or - (stdin)")
    .option("--site <file>", "the site file (default: yours, or the backup's copy)")
    .addOption(
      new Option("--at <time>", 'restore Northbound as of this time, such as "10m ago"')
        .argParser(moment)
        .conflicts(["committedOnly", "resume", "undo", "status"]),
    )
    .option("--rebuild-sb", "on Kube-OVN: let ovn-northd regenerate Southbound")
    .option("--committed-only", "skip Raft log entries not marked as committed")
    .option("--work <dir>", "work directory for the journal (default: ./ovnha-ID)")
    .option("--resume <dir>", "resume the operation in this work directory")
    .option("--undo <dir>", "undo the operation in this work directory")
    .option("--status <dir>", "show the progress recorded in this work directory")
    .option("--json", "print JSON")
    .action(async (sources: readonly string[], flags: Flags) => {
      const begun = [flags.resume, flags.undo, flags.status].filter((folder) => folder !== undefined);
      if (begun.length > 1 || (begun.length > 0 && sources.length > 0))
        throw new UsageError(
          "conflicting arguments. Specify either files to restore, or one of --resume, --undo and --status.",
        );
      const [folder] = begun;
      if (folder === undefined)
        return end(
          await Inputs.use(
            terminal,
            (inputs) => begin(sources, flags, inputs),
            () => inputFolder(flags.work),
          ),
        );
      const work = resolve(folder);
      end(
        await goOn(
          work,
          flags,
          showingAddresses(terminal, () => work),
        ),
      );
      if (flags.status === undefined) await releaseInput(work);
    });
}

type Found = Partial<Choice> & { readonly site: Site; readonly searched?: Site };

/** Chooses the backups at the given paths. Without a path, they are those of the site file, the Helm chart or the bucket. */
async function findBackups(given: readonly string[], flags: Flags, inputs: Inputs): Promise<Found> {
  const { terminal } = inputs;
  if (given.length > 0) {
    const site = await namedSite(flags, terminal);
    const choice = await chooseIn(given, { wanted: "certain", isNamed: true, atMs: flags.at, site }, terminal, flags);
    return { ...choice, site: await siteFor(choice.paths, flags, terminal) };
  }
  const site = (await namedSite(flags, terminal)) ?? (await orKubeOvn(noBackupFolder(), terminal)).site;
  const local = await reachBackups(site, terminal);
  const address = await bucketIfNewer(local, inputs);
  const searched =
    address === undefined
      ? local
      : { configuredBackups: local.backups, ...local, backups: await inputs.download(address) };
  const { backups } = searched;
  if (backups === undefined) throw noBackupFolder();
  return {
    ...(await chooseIn([backups], { wanted: "certain", isNamed: false, site }, terminal, flags)),
    site,
    searched,
  };
}

/** Refuses to fall back to older data without the operator's consent. */
function checkDownloads({ problems: [problem] }: Inputs, { accept = [] }: Flags): void {
  if (problem === undefined || accept.includes(riskName("SOURCE_DAMAGED"))) return;
  throw new PlanError("REFUSED", `${problem.path} is incomplete, so this restore may lack recent data`, {
    remedy: "to restore what is intact, add --accept source-damaged",
  });
}

/** A directory has backups of both databases. If only Southbound was given, it stays, so that the plan refuses it. */
async function withoutSouthbound(paths: readonly string[], signal: AbortSignal): Promise<readonly string[]> {
  const sources = await Promise.all(paths.map((path) => readSource(path, { verify: false, signal })));
  const others = paths.filter((_path, index) => sources[index]?.database !== "sb");
  return others.length > 0 ? others : paths;
}

async function begin(places: readonly string[], flags: Flags, inputs: Inputs): Promise<number> {
  const { terminal } = inputs;
  const { signal } = terminal;
  const given = await inputs.fetch(places, { atMs: flags.at });
  const usesLogs = flags.at !== undefined && given.length === 0;
  const {
    site: written,
    paths: chosen = [],
    passedOver = [],
    searched,
  }: Found = usesLogs
    ? { site: await reachFiles(await resolveSite(flags, terminal), terminal) }
    : await findBackups(given, flags, inputs);
  const paths = flags.rebuildSb === true ? await withoutSouthbound(chosen, signal) : chosen;
  using past = flags.at === undefined ? undefined : new SourcesAt(written, flags.at, flags, inputs);
  const sources = usesLogs && past !== undefined ? [await past.read()] : [];
  for (const path of paths) {
    terminal.progress.show(`checking ${path} …`);
    const selection = { isNamed: given.includes(path), searched };
    const source = await (past?.read(path) ?? withAlternative(await readSource(path, { signal }), selection));
    sources.push(path === paths[0] ? { ...source, passedOver } : source);
  }
  checkDownloads(inputs, flags);
  const databases = sources.map(({ database }) => database);
  if (new Set(databases).size < databases.length)
    throw new UsageError(
      `two of these files contain the same database: ${paths.join(", ")}. Specify one file per database.`,
    );
  const site = usesLogs ? written : await reachFiles(written, terminal);
  terminal.progress.show("querying the members …");
  const workFolder = inputs.directory ?? (flags.work === undefined ? undefined : resolve(flags.work));
  const all = flags.rebuildSb === true ? (["nb", "sb"] as const) : databases;
  const known = await memoryOf(site, terminal).recall();
  const survey = await surveySite(site, {
    sources,
    databases: all,
    ...known,
    workFolder,
    env: terminal.environment,
    signal,
  }).finally(terminal.progress.clear);
  const timer = site.expected?.electionTimerMs;
  const planned = planRestore(site, survey.hosts, {
    accept: acceptedCodes(flags.accept),
    includeUncommitted: flags.committedOnly !== true,
    rebuildSouthbound: flags.rebuildSb,
    northboundFirst: flags.northboundFirst,
    resynchronized: flags.resynchronized,
    electionTimerMs: typeof timer === "number" ? timer : undefined,
  });
  const plan = await rehearseInSurvey(planned, site, survey, { signal, variationsMax: terminal.variationsMax });
  // No other command finds the copy of the site file that is next to a backup.
  const isCopy = paths.some((path) => resolve(`${path}.site.yaml`) === written.path);
  const target = isCopy ? { ...flags, ...flagsOfSite(written) } : flags;
  const complete = (findings: RestorePlan["warnings"]): RestorePlan["warnings"] =>
    findings.map((finding) => ({
      ...finding,
      ...(finding.remedy && { remedy: renderRemedy(finding, target) }),
    }));
  const shown = { ...plan, blockers: complete(plan.blockers), warnings: complete(plan.warnings) };
  const code = await operate(shown, target, terminal, {
    site,
    takesBack: true,
    freshBackup: freshBackup(plan.workFolder, site),
  });
  if (code === EXIT.good && flags.dryRun !== true) {
    await recordClusters(site, plan.databases, terminal);
    await uploadFreshBackup(site, terminal);
    await printNext(terminal, plan, flags);
  }
  await releaseInput(inputs.directory);
  return code;
}

/** Until the backup of the new cluster is uploaded, the most recent data in the bucket is what the restore has discarded. */
async function uploadFreshBackup(site: Site, terminal: Terminal): Promise<void> {
  const result = site.backups === undefined ? undefined : await upload(site, site.backups, terminal);
  if (result?.error !== undefined) terminal.err(`warning: ${result.error}\n`);
}

async function printNext(
  terminal: Terminal,
  { next, sources = [] }: Partial<RestorePlan>,
  flags: Flags,
): Promise<void> {
  if (next === undefined || flags.json === true) return;
  const isNamed = siteArguments(flags) !== "" || (await namedSite(flags, terminal)) !== undefined;
  const copy = isNamed ? undefined : await siteCopy(sources.map(({ path }) => path));
  printText(terminal, `\n${next.text}.\nNeeds manual action: ${next.remedy}.\n`);
  terminal.out(
    `When that is done, run:\n  ovnha ${next.flags?.map(quoted).join(" ")}${siteArguments(copy === undefined ? flags : { site: copy })}\n`,
  );
}

/** The former ids are no longer valid, even if a member does not answer now and the new ones are learned later. */
async function recordClusters(site: Site, databases: readonly string[], terminal: Terminal): Promise<void> {
  const memory = memoryOf(site, terminal);
  for (const database of databases) await memory.recordCluster(database, undefined);
  // Other machines follow the record of the plan. An undo may have put back an empty cluster, which they must not accept.
  await memory.acceptClusters(databases, terminal.signal, { isLocal: true });
}

/** The site of `--site`, of a site file, or of the copy beside the backup, which is all that an empty machine has. */
async function siteFor(paths: readonly string[], flags: Flags, terminal: Terminal): Promise<Site> {
  const found = await namedSite(flags, terminal);
  if (found !== undefined) return found;
  const copy = await siteCopy(paths);
  if (copy !== undefined) return readSite(copy);
  return (await orKubeOvn(new UsageError(whyNoSite(paths)), terminal)).site;
}

function whyNoSite(paths: readonly string[]): string {
  const download = paths.find(isDownload);
  const review = "review its commands and ssh settings, and pass it with --site";
  if (download !== undefined)
    return `no site file found. ovnha does not use the copy in the bucket, because a site file contains commands. Download the site.yaml object of ${download} with any S3 client, ${review}`;
  if (paths.some(isPiped))
    return `no site file found. ovnha does not use a copy from standard input, because a site file contains commands. Extract one with \`tar -x --wildcards '*.site.yaml'\`, ${review}`;
  return `no site file found in the default locations or next to ${paths[0]}. List the cluster's members in a site file, and pass it with --site`;
}

function isDownload(path: string): boolean {
  return resolve(path).includes(`/${BUCKET_COPIES}/`);
}

/** The private copy of standard input says nothing about who could write to the archive. */
function isPiped(path: string): boolean {
  return resolve(path).split("/").includes(INPUT_FILE);
}

async function siteCopy(paths: readonly string[]): Promise<string | undefined> {
  for (const path of paths)
    if (
      !isChartBackup(path) &&
      !isDownload(path) &&
      !isPiped(path) &&
      (await aboutFile(`${path}.site.yaml`)) !== undefined
    )
      return `${path}.site.yaml`;
  return undefined;
}

async function goOn(workFolder: string, flags: Flags, terminal: Terminal): Promise<number> {
  const { plan, site, state, events } = await readOperation(workFolder);
  const isJson = flags.json === true;
  const target = siteArguments(flags) === "" ? { ...flags, ...flagsOfSite(site) } : flags;
  const steps = Object.fromEntries(state.steps);
  const show = (to: Terminal): void =>
    flags.undo === undefined ? printText(to, renderPlan(plan, { brief: true, state })) : printUndo(to, plan, state);
  if (!isJson && flags.status !== undefined) printProgress(terminal, plan, state, workFolder);
  else if (!isJson) show(terminal);
  const print = (): void => {
    if (isJson) printJson(terminal, { plan, steps, events });
  };
  if (flags.status !== undefined) {
    print();
    return state.closed === undefined ? EXIT.unknown : EXIT.good;
  }
  const isUndo = flags.undo !== undefined;
  const undo = isUndo && (flags.accept?.includes("lose-writes") === true ? "lose writes" : true);
  const { signal, variationsMax } = terminal;
  // Only a plan of an earlier format has blockers once it has begun. They are not against an undo that is possible.
  const isFinal = plan.steps.some((step) => step.undo.kind === "impossible" && steps[step.id] !== "waiting");
  const [blocker] = isUndo && !isFinal ? [] : plan.blockers;
  if (blocker !== undefined) throw new PlanError("REFUSED", blocker.text, { remedy: blocker.remedy });
  await reachFiles(site, terminal);
  const survey = await surveySite(site, { hostsOnly: true, signal });
  const options = { state, undo, signal, variationsMax } as const;
  const [harm] = (await rehearseInSurvey<Plan>({ ...plan, blockers: [] }, site, survey, options)).blockers;
  if (harm !== undefined) {
    const repair = `to repair the cluster from its current state, run \`ovnha recover${siteArguments(target)}\``;
    // A recovery does not start or repair a standalone server.
    const isStandalone = plan.standalone !== undefined || harm.code === "NOT_CLUSTERED";
    throw new PlanError("REFUSED", harm.text, { remedy: isStandalone ? harm.remedy : repair });
  }
  const declined = await confirm(terminal, flags, isUndo ? "Undo the completed steps?" : "Continue?", show);
  if (declined !== undefined) {
    print();
    return declined;
  }
  const code = await carryOut(plan, target, terminal, {
    site,
    undo,
    workFolder,
    freshBackup: freshBackup(workFolder, site),
  });
  const isChanged = plan.kind === "restore" && state.closed === (isUndo ? "done" : undefined);
  if (code === EXIT.good && isChanged) await recordClusters(site, plan.databases, terminal);
  const warning = code === EXIT.good && isChanged && isUndo ? await backUpAfterUndo(site, signal) : undefined;
  if (warning !== undefined) terminal.err(`warning: ${warning}\n`);
  if (code === EXIT.good && isChanged) await uploadFreshBackup(site, terminal);
  if (code === EXIT.good && !isUndo) await printNext(terminal, plan, target);
  return code;
}

/** Prints the steps that an undo takes back, in its order. */
function printUndo(terminal: Terminal, { kind, id, createdMs, steps }: Plan, state: PlanState): void {
  const titles = steps.flatMap(({ id, undo }) =>
    undo.kind === "actions" && !["waiting", "undone"].includes(state.steps.get(id) ?? "waiting") ? [undo.title] : [],
  );
  printText(terminal, `Undo ${kind} operation ${id}, started at ${new Date(createdMs).toISOString()}\n`);
  for (const [index, title] of titles.reverse().entries()) printText(terminal, `  ${index + 1}. ${title}\n`);
}
