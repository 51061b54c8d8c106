/** Adds the commands that start the relays to their remedy. Only the site knows them. */
import { shellWord } from "@ovnha/client/util/shell-word";
import { adviceOf } from "../advice/advice.ts";
import { withRemedyOf } from "../findings/definition.ts";
import { groupBy } from "../findings/group.ts";
import { type Command, DATABASE_KEYS, DATABASE_NAMES } from "../site/profile.ts";
import { kollaRelayStart } from "../site/layouts/hosts.ts";
import type { Site } from "../site/site.ts";
import type { Finding, Verdict } from "./types.ts";

/** Returns the verdict with the start commands of the relays that do not respond, as far as the site has them. */
export function withRelayStarts(site: Site, verdict: Verdict): Verdict {
  const complete = (finding: Finding): Finding => {
    if (finding.code !== "no-working-relay") return finding;
    const starts = finding.members.flatMap((name) => {
      const line = startOf(site, name, finding.database)
        .map((command) => command.map(shellWord).join(" "))
        .join(" && ");
      return line === "" ? [] : [{ name, line }];
    });
    const sentences = [...groupBy(starts, ({ line }) => line)].map(
      ([line, group]) => `To start ${group.map(({ name }) => name).join(", ")}, run \`${line}\` on the relay's host.`,
    );
    const unknown = finding.members.filter((name) => !starts.some((start) => start.name === name));
    if (unknown.length > 0) sentences.push(withoutStart(site, unknown.join(", ")));
    return withRemedyOf(finding, [adviceOf(finding), sentences]);
  };
  return {
    ...verdict,
    databases: verdict.databases.map((each) => ({ ...each, findings: each.findings.map(complete) })),
  };
}

function withoutStart({ profile }: Site, names: string): string {
  return profile.pods === undefined
    ? `To start ${names}, use the service that runs ovsdb-server with a relay: argument there. To see that command here, add it as "start" beside "relay: true" in the site file.`
    : `To start ${names}, check the workload that runs the relay's pods.`;
}

/** A relay's entry inherits the commands of a Raft member, which would start the wrong server. */
function startOf({ members, profile }: Site, name: string, database: string): readonly Command[] {
  const key = DATABASE_KEYS.find((each) => DATABASE_NAMES[each] === database);
  const own = key && members.find((member) => member.name === name)?.databases[key];
  if (key === undefined || own === undefined || profile.pods !== undefined) return [];
  const voters = members.filter((member) => member.name !== name && member.relays?.includes(key) !== true);
  const inherited = [profile, ...voters].map(({ databases }) => databases[key]);
  if (inherited.every(({ start }) => `${start}` !== `${own.start}`)) return own.start;
  return profile.name === "kolla" ? kollaRelayStart(name) : [];
}
