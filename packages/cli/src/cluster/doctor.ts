/** `ovnha doctor`: takes several samples, reads the logs, and says what is wrong, why, and what to do. */
import { type ServiceReading, type Verdict, weightOf } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster";
import { outlineRecovery, type RecoverySummary } from "@ovnha/operations/core";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { askReading } from "../monitor/northd.ts";
import { selectedReach } from "../monitor/notices.ts";
import { addSiteOptions } from "../site/options.ts";
import { resolveSite, siteArguments } from "../site/site.ts";
import { integer } from "../terminal/arguments.ts";
import { printJson } from "../terminal/json.ts";
import { addRiskOption, type RiskFlags } from "../terminal/risk.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";
import { withSiteOptions } from "./advice.ts";
import { conclude, type NextStep, printConclusion, withoutRepeats } from "./conclusion.ts";
import { memoryOf } from "../site/memory.ts";
import { compareContents, probeSamples, probeText, probeUntilFast } from "./probes.ts";
import { withoutAdvice } from "./hold.ts";
import { printStatus } from "./render.ts";
import { addEvidenceOptions, SAMPLES, survey, type SurveyFlags } from "./survey.ts";
import { askSurroundings, type Surroundings } from "./surroundings.ts";

type Flags = SurveyFlags &
  RiskFlags & {
    readonly samples: number;
    readonly probe?: boolean;
    readonly content?: boolean;
    readonly json?: boolean;
  };

export function define(command: Command, { terminal, end }: CommandContext): void {
  addRiskOption(addEvidenceOptions(addSiteOptions(command)), "confirm an intended rebuild or deletion", [
    "content-lost",
  ])
    .option("--samples <n>", "one each second; three confirm most findings", integer(1, 1000), SAMPLES.samples)
    .option("--probe", "also write once, to the key ovnha-probe")
    .option("--content", "also compare the whole content of all members")
    .option("--json", "print JSON")
    .argument("[files...]", "explain saved cluster/status or logs instead; - is stdin")
    .action(async (files: readonly string[], flags: Flags) => {
      if (files.length === 0) return end(await examine(flags, terminal));
      // The operator may be pasting the text.
      terminal.progress.setWork?.(undefined);
      const { explainFiles } = await import("./paste.ts");
      end(await explainFiles(files, command, terminal));
    });
}

async function examine(flags: Flags, terminal: Terminal): Promise<number> {
  if (flags.accept?.includes("content-lost") === true) {
    const memory = memoryOf(await resolveSite(flags, terminal), terminal);
    for (const failure of await memory.acceptClusters(flags.db, terminal.signal))
      print({ ...terminal, out: terminal.err }, `ovnha: not accepted: ${failure}\n`);
  }
  const extras = ["version", "log", "other logs"] as const;
  let surroundings: Surroundings | undefined;
  const alongside = async (site: Site): Promise<void> => {
    surroundings?.questions.close();
    surroundings = await askSurroundings(site, flags, terminal, true);
  };
  // With more samples, a reading at the start shows for how long a change has waited.
  let opening: ReturnType<typeof askReading> | undefined;
  const begin = (site: Site): void => {
    if (flags.samples > SAMPLES.samples) opening = askReading(selectedReach(site, flags, terminal.signal));
  };
  const options = { ...SAMPLES, samples: flags.samples, extras, isUndecided, alongside };
  const { site, observation, first, verdict, history, remember } = await survey(flags, terminal, options, begin);
  const { operations, questions } = surroundings ?? (await askSurroundings(site, flags, terminal, true));
  const earliest = await opening?.(first).catch(() => undefined);
  const readings: ServiceReading[] = earliest ? [{ ...earliest, atMs: first.endedMs }] : [];
  const recovery = outlineRecovery(site, observation, { history });
  const probes = flags.probe === true ? await probeUntilFast(site, flags.db) : [];
  if (flags.content === true) terminal.progress.setWork?.("comparing the content of the members");
  const contents = flags.content === true ? await compareContents(site, flags.db) : [];
  const differing = contents.flatMap(({ database, type }) => (type === "different" ? database : []));
  const known = { observation, earlier: first, verdict, readings, probes: probeSamples(probes), differing };
  const { notices } = await questions.read(known, operations.length > 0);
  const report = withoutRepeats({ verdict, notices, operations });
  const conclusion = conclude(report, recoveryStep(report.verdict, recovery, flags));
  const { health, code } = conclusion;
  if (flags.json === true) {
    printJson(terminal, { health, observation, verdict, recovery, probes, contents, operations, notices });
    return remember(code);
  }
  printStatus(terminal, observation, withoutAdvice(withSiteOptions(report.verdict, flags), operations));
  if (probes.length + contents.length > 0) terminal.out("\n");
  for (const probe of probes) print(terminal, `${probeText(probe)}\n`);
  for (const { database, type } of contents) print(terminal, `${database}: the content of the members is ${type}\n`);
  printConclusion(terminal, report, conclusion, `in ${flags.samples} samples.`);
  return remember(code);
}

/** Whether a finding needs more time to end or to be confirmed. */
function isUndecided({ databases }: Verdict): boolean {
  const findings = databases.flatMap((database) => database.findings);
  if (findings.some((finding) => weightOf(finding) !== "info")) return false;
  return findings.some(({ code, severity }) => severity !== "info" || code === "one-way-link");
}

/** A recovery starts the server, but does not remove what keeps it from starting. */
const START_OBSTACLES = ["file-locked", "file-forbidden", "stale-pid-file"] as const;

function recoveryStep({ databases }: Verdict, recovery: RecoverySummary, flags: Flags): NextStep | undefined {
  const wrong = databases.flatMap(({ findings }) => findings.filter((finding) => weightOf(finding) !== "info"));
  if (wrong.length === 0) return undefined;
  if (recovery.problems.length === 0 && !wrong.some(({ code }) => code === "address-changed")) return undefined;
  // No recovery can free a disk.
  const first = recovery.questions
    .filter(({ code }) => code === "SPACE")
    .map(({ text, remedy }) => `${text}: ${remedy}`);
  const obstacles = START_OBSTACLES.filter((obstacle) => wrong.some(({ code }) => code === obstacle));
  const known = [...obstacles.map((code) => `first follow the advice under ${code}`), ...first, ...recovery.actions];
  const text = known.length > 0 ? known.join("; ") : "this command finds the way out, or names the missing fact";
  return { text, commands: [`ovnha recover${siteArguments(flags)}`] };
}
