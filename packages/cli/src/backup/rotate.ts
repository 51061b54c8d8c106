/** `ovnha backup rotate`: removes backups that no rule keeps. */
import { posix } from "node:path";
import { BackupError, openBucket, rotate, rotateBucket, type Rotated, type RotationPolicy } from "@ovnha/backup";
import { isBackupName, isBucketAddress } from "@ovnha/backup/internal";
import { type Command, InvalidArgumentError } from "commander";
import type { CommandContext } from "../command.ts";
import { bytes, integer, time } from "../terminal/arguments.ts";
import { addConfirmOptions, confirm, type ConfirmFlags } from "../terminal/confirm.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { addRiskOption, type RiskFlags } from "../terminal/risk.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { count, print, size, table } from "../terminal/text.ts";
import { backupFolder } from "./folder.ts";
import { bucketOf } from "./upload.ts";

type Flags = ConfirmFlags &
  RiskFlags & { readonly site?: string; readonly keep?: RotationPolicy; readonly json?: boolean };

const HELP = `
Rules: last=N, hourly=N, daily=N, weekly=N, monthly=N, yearly=N, within=DURATION
and size=SIZE. A backup is kept if any rule selects it, up to SIZE in total.
Each database's newest backup and last verified backup are always kept.
The same rules are applied to the site's "offsite" bucket.

Example: ovnha backup rotate /backup --keep daily=7,weekly=4,monthly=12`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addConfirmOptions(
    addRiskOption(command, "unverified: delete backups even if none is verified", ["unverified"])
      .argument("[dir]", 'the backup directory (default: "backups" in the site file)')
      .option("--site <file>", "the site file")
      .option("--keep <rules>", "comma-separated retention rules (see below)", readRules),
  )
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (given: string | undefined, flags: Flags) => end(await run(given, flags, terminal)));
}

async function run(given: string | undefined, flags: Flags, terminal: Terminal): Promise<number> {
  if (flags.keep === undefined)
    throw new UsageError("--keep is missing; give at least one rule, such as --keep daily=7,weekly=4");
  const folder = await backupFolder(given, terminal, flags.site);
  if (isBucketAddress(folder))
    throw new UsageError(
      'a bucket is rotated together with its backup directory. Set "offsite" in the site file, and omit the address',
    );
  const allowUnverified = flags.accept?.includes("unverified") === true;
  const options = { folder, policy: { ...flags.keep, allowUnverified }, signal: terminal.signal };
  const address = await bucketOf(folder, flags.site, terminal);
  const rotateBoth = async (dryRun: boolean): Promise<Rotation> => ({
    ...(await rotate({ ...options, dryRun })),
    offsite: address === undefined ? undefined : await rotateOffsite(address, { ...options, dryRun }, terminal),
  });
  const isJson = flags.json === true;
  const finish = (result: Rotation, code: number = EXIT.good): number => {
    const { error, warnings = [] } = result.offsite ?? {};
    if (isJson) printJson(terminal, result);
    for (const text of error === undefined ? warnings : [error]) terminal.err(`warning: ${text}\n`);
    return code === EXIT.good && error !== undefined ? EXIT.warning : code;
  };

  const plan = await rotateBoth(true);
  if (!isJson) printPlan(terminal, plan);
  const files = plan.files.length + plan.debris.length + (plan.offsite?.files.length ?? 0);
  if (files === 0) return finish(plan);
  const declined = await confirm(terminal, flags, `Delete ${count(files, "file")}?`, (to) => printPlan(to, plan));
  if (declined !== undefined) return finish(plan, declined);
  // Nothing is deleted from a bucket whose plan could not be shown.
  const done =
    plan.offsite?.error === undefined
      ? await rotateBoth(false)
      : { ...(await rotate({ ...options, dryRun: false })), offsite: plan.offsite };
  if (!isJson) print(terminal, `${resultText(done)}\n`);
  if (!isJson && done.offsite?.files.length)
    print(terminal, `Deleted ${count(done.offsite.files.length, "file")} from ${address}.\n`);
  return finish(done);
}

