/** One database on the status page: its members with their links and log positions, its findings, and the logs. */
import type { DatabaseObservation, DatabaseVerdict, DiskFacts, Finding } from "@ovnha/cluster/core";
import { diskOf, type FindingCause, groupByCause, recentLines, viewDatabase } from "@ovnha/cluster/internal/core";
import { urgentRemedy } from "@ovnha/cluster/internal";
import { type MemberRow, memberRows } from "../report/member-rows.ts";
import { evidenceLabel, factsOf, sightingsOf } from "../report/render.ts";
import { count, size } from "../terminal/text.ts";
import { linksPicture } from "./links.ts";
import { type Markup, markup, prose } from "./markup.ts";

const EVIDENCE_MAX = 5;
const LOG_LINES_MAX = 12;

export function databaseSection(seen: DatabaseObservation, judged: DatabaseVerdict, atMs: number): Markup {
  const rows = memberRows(seen, judged);
  const picture = linksPicture(viewDatabase(seen, { clusterId: judged.clusterId }), rows);
  return markup`<section id="${seen.database}"><h2>${seen.database}</h2><p class="faint">${factsOf(judged)}</p>
<div class="members">${judged.health !== "not-applicable" && picture}${membersTable(seen, rows)}</div>
<div>${groupByCause(judged.findings).map(causeCard)}</div>
<div>${judged.health !== "ok" && logsOf(seen, atMs)}</div></section>
`;
}

function titleOf({ title, members }: Finding): Markup {
  return markup`${title}${members.length > 0 && ` (${members.join(", ")})`}`;
}

function codeOf(finding: Finding): Markup {
  return markup`${finding.severity}, ${finding.code}${!finding.isConfirmed && `, ${sightingsOf(finding)}`}`;
}

function causeCard(cause: FindingCause): Markup {
  const { finding, consequences, weight } = cause;
  const { evidence, remedy } = finding;
  const urgent = urgentRemedy(cause);
  const following = consequences.map(
    (each, index) =>
      markup`<p>Leads to: ${titleOf(each)} <span class="faint">${codeOf(each)}</span>${index === 0 && urgent !== undefined && markup`<br>→ ${prose(urgent)}`}</p>`,
  );
  const lines = evidence.slice(0, EVIDENCE_MAX).map((each) => markup`<li>${evidenceLabel(each)}: ${each.text}</li>`);
  const more = evidence.length - EVIDENCE_MAX;
  return markup`<article class="${weight}"><h3>${titleOf(finding)}</h3>
<p class="faint">${codeOf(finding)}</p>
${remedy.kind !== "none" && markup`<p>→ ${prose(remedy.text)}</p>`}${following}<ul class="faint">${lines}${more > 0 && markup`<li>and ${more} more</li>`}</ul></article>`;
}

const HEAD = ["member", "state", "last entry", "behind", "last msg", "file"];

function membersTable(seen: DatabaseObservation, rows: readonly MemberRow[]): Markup {
  const lines = rows.map(({ name, role, state, isWell, id, address, index, behind, heard }) => {
    const member = seen.members.find((each) => each.member === name);
    const disk = member === undefined ? undefined : diskOf(member);
    const stored = disk?.file?.lastIndex;
    const cells = [
      markup`<span class="${!isWell && "mark critical"}">${state}</span><small>${role}</small>`,
      index ?? (stored !== undefined && markup`${stored}<small>in its file</small>`),
      behind,
      heard,
      disk && fileCell(disk),
    ];
    return markup`<tr><th scope="row">${name ?? "(unnamed)"}<small>${id} ${address}</small></th>${cells.map((cell, column) => markup`<td data-name="${HEAD[column + 1]}">${cell}</td>`)}</tr>`;
  });
  return markup`<table><thead><tr>${HEAD.map((text) => markup`<th scope="col">${text}</th>`)}</tr></thead><tbody>${lines}</tbody></table>`;
}

function fileCell({ file, freeBytes }: DiskFacts): Markup {
  const text =
    file === undefined ? markup`<span class="mark critical">missing</span>` : file.sizeBytes && size(file.sizeBytes);
  return markup`${text}<small>${freeBytes !== undefined && `${size(freeBytes)} free`}</small>`;
}

function logsOf({ members }: DatabaseObservation, atMs: number): Markup[] {
  return members.flatMap(({ member, logText = "" }) => {
    const lines = recentLines(logText, atMs).slice(-LOG_LINES_MAX);
    if (lines.length === 0) return [];
    return markup`<details><summary>Log of ${member}: the last ${count(lines.length, "line")}</summary><pre>${lines.map(({ text }) => markup`${text}\n`)}</pre></details>`;
  });
}
