/** Shows and ends what keeps other operations out: holds of the gate, and claims of plans. */
import type { Site } from "@ovnha/cluster";
import { releaseClaims } from "@ovnha/operations";
import type { SiteFlags } from "../site/options.ts";
import { quoted, siteArguments } from "../site/site.ts";
import { confirm, type ConfirmFlags } from "../terminal/confirm.ts";
import { EXIT } from "../terminal/exit.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";

export function printHold(terminal: Terminal, member: string | undefined, forMs: number, flags: SiteFlags): void {
  const seconds = Math.ceil(forMs / 1_000);
  print(
    terminal,
    `The gate is held until ${member ?? "a member"} has restarted and caught up, at most ${seconds} s.\n`,
  );
  terminal.out(
    `To end the hold earlier:\n  ovnha gate${member === undefined ? "" : ` ${quoted(member)}`} --release${siteArguments(flags)}\n`,
  );
}

/** `gate --release`. With a member, it ends only that member's hold: a script must not end the hold of the next operator. */
export async function release(
  site: Site,
  member: string | undefined,
  flags: ConfirmFlags,
  terminal: Terminal,
): Promise<number> {
  let declined: number | undefined;
  let isFound = false;
  const failures = await releaseClaims(site, async (found) => {
    isFound = found.length > 0 && found.every((each) => member === undefined || each.member === member);
    if (!isFound || member !== undefined) return isFound;
    const show = (to: Terminal): void => print(to, found.map(({ text }) => `Found: ${text}\n`).join(""));
    show(terminal);
    declined = await confirm(terminal, flags, "Let other operations change the cluster all the same?", show);
    return declined === undefined;
  });
  if (declined !== undefined) return declined;
  print(terminal, isFound ? "Released.\n" : `The gate is not held${member === undefined ? "" : ` for ${member}`}.\n`);
  for (const failure of failures) print(terminal, `Repeat this when that host answers again: ${failure}\n`);
  return EXIT.good;
}
