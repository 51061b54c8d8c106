/** `ovnha convert`: gives both databases the schemas of the OVN that is installed. */
import { DATABASE_NAMES } from "@ovnha/cluster/internal/core";
import { renderAdvice, RESTART_NORTHD } from "@ovnha/cluster/internal";
import { type ConversionOptions, type ConversionPlan, convertSchemas, planConversion } from "@ovnha/operations";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { completeCommands } from "../report/advice.ts";
import { memoryOf } from "../site/memory.ts";
import type { SiteFlags } from "../site/options.ts";
import { quoted, resolveSite, siteArguments } from "../site/site.ts";
import { addConfirmOptions, confirm, type ConfirmFlags, REFUSED_HEADLINE } from "../terminal/confirm.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { visibleLine } from "../terminal/output.ts";
import type { RiskFlags } from "../terminal/risk.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";
import { addAcceptOption } from "./accept.ts";

type Flags = SiteFlags & ConfirmFlags & RiskFlags;

const HELP = `
Run this command after all members are running the new OVN version. It takes a
backup first. It refuses to downgrade a schema or to delete data.`;

const OLD_CHASSIS =
  "Before you restart it, run `ovs-vsctl set open . external_ids:ovn-match-northd-version=true` on every chassis that " +
  "still has the old ovn-controller, or its traffic may stop. Upgrade those chassis last.";

export function define(command: Command, { terminal, end }: CommandContext): void {
  addAcceptOption(addConfirmOptions(command))
    .option("--site <file>", "the site file, which describes the cluster")
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (flags: Flags) => end(await run(flags, terminal)));
}

async function run(flags: Flags, terminal: Terminal): Promise<number> {
  const site = await resolveSite(flags, terminal);
  const options: ConversionOptions = {
    accept: flags.accept,
    signal: terminal.signal,
    track: (history, observation) => memoryOf(site, terminal).track(history, observation),
  };
  const plan = await planConversion(site, options).finally(terminal.progress.clear);
  const show = (to: Terminal): void => print(to, completeCommands(planText(plan), flags));
  if (flags.json !== true) show(terminal);
  let declined: number | undefined = plan.blockers.length > 0 ? EXIT.warning : EXIT.good;
  if (plan.blockers.length === 0 && plan.conversions.length > 0)
    declined = await confirm(terminal, flags, "Convert?", show);
  const onProgress = (text: string): void =>
    print(flags.json === true ? { ...terminal, out: terminal.err } : terminal, `${text}\n`);
  const backups = declined === undefined ? await convertSchemas(site, plan, { ...options, onProgress }) : undefined;
  if (flags.json === true) printJson(terminal, { plan, result: backups && { outcome: "done", backups } });
  else if (backups !== undefined) print(terminal, nextStepText(plan, flags));
  return declined ?? EXIT.good;
}

/** Returns the last lines of a conversion, which say how ovn-northd and the chassis get to run the new version. */
export function nextStepText({ northdRestart = [] }: Pick<ConversionPlan, "northdRestart">, flags: SiteFlags): string {
  const done = `Done. ovn-northd runs the old version until it is restarted. ${OLD_CHASSIS}`;
  if (northdRestart.length === 0) return completeCommands(`${done}\n${renderAdvice(RESTART_NORTHD)}\n`, flags);
  const lines = northdRestart.map(([program, name, ...args]) =>
    [`  ${program} ${name}${siteArguments(flags)}`, ...args.map(quoted)].join(" "),
  );
  return `${done}\nRestarting ovn-northd's systemd unit also stops both databases on that member. To keep the quorum, run these commands one at a time:\n${lines.join("\n")}\n`;
}

function planText({ conversions, blockers }: ConversionPlan): string {
  const lines = conversions.flatMap(({ database, from, to, removes }) => [
    `Convert ${DATABASE_NAMES[database]} from schema ${from} to ${to}`,
    ...(removes.length > 0 ? [`  Empty tables or columns that will be removed: ${removes.join(", ")}`] : []),
  ]);
  for (const { code, text, remedy } of blockers) lines.push(`REFUSED ${code}: ${text}`, `  remedy: ${remedy}`);
  if (blockers.length > 0) lines.unshift(REFUSED_HEADLINE);
  else if (conversions.length === 0) lines.push("Nothing to convert: the databases already use the installed schemas.");
  else lines.push("A backup is taken first. The conversion makes all clients download the databases again.");
  return lines.map((line) => `${visibleLine(line)}\n`).join("");
}
