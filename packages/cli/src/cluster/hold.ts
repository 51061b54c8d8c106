/** Shows and ends what keeps other operations out: holds of the gate, and claims of plans. */
import type { Site } from "@ovnha/cluster";
import { releaseClaims } from "@ovnha/operations";
import type { SiteFlags } from "../site/options.ts";
import { quoted, siteArguments } from "../site/site.ts";
import { confirm, type ConfirmFlags } from "../terminal/confirm.ts";
import { EXIT } from "../terminal/exit.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { duration, print } from "../terminal/text.ts";

export function printHold(terminal: Terminal, member: string | undefined, forMs: number, flags: SiteFlags): void {
  print(
    terminal,
    `Other maintenance is blocked until ${member ?? "a member"} has restarted and caught up, for at most ${duration(forMs)}.\n`,
  );
  terminal.out(
    `To unblock it earlier:\n  ovnha gate${member === undefined ? "" : ` ${quoted(member)}`} --release${siteArguments(flags)}\n`,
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
    declined = await confirm(terminal, flags, "Release the lock, and let other operations change the cluster?", show);
    return declined === undefined;
  });
  if (declined !== undefined) return declined;
  print(
    terminal,
    isFound ? "Released.\n" : `Nothing to release: no lock is held${member === undefined ? "" : ` for ${member}`}.\n`,
  );
  for (const failure of failures)
    print(
      terminal,
      `Could not release the lock on a host (${failure}). Repeat this command when the host is reachable.\n`,
    );
  return EXIT.good;
}
