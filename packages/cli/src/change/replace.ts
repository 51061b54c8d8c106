/** `ovnha replace` and `ovnha join`: give a member new files, with which it joins the others. */
import { resolve } from "node:path";
import { DATABASE_NAMES } from "@ovnha/cluster/internal/core";
import { planReplace, rehearseInSurvey, surveySite } from "@ovnha/operations";
import { ACCEPTABLE } from "@ovnha/operations/internal";
import type { Command } from "commander";
import { memoryOf } from "../site/memory.ts";
import type { CommandContext } from "../command.ts";
import { databaseNamed, memberNamed } from "../site/members.ts";
import { quoted, resolveSite, siteArguments } from "../site/site.ts";
import { addConfirmOptions } from "../terminal/confirm.ts";
import { UsageError } from "../terminal/errors.ts";
import { addRiskOption, type RiskFlags, riskName } from "../terminal/risk.ts";
import { type ChangeFlags, operate, type Stopped } from "./operate.ts";
import { acceptedCodes, freshBackup } from "./restore-parts.ts";
import { reachFiles } from "./workloads.ts";

type Flags = ChangeFlags & RiskFlags & { readonly work?: string };

const HELP = `
The other members must have a quorum. The member rejoins and copies the data
from them. Without a quorum, use "ovnha recover" or "ovnha restore".
For a host at a new address, correct the site file and run "ovnha recover".`;

const JOIN_HELP = `
First install OVN on the host, and add the member to the site file. The new
member copies the data from the others. Afterwards, add its address to the
clients' connection settings.`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  const isNew = command.name() === "join";
  addRiskOption(addConfirmOptions(command), "proceed despite the refusal with this code", [...ACCEPTABLE].map(riskName))
    .argument("<member>", "member name")
    .option("--site <file>", "the site file, which describes the cluster")
    .option("--db <names...>", "only these databases: nb, sb")
    .option("--work <dir>", "work directory for the journal (default: ./ovnha-ID)")
    .option("--json", "print JSON")
    .addHelpText("after", isNew ? JOIN_HELP : HELP)
    .action(async (name: string, flags: Flags) => {
      const written = await resolveSite(flags, terminal);
      const { serves } = memberNamed(name, written);
      const wanted = flags.db?.map((database) => databaseNamed(database, written));
      const databases = serves.filter((key) => wanted?.includes(DATABASE_NAMES[key]) !== false);
      if (databases.length === 0)
        throw new UsageError(
          `${name} does not serve ${flags.db?.join(" or ")}. It serves ${serves.join(" and ")}. Correct or omit --db.`,
        );
      const site = await reachFiles(written, terminal);
      const { signal } = terminal;
      const workFolder = flags.work === undefined ? undefined : resolve(flags.work);
      terminal.progress.show("querying the members …");
      const { history, accepted } = await memoryOf(site, terminal).recall();
      const survey = await surveySite(site, { databases, history, accepted, workFolder, signal }).finally(
        terminal.progress.clear,
      );
      const { observation, hosts } = survey;
      const planned = planReplace(site, observation, hosts, name, {
        accept: acceptedCodes(flags.accept),
        isNew,
        survey,
      });
      const plan = await rehearseInSurvey(planned, site, survey, { signal, variationsMax: terminal.variationsMax });
      const goOn = (result: Stopped): string => nextCommand(command.name(), name, flags, result) + siteArguments(flags);
      const options = { site, observation, freshBackup: freshBackup(plan.workFolder, site), goOn };
      end(await operate(plan, flags, terminal, options));
    });
}

function nextCommand(verb: string, member: string, flags: Flags, { state, withdrawn }: Stopped): string {
  // The new server may still be joining, or may have joined. A recovery waits for it, or gives it another file.
  if (withdrawn === undefined && state.steps.get(`start.${member}`) !== "waiting") return "ovnha recover";
  const databases = withdrawn?.databases ?? flags.db ?? [];
  const accepted = withdrawn === undefined ? (flags.accept ?? []) : [];
  const options = [...databases.flatMap((key) => ["--db", key]), ...accepted.flatMap((risk) => ["--accept", risk])];
  return ["ovnha", verb, member, ...options].map(quoted).join(" ");
}
