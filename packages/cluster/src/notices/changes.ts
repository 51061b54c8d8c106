/** Notices about what has changed in the databases. A harmful transaction is valid, so no server logs it. */
import { plural } from "@ovnha/client/util/plural";
import { advised } from "../advice/advice.ts";
import type { MassDeletion, SettingChange } from "../observe/recent/types.ts";
import { canCommit } from "./databases.ts";
import type { NoticeDefinition } from "./types.ts";

/** How many deletions, and how many changes of settings, a notice describes. */
const SHOWN_MAX = 3;
const CHANGES_CHARACTERS_MAX = 200;
/** An older change of a setting is not shown beside a fault, in ms. */
const JUST_BEFORE_MS = 3_600_000;
/** A deletion that is this recent may not be over, in ms. */
const ONGOING_MS = 60_000;
/** A deletion that took longer is reported as a period, in ms. */
const MOMENT_MS = 3_000;

const STOP_FIRST =
  "If this was not intended, first stop the client that deleted the rows, or it will delete them again.";

const isoText = (ms: number): string => new Date(ms).toJSON() ?? "";
const timeText = (ms: number): string => isoText(ms).replace(/T(.{8}).*/, " $1 UTC");

function periodText(sinceMs: number, untilMs: number): string {
  if (untilMs - sinceMs <= MOMENT_MS) return `at ${timeText(sinceMs)}`;
  const day = `${isoText(sinceMs).split("T")[0]} `;
  return `from ${timeText(sinceMs).replace(" UTC", "")} to ${timeText(untilMs).replace(day, "")}`;
}

function undeleteArguments({ selection: { sinceMs, untilMs, tables, client, from } }: MassDeletion): string[] {
  return [
    ...["--since", isoText(sinceMs), "--until", isoText(untilMs)],
    ...(tables === undefined ? [] : ["--tables", tables.join(",")]),
    ...(client === undefined ? [] : ["--client", client]),
    ...(from === undefined ? [] : ["--from", ...from]),
    "--skip-conflicts",
  ];
}

function describeDeletion(deletion: MassDeletion, database: string, duration: (ms: number) => string): string {
  const { tables, transactions, comment, selection } = deletion;
  const { sinceMs, untilMs, from } = selection;
  const total = tables.reduce((sum, { deleted }) => sum + deleted, 0);
  const counts = tables.map(({ table, deleted, before }) => `${table} ${deleted}${before ? ` of ${before}` : ""}`);
  const how = transactions === 1 ? "one transaction" : `${transactions} transactions in ${duration(untilMs - sinceMs)}`;
  const unknown = from === undefined ? ", without a comment" : ". The continuous backup does not record its comment";
  const quoting = transactions === 1 ? "the comment" : "comments such as";
  const client = comment === undefined ? unknown : `, with ${quoting} ${JSON.stringify(comment)}`;
  return `${total} ${database} rows were deleted ${periodText(sinceMs, untilMs)}. By table: ${counts.join(", ")}. The client used ${how}${client}.`;
}

const massDeletion: NoticeDefinition = {
  code: "mass-deletion",
  severity: "info",
  title: "many Northbound rows were deleted recently",
  explanation:
    "A member's Raft log or the continuous backup shows that a table lost many rows in the last 24 hours, and the rows are still missing. A common cause is a second controller whose garbage collection removes the rows of the first. The deletion may have been intended, so it does not affect the health. Only `ovnha doctor` reports it.",
  remedy: `${STOP_FIRST} Then restore them with the printed command, which keeps all later writes.`,
  command: ["ovnha", "undelete", "--since", "TIME", "--until", "TIME"],
  check({ changes, observation: { endedMs }, duration }) {
    const deletions = changes?.deletions?.slice(0, SHOWN_MAX) ?? [];
    const [latest, ...earlier] = deletions;
    if (latest === undefined) return undefined;
    return {
      text: deletions.map((one) => describeDeletion(one, "Northbound", duration)).join(" "),
      ...advised([
        STOP_FIRST,
        endedMs - latest.selection.untilMs < ONGOING_MS
          ? "It may still be deleting, so run doctor again once it has stopped."
          : "",
        "Then restore the rows with the command below, which shows its plan first and keeps all later writes.",
        earlier.length === 0 ? "" : "It restores the most recent deletion; run doctor again for the next one.",
      ]),
      command: ["ovnha", "undelete", ...undeleteArguments(latest)],
    };
  },
};

const chassisDeleted: NoticeDefinition = {
  code: "chassis-deleted",
  severity: "info",
  title: "many chassis were deleted recently, and have not registered again",
  explanation:
    "A client other than ovn-controller deleted many Chassis rows in the last 24 hours. The other hosts have no tunnels to a deleted chassis. The hosts may have been removed on purpose, so this does not affect the health. Only `ovnha doctor` reports it.",
  remedy: `${STOP_FIRST} Each ovn-controller registers its chassis again by itself. On the hosts that the following command does not list, check that it is running and can write to Southbound.`,
  command: ["ovn-sbctl", "--columns=name,hostname", "list", "Chassis"],
  check(facts) {
    const { changes, duration } = facts;
    // No chassis can register while Southbound is down.
    if (!canCommit(facts)) return undefined;
    const texts = changes?.chassisDeletions
      ?.slice(0, SHOWN_MAX)
      .map((one) => describeDeletion(one, "Southbound", duration));
    return texts?.length ? { text: texts.join(" ") } : undefined;
  },
};

function describeSetting({ database, atMs, changes, comment }: SettingChange, ago: string): string {
  const all = changes.join(", ");
  const what = all.length > CHANGES_CHARACTERS_MAX ? `${all.slice(0, CHANGES_CHARACTERS_MAX)}…` : all;
  const client = comment === undefined ? "" : ` The client's comment is ${JSON.stringify(comment)}.`;
  return `${database} was reconfigured ${ago} ago, at ${timeText(atMs)}: ${what}.${client}`;
}

const settingsChanged: NoticeDefinition = {
  code: "settings-changed",
  severity: "info",
  title: "listeners or global options were changed shortly before a fault",
  explanation:
    "In the last hour, a client changed the Connection or SSL table, or the options of NB_Global or SB_Global. `ovnha doctor` reports this only beside another fault, because the change may be its cause.",
  remedy: "If the fault began at that time, review the change.",
  command: ["ovnha", "doctor"],
  check({ changes, observation: { endedMs }, isForDoctor, duration }) {
    const recent = changes?.settings?.filter(({ atMs }) => endedMs - atMs <= JUST_BEFORE_MS) ?? [];
    if (recent.length === 0) return undefined;
    const shown = recent
      .slice(0, SHOWN_MAX)
      .map((one) => describeSetting(one, duration(Math.max(0, endedMs - one.atMs))));
    const more =
      recent.length > SHOWN_MAX ? [`The last hour has ${plural(recent.length - SHOWN_MAX, "more change")}.`] : [];
    return { text: [...shown, ...more].join(" "), ...(isForDoctor && { command: [] }) };
  },
};

export const CHANGE_NOTICES: readonly NoticeDefinition[] = [massDeletion, chassisDeleted, settingsChanged];