type OffsiteRotation = {
  readonly address: string;
  readonly files: readonly string[];
  readonly warnings: readonly string[];
  readonly error?: string;
};
type Rotation = Rotated & { readonly offsite: OffsiteRotation | undefined };

/** A failure is returned, because a dead bucket must not let the local disk fill up. */
async function rotateOffsite(
  address: string,
  options: Parameters<typeof rotateBucket>[1],
  { environment: env, signal }: Terminal,
): Promise<OffsiteRotation> {
  try {
    return { address, ...(await rotateBucket(openBucket(address, { env }), options)) };
  } catch (error) {
    if (!(error instanceof BackupError) || signal.aborted) throw error;
    return { address, files: [], warnings: [], error: `the off-site copy was not rotated: ${error.message}` };
  }
}

const COUNTS = ["last", "hourly", "daily", "weekly", "monthly", "yearly"];

/** Reads `daily=7,within=30d`. */
function readRules(text: string): RotationPolicy {
  const rules: Record<string, number> = {};
  for (const part of text.split(",")) {
    const [name = "", ...rest] = part.split("=").map((word) => word.trim());
    const value = rest.join("=");
    if (COUNTS.includes(name)) rules[name] = integer(0)(value);
    else if (name === "within") rules["withinMs"] = time(value);
    else if (name === "size") rules["bytesMax"] = bytes(value);
    else throw new InvalidArgumentError(`Unknown rule "${name}". Use ${COUNTS.join(", ")}, within or size.`);
  }
  return rules;
}

function printPlan(terminal: Terminal, plan: Rotation): void {
  const row = (createdMs: number, length: number, what: string): string[] => [
    new Date(createdMs).toISOString().slice(0, 19).replace("T", " "),
    size(length),
    what,
  ];
  const rows = [
    ...plan.keep.map(({ set, reasons, safeguard }) =>
      row(set.createdMs, set.bytes, `keep (${reasonsText(reasons, safeguard)})`),
    ),
    ...plan.remove.map((set) => row(set.createdMs, set.bytes, "delete")),
  ];
  print(terminal, `${summaryText(plan)}\n`);
  if (plan.debris.length > 0)
    print(terminal, `Interrupted backups left ${count(plan.debris.length, "file")} to delete.\n`);
  if (rows.length > 0) terminal.out(table(terminal, ["taken", "size", "action"], rows));
  if (plan.offsite?.files.length)
    print(terminal, `${count(plan.offsite.files.length, "file")} to delete from ${plan.offsite.address}.\n`);
  const names = plan.offsite?.files.map((file) => posix.basename(file)) ?? [];
  for (const name of names.filter(isBackupName)) terminal.out(`  ${name}\n`);
  for (const { path, problem } of plan.broken)
    terminal.err(`warning: skipping an unusable backup: ${path}: ${problem}\n`);
}

function summaryText({ keep, remove, freedBytes }: Rotated): string {
  if (remove.length === 0) return `No backups to delete, ${keep.length} to keep.`;
  return `${count(remove.length, "backup")} to delete (${size(freedBytes)}), ${keep.length} to keep.`;
}

function resultText({ remove, debris, freedBytes }: Rotated): string {
  if (remove.length === 0 && debris.length > 0) return `Deleted ${count(debris.length, "leftover file")}.`;
  return `Deleted ${count(remove.length, "backup")} and freed ${size(freedBytes)}.`;
}

/** Names the rules that keep a backup, or else the first safeguard. `--json` lists every reason. */
function reasonsText(reasons: readonly string[], safeguard: string | undefined): string {
  const rules = reasons.filter((reason) => [...COUNTS, "within", "size"].includes(reason));
  if (rules.length === 0) return safeguard ?? reasons[0] ?? "";
  return `${rules.length === 1 ? "rule" : "rules"}: ${rules.join(", ")}`;
}
