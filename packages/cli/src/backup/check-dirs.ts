/** `ovnha backup check-dirs`: whether the folders of a member survive a reboot, and are still its own. */
import { type CheckedDirectories, checkDirectories, type CheckFinding } from "@ovnha/backup";
import type { Site } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import { DATABASE_KEYS, DATABASE_NAMES, findProfile } from "@ovnha/cluster/internal/core";
import { type Command, InvalidArgumentError } from "commander";
import type { CommandContext } from "../command.ts";
import { databaseNamed } from "../site/members.ts";
import { resolveSite } from "../site/site.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { addRiskOption, type RiskFlags } from "../terminal/risk.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";

type Moved = Readonly<Record<string, string>>;
type Flags = RiskFlags & {
  readonly site?: string;
  readonly profile?: string;
  readonly db?: readonly string[];
  readonly together?: boolean;
  readonly identity?: string;
  readonly remember?: boolean;
  readonly leaveVerdict?: boolean;
  readonly moved?: Moved;
  readonly refusalCode?: number;
  readonly json?: boolean;
};

const HELP = `
Run this in ExecStartPre or an init container to block an unsafe server start.
The IDs are saved in /var/lib/ovnha/identity.json, to detect a later wipe.`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addRiskOption(command, "new-identity: like ovnha accept, for this guard only", ["new-identity"])
    .argument("[member]", "the member to check (default: this machine)")
    .option("--site <file>", "the site file")
    .option("--profile <name>", "platform, instead of a site file: debian, rpm, kube-ovn, …")
    .option("--db <names...>", "only these databases: nb, sb")
    .option("--together", "for servers in one unit: refuse only if none may start")
    .option("--identity <file>", "another file for the IDs, outside the checked directories")
    .option("--remember", "save the IDs if the check passes (default on the member)")
    .option("--no-remember", "do not save the IDs")
    .option("--leave-verdict", "let doctor and the keeper read this start's result")
    .option("--moved <from=to>", "check directory TO in place of FROM (repeatable)", readMoved)
    .option("--refusal-code <n>", "exit code if the start is refused (default: 1)", readExitCode)
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (member: string | undefined, flags: Flags) => {
      const found = await siteToCheck(flags, terminal);
      const site = flags.identity === undefined ? found : { ...found, identity: flags.identity };
      const wanted = flags.db?.map((name) => databaseNamed(name, site));
      const result = await checkDirectories({
        site,
        member,
        databases: wanted && DATABASE_KEYS.filter((key) => wanted.includes(DATABASE_NAMES[key])),
        together: flags.together,
        moved: flags.moved,
        remember: flags.remember ?? "if here",
        replace: flags.accept?.includes("new-identity"),
        leaveVerdict: flags.leaveVerdict,
        signal: terminal.signal,
      });
      end(result.fit ? EXIT.good : (flags.refusalCode ?? EXIT.warning));
      if (flags.json === true) printJson(terminal, result);
      else printResult(terminal, result, wanted?.length === 1 ? `${wanted[0]} server` : "servers");
    });
}

function readExitCode(text: string): number {
  const code = Number(text);
  if (!Number.isInteger(code) || code < 1 || code > 123) throw new InvalidArgumentError("Give a number from 1 to 123.");
  return code;
}

function readMoved(text: string, before: Moved | undefined): Moved {
  const [from, to, ...more] = text.split("=");
  if (from?.startsWith("/") !== true || to?.startsWith("/") !== true || more.length > 0)
    throw new InvalidArgumentError("Use FROM=TO with two absolute paths.");
  return { ...before, [from]: to };
}

async function siteToCheck({ profile, site }: Flags, terminal: Terminal): Promise<Site> {
  if (profile === undefined) return resolveSite({ ...(site === undefined ? {} : { site }) }, terminal, true);
  return parseSite(
    JSON.stringify({ profile: findProfile(profile).name, members: [{ name: "this-host" }] }),
    "--profile",
  );
}

const LABELS = { refuse: "REFUSED", warn: "warning", note: "note" } as const;
const ORDER = { refuse: 0, warn: 1, note: 2 } as const;

/** Plain lines, because most of them go to the journal of systemd or a pod's log. */
function printResult(terminal: Terminal, result: CheckedDirectories, servers: string): void {
  const line = ({ severity, code, message, remedy }: CheckFinding): string =>
    `${LABELS[severity]} ${code}: ${message}\n  remedy: ${remedy}\n`;
  const remembered = result.remembered ? " The member's identity was saved." : "";
  // Without a saved identity, a wiped disk looks like a first boot.
  const condition = result.findings.some(({ code }) => code === "FILE_MISSING") ? " only if this is a new member" : "";
  const verdict = result.fit ? `the ${servers} may start${condition}.${remembered}` : `do NOT start the ${servers}.`;
  print(terminal, `${result.host}: ${verdict}\n`);
  // The findings describe the state before the identity was saved.
  const current = result.findings.filter(({ code }) => !(result.remembered && code === "IDENTITY_UNKNOWN"));
  const findings = current.toSorted((a, b) => ORDER[a.severity] - ORDER[b.severity]);
  for (const finding of findings) print(terminal, line(finding));
  for (const text of result.fine) print(terminal, `ok ${text}\n`);
  const [spared] = result.fit ? [] : result.fitDatabases;
  if (spared !== undefined)
    print(terminal, `${DATABASE_NAMES[spared]} passed the check. To check only this database, add: --db ${spared}\n`);
  // `systemctl status` shows only the last lines of a failed start.
  if (!result.fit) print(terminal, `${result.host}: ${verdict}\n`);
}
