/** Shows and ends what keeps other operations out: holds of the gate, and claims of plans. */
import type { Site } from "@ovnha/cluster";
import { releaseClaims } from "@ovnha/operations/internal";
import type { SiteFlags } from "../site/options.ts";
import { quoted, siteArguments } from "../site/site.ts";
import { confirm, type ConfirmFlags } from "../terminal/confirm.ts";
import { EXIT } from "../terminal/exit.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { count, duration, print } from "../terminal/text.ts";

export function printHold(terminal: Terminal, member: string | undefined, forMs: number, flags: SiteFlags): void {
  print(
    terminal,
    `Other ovnha operations are blocked until ${member ?? "a member"} has restarted and caught up, for at most ${duration(forMs)}.\n`,
  );
  terminal.out(
    `To unblock them earlier:\n  ovnha gate${member === undefined ? "" : ` ${quoted(member)}`} --release${siteArguments(flags)}\n`,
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
  let isLocked = false;
  const failures = await releaseClaims(site, async (found) => {
    isLocked = found.length > 0;
    isFound = isLocked && found.every((each) => member === undefined || each.member === member);
    if (!isFound || member !== undefined) return isFound;
    const show = (to: Terminal): void => print(to, found.map(({ text }) => `Found: ${text}\n`).join(""));
    show(terminal);
    declined = await confirm(terminal, flags, "Release the lock, and let other operations change the cluster?", show);
    return declined === undefined;
  });
  if (declined !== undefined) return declined;
  if (isFound) print(terminal, releasedText(failures));
  else if (isLocked)
    print(terminal, `Nothing was released: another operation holds a lock that is not for ${member}.\n`);
  else print(terminal, "Nothing to release: no lock was found.\n");
  return EXIT.good;
}

function releasedText(failures: readonly string[]): string {
  if (failures.length === 0) return "Released.\n";
  return (
    `Could not release the lock on ${count(failures.length, "member")}:\n` +
    failures.map((failure) => `  - ${failure}\n`).join("") +
    "The lock may still block other operations. Fix the cause, then repeat this command.\n"
  );
}
