/** The page of `ovnha status --html`: the verdict and the next command first, and then each database. */
import type { DatabaseVerdict, Health, Observation, Verdict } from "@ovnha/cluster/core";
import { groupByCause } from "@ovnha/cluster/internal/core";
import type { UnderWay } from "@ovnha/operations";
import { htmlPage } from "@ovnha/simulator/internal/core";
import { HEALTH_WORDS, headline } from "../report/render.ts";
import { shownNotices } from "../report/conclusion.ts";
import type { Notice } from "../report/notices.ts";
import { databaseSection } from "./database.ts";
import { LIVE_SCRIPT } from "./live-script.ts";
import { type Markup, markup, prose, timeOf } from "./markup.ts";
import { STATUS_STYLE } from "./status-style.ts";

export type Snapshot = {
  /** The site file, or how the members were found. */
  readonly source: string;
  readonly health: Health;
  readonly observation: Observation;
  readonly verdict: Verdict;
  readonly operations: readonly UnderWay[];
  readonly notices: readonly Notice[];
  /** What to type next. Empty if nothing is wrong. */
  readonly commands: readonly string[];
};

/** The state of a page that is served: the age of its snapshot, and why there is no newer one. */
export type Freshness = { readonly ageMs: number; readonly failure?: string | undefined };

/** Returns the page. With `live`, it has a script that keeps it current. */
export function statusPage(snapshot: Snapshot, live?: Freshness): string {
  const { source, observation, verdict } = snapshot;
  const { databases } = verdict;
  const worstFirst = databases.toSorted(
    (a, b) => Number(b.health === verdict.health) - Number(a.health === verdict.health),
  );
  const sections = worstFirst.map((judged) => {
    const seen = observation.databases.find(({ database }) => database === judged.database);
    return seen && databaseSection(seen, judged, observation.endedMs);
  });
  const body = markup`${live && markup`<p id="stale" role="alert" hidden data-age="${Math.round(live.ageMs)}" data-failure="${live.failure}"></p>`}
<main><header><h1>OVN databases</h1>
<p class="faint"><time>${timeOf(observation.endedMs)}</time>, ${live ? "updated every few seconds" : "a snapshot that does not update"}. Members from ${source}</p>
<div>${databases.map(verdictLine)}</div><div>${nextStep(snapshot)}</div>
<div>${shownNotices(snapshot).map(noticeCard)}</div></header>
${sections}</main>`;
  const title = `${HEALTH_WORDS[snapshot.health]}: OVN databases`;
  return htmlPage({ title, style: STATUS_STYLE, body: body.text, script: live && LIVE_SCRIPT });
}

function verdictLine(judged: DatabaseVerdict): Markup {
  const { database, health, findings } = judged;
  const titles = [
    ...new Set(groupByCause(findings).flatMap(({ finding, weight }) => (weight === "info" ? [] : finding.title))),
  ];
  const more = titles.length > 1 && markup` <span class="more">and ${titles.length - 1} more</span>`;
  return markup`<p class="verdict ${health}"><b>${HEALTH_WORDS[health]}</b> <a href="#${database}">${database}</a> ${titles.length > 0 && markup`<strong>${titles[0]}${more}</strong>`}<span>${headline(judged)}</span></p>`;
}

function noticeCard({ severity, text, remedy, command }: Notice): Markup {
  return markup`<article class="${severity}"><h3>${text}</h3><p>→ ${prose(remedy)}</p><code>${command}</code></article>`;
}

function nextStep({ operations, commands }: Snapshot): Markup {
  if (operations.length > 0)
    return markup`<div class="next"><h2>Do not change the cluster now</h2>${operations.map(({ text, remedy }) => markup`<p>${prose(text)}</p><p>→ ${prose(remedy)}</p>`)}</div>`;
  if (commands.length === 0) return markup``;
  return markup`<div class="next"><h2>What to do</h2>${commands.map((command) => markup`<code>${command}</code>`)}
<p class="faint">The doctor command diagnoses the problem and recommends a repair. It does not change the cluster.</p></div>`;
}
